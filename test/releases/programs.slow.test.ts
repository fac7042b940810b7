/** Programs and plugins that were written for a release still compile and run. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { LINUX, needs, workingPs } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'
import { compile } from './support/compiler.ts'
import { missing, pinned, programsOf, readJson, releases, writeFiles } from './support/pins.ts'

const MISSPELT = "import type { RunRecord } from 'ordeal'\nexport type Verdict = RunRecord['verdikt']\n"

describe('the library', () => {
  let today: ReturnType<typeof compile>
  beforeAll(() => {
    const programs = releases().flatMap((release) =>
      Object.entries(programsOf(release)).map(([path, text]) => [`${release}/${path}`, text]),
    )
    today = compile(ROOT, { ...Object.fromEntries(programs), 'misspelt.ts': MISSPELT })
  }, 120_000)

  it.each(releases())('has every export of %s, with its members', (release) => {
    expect(missing(pinned(release, 'exports'), today.exports)).toEqual([])
  })

  it.each(releases())('compiles the programs of %s', (release) => {
    expect(programsOf(release)).toHaveProperty(['consumer.ts'])
    expect(Object.entries(today.errors).filter(([path]) => path.startsWith(release))).toEqual([])
  })

  it('does not compile a program that misspells a field', () => {
    expect(today.errors['misspelt.ts']).toEqual([expect.stringContaining('verdikt')])
  })
})

/** Returns each release with the templates that no release before it in the list has byte for byte, so that each runs once. */
function distinctTemplates() {
  const seen = new Set()
  const all = releases().map((release) => {
    const programs = Object.entries(programsOf(release))
    const templates = pinned(release, 'templates').filter(({ command }) => {
      const [name] = /my-\w+\./.exec(command)
      const key = JSON.stringify([command, programs.filter(([path]) => path.startsWith(name))])
      return !seen.has(key) && seen.add(key)
    })
    return { release, templates }
  })
  return all.filter(({ templates }) => templates.length > 0)
}

describe('the files that `ordeal new` wrote', needs(LINUX && workingPs()), () => {
  it.each(distinctTemplates())('in $release still run', ({ release, templates }) => {
    const cwd = temporaryFolder()
    writeFiles(cwd, programsOf(release))
    // Plugins stay registered in their process, so they get one of their own.
    const args = [join(import.meta.dirname, 'support/run-commands.ts'), ...templates.map(({ command }) => command)]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
    expect(status, stderr).toBe(0)
    expect(readJson(cwd, 'exit-codes.json'), stdout + stderr).toEqual(templates)
  })
})

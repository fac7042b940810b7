/** Programs and plugins that were written for the last release still compile and run. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { LINUX, needs, workingPs } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'
import { compile } from './support/compiler.ts'
import { missing, pinned, programsOf, RELEASED, readJson, writeFiles } from './support/pins.ts'

const MISSPELT = "import type { RunRecord } from 'ordeal'\nexport type Verdict = RunRecord['verdikt']\n"

/** The manual never showed these members, and the changelog says that they are gone. */
const GONE = [
  'ordeal: members of the type Checker: isPrefixClosed',
  'ordeal: members of the type SimCluster: beginClosing',
  'ordeal: members of the type ContainerSystem: fallbackVersion',
]

describe('the library', () => {
  let today: ReturnType<typeof compile>
  beforeAll(() => {
    today = compile(ROOT, { ...programsOf(RELEASED), 'misspelt.ts': MISSPELT })
  }, 120_000)

  it('has every released export, with its members', () => {
    expect(missing(pinned(RELEASED, 'exports'), today.exports)).toEqual(GONE)
  })

  it('compiles the released programs', () => {
    expect(programsOf(RELEASED)).toHaveProperty(['consumer.ts'])
    expect(Object.entries(today.errors).filter(([path]) => path !== 'misspelt.ts')).toEqual([])
  })

  it('does not compile a program that misspells a field', () => {
    expect(today.errors['misspelt.ts']).toEqual([expect.stringContaining('verdikt')])
  })
})

describe('the files that `ordeal new` wrote', needs(LINUX && workingPs()), () => {
  it('in the last release still run', () => {
    const templates = pinned(RELEASED, 'templates')
    const cwd = temporaryFolder()
    writeFiles(cwd, programsOf(RELEASED))
    // Plugins stay registered in their process, so they get one of their own.
    const args = [join(import.meta.dirname, 'support/run-commands.ts'), ...templates.map(({ command }) => command)]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
    expect(status, stderr).toBe(0)
    expect(readJson(cwd, 'exit-codes.json'), stdout + stderr).toEqual(templates)
  })
})

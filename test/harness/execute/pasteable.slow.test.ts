import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createProgram } from '../../../harness/cli/program/program.ts'
import { replayOf } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { ordealCommand, pasteable } from '../../../harness/execute/pasteable.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'

function withProgramIn(folder) {
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'ordeal'), '')
  return folder
}

describe('the words that start ordeal', () => {
  it('have npx in a project that has it, although npm has put it on the PATH', () => {
    const project = temporaryFolder()
    const PATH = withProgramIn(join(project, 'node_modules/.bin'))
    expect(ordealCommand({ PATH }, join(project, 'tests'))).toBe('npx ordeal')
    writeFileSync(join(project, 'pnpm-lock.yaml'), '')
    expect(ordealCommand({ PATH }, join(project, 'tests'))).toBe('pnpm exec ordeal')
  })

  it('have npx in a clone', () => expect(ordealCommand({}, join(ROOT, 'docs'))).toBe('npx ordeal'))

  it('are its name after a global install', () => {
    const PATH = ['/nowhere', withProgramIn(join(temporaryFolder(), 'bin'))].join(delimiter)
    expect(ordealCommand({ PATH }, ROOT)).toBe('ordeal')
  })

  it('name its file where npx would not find it', () => {
    expect(ordealCommand({}, temporaryFolder())).toMatch(/^node .*harness\/cli\/ordeal\.js$/)
  })
})

describe('a printed command', () => {
  it.each(createProgram(() => {}).commands.map((command) => command.name()))('gets those words: %s', (name) => {
    const text = (start) =>
      `${start} ${name}\nSee \`${start} ${name}\`. Again: ${start} ${name} x\n  run it  ${start} ${name} x`
    expect(pasteable(text('ordeal'), 'npx ordeal')).toBe(text('npx ordeal'))
  })

  it.each(['ordeal runs it', 'This lets ordeal check it', 'npx ordeal run', 'runs/ordeal run'])(
    'is not found in: %s',
    (text) => {
      expect(pasteable(text, 'npx ordeal')).toBe(text)
    },
  )

  it('quotes the files of a directed scenario', () => {
    const plan = { scenario: 'a', form: 'b', system: 'etcd', settings: {}, plugins: ['./my tests/a.ts'] }
    expect(replayOf(plan)).toBe("ordeal guarantees a:b --plugin './my tests/a.ts' --system etcd")
  })

  it('names only the folder after a suite and after shrinking, and repeats the failure', async () => {
    const folder = temporaryFolder()
    const typed = (...args) => ordealHere([...args, '--out', join(folder, args[0])], { ORDEAL_COMMAND: 'npx ordeal' })
    const folderIn = ({ stdout }) => /^ {2}(?:repeat|run it|run again) +npx ordeal run (\S+)$/m.exec(stdout)[1]
    const cell = {
      system: 'txn-kv',
      workload: 'append',
      settings: { bug: 'write-skew' },
      nemesis: 'none',
      time: '1s',
      seeds: [1],
    }
    writeFileSync(join(folder, 'suite.json'), JSON.stringify(cell))
    const ofSuite = folderIn(await typed('suite', join(folder, 'suite.json')))
    const again = await typed('run', folderIn(await typed('shrink', ofSuite)))
    expect([again.exitCode, folderIn(again)]).toEqual([1, expect.stringContaining(folder)])
  })
})

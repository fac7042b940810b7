import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { MEANINGS } from '../../../nemesis/other-names.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const typed = (line) => ordealHere(line.split(' '), { ORDEAL_COMMAND: 'npx ordeal' })

function enterNewFolder() {
  const before = process.cwd()
  const folder = temporaryFolder()
  process.chdir(folder)
  onTestFinished(() => process.chdir(before))
  return folder
}

describe('the name of a system as an argument', () => {
  it('stands for --system in run', async () => {
    const [bare, spelled] = [
      await typed('run etcd --seed 1 --dry-run'),
      await typed('run --system etcd --seed 1 --dry-run'),
    ]
    expect(bare).toEqual(spelled)
    expect(bare.stdout).toMatch(/^etcd-/)
  })

  it('stands for --system in guarantees', async () => {
    enterNewFolder()
    const { exitCode, stdout } = await typed('guarantees raft-kv leader-crash-after-commit:full --seed 1')
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('raft-kv')])
  })
})

describe('a mistake gets its remedy', () => {
  it.each([
    ['run --time-limit 30', 'Write --time 30s\n'],
    ['run --time-limit=2m', 'Write --time 2m\n'],
    ['run --nemesis-interval 5', 'Write --fault-time 5s --quiet-time 5s\n'],
    ['run --test-count 3', 'Write --repeat 3\n'],
    ['guarantees --test-count 3', 'Write --repeat 3\n'],
    ['run --nodes-file nodes', '--nodes 5 sets their number'],
    ['run --bug leader-local-read', 'write --set bug=leader-local-read\n'],
    ['guarantees --workers 3', 'Write --jobs 3'],
    ['guarantees --nemesis kill', 'Only these commands have it: run, explore, elections, bisect\n'],
    ['explore txn-kv', 'write --system txn-kv\n'],
    ['analyze', 'npx ordeal check runs/latest\n'],
    [
      'run --system etcd,kafka --time 5s',
      'npx ordeal run --system etcd --time 5s\n    npx ordeal run --system kafka --time 5s\n',
    ],
    ['run etcd kafka', 'npx ordeal run --system etcd\n    npx ordeal run --system kafka\n'],
    ['run etdc', 'Did you mean --system etcd?'],
    ['run kill:leader', 'write --nemesis kill:leader\n'],
    ['run set', 'write --workload set\n'],
    ['run leader-crash-after-commit', 'npx ordeal guarantees leader-crash-after-commit\n'],
    ['run --nemesis clock-skew', '--nemesis wall-jump,wall-drift,wall-strobe,clock,clock-jump\n'],
    ['run --nemesis crash', '--nemesis kill,power\n'],
    ['run --nemesis netsplit', '--nemesis partition,halves,'],
    ['run --nemesis hammer-time', '--nemesis pause\n'],
    ['run --nemesis bandwidth', "'rate', but simulated nodes do not support bandwidth limits"],
    ['run --nemesis partitions', "Did you mean 'partition'?"],
  ])('%s', async (line, remedy) => {
    expect(await typed(line)).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(remedy) })
  })

  it.each([
    ['mine.yaml', 'run --nemesis kill,mine', '--nemesis ./mine.yaml\n'],
    ['mine.ts', 'run --nemesis mine', '--nemesis ./mine.ts\n'],
    ['mine.yaml', 'run mine', '--nemesis ./mine.yaml;'],
    ['mine.ts', 'run --system mine', '--system ./mine.ts\n'],
    ['mine.ts', 'run --workload mine', '--workload ./mine.ts\n'],
    ['mine.ts', 'guarantees mine', 'npx ordeal guarantees ./mine.ts\n'],
  ])('beside %s: %s', async (file, line, remedy) => {
    writeFileSync(join(enterNewFolder(), file), '')
    expect(await typed(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(remedy) })
  })

  it('names only the families that the system can have', async () => {
    expect((await typed('run --nemesis slow')).stderr).toContain('--nemesis packet,disk\n')
    expect((await typed('run --nemesis graceful --dry-run')).stderr).not.toContain('--nemesis')
  })

  it('names only families that exist', () => {
    const named = MEANINGS.flatMap(([, families]) => families.split(' '))
    expect(FAULT_FAMILIES.map(({ type }) => type)).toEqual(expect.arrayContaining(named))
  })
})

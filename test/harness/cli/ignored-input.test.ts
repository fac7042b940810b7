import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { main } from '../../../harness/cli/main.ts'
import { tryRisks } from '../../../harness/execute/try-risks.ts'
import { run } from '../../../harness/index.ts'
import { loadPreparerWithRisks } from '../../../harness/scenario/prepare-risks.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { guarantee, scenario, scenarios } from '../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const PIN = `etcd@sha256:${'a'.repeat(64)}`
const SERVERS = 'run --dry-run --nemesis none --servers 127.0.0.1:1 --client true'

/** Calls `main` itself, because `ordealHere` lets a later option override an earlier one. */
async function refusalOf(line) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const exitCode = await main([...line.split(' '), '--out', temporaryFolder()])
  return [exitCode, write.mock.calls.join('').replaceAll(/\s+/g, ' ')]
}

it.each([
  ['run --dry-run --nemesis kill --nemesis pause', 'join them with a comma'],
  ['run --dry-run --time 20s --time=30s', '--time takes one value'],
  ['run --dry-run --env A=1 --env B=1 --env A=2', '--env A takes one value'],
  ['merge --baseline a --baseline b', '--baseline takes one value'],
  ['explore --workers 1 --jobs 2', '--jobs takes one value'],
  ['run --dry-run --system etcd --nemesis risks --max-outage 5s', 'cannot obey --max-outage'],
  ['run --dry-run --system etcd --nemesis risks:safe --time 5s', 'cannot obey --time'],
  [`${SERVERS} --image a`, '--image does not apply to a cluster that is'],
  [`${SERVERS} --node-log 1m`, '--node-log does not apply'],
  [`run --dry-run --same-image ${PIN}`, '--same-image does not apply to the simulator'],
])('ordeal %s is refused', async (line, why) => {
  expect(await refusalOf(line)).toEqual([2, expect.stringContaining(why)])
})

it.each([
  'run --dry-run --dry-run --seed 1 --seed 1 --set reads=serializable --set pre-vote=off',
  SERVERS,
  'run --dry-run --system etcd --image a --node-log 1m',
  'guarantees leader-crash-after-commit:small --system raft-kv --seed 1 --power-loss',
])('ordeal %s is obeyed', async (line) => {
  const { exitCode, stderr } = await ordealHere([...line.split(' '), '--out', temporaryFolder()])
  expect([exitCode, stderr.match(/^warning: .*/gm)]).toEqual([0, null])
})

describe('--skip-fault', () => {
  const YAML = '- { at: 1s, kill: n1, for: 1s }\n- { wait: 1s }\n- { elect: n2 }\n'
  const CODE = `import { plan } from 'ordeal'
export default plan(function* (t) {
  const { timeNs } = yield* t.kill('n1', { for: '1s' })
  if (timeNs === 123) yield* t.pause('n2', { for: '1s' })
})`

  it.each([
    ['plan.yaml', 'plan.yaml:1', 0],
    ['plan.yaml', 'plann.yaml:1', 2],
    ['plan.yaml', 'plan.yaml:2', 2],
    ['plan.yaml', 'plan.yaml:3', 2],
    ['plan.ts', 'plan.ts:3', 0],
    ['plan.ts', 'plan.ts:4', 0],
    ['plan.ts', 'plan.ts:5', 2],
  ])('with %s and the value %s exits with %i', async (name, line, exitCode) => {
    const cwd = temporaryFolder()
    writeFileSync(join(cwd, name), name.endsWith('.ts') ? CODE : YAML)
    const ended = await ordealHere(['run', '--dry-run', '--nemesis', join(cwd, name), '--skip-fault', line])
    expect([ended.exitCode, ended.stderr.includes(`Valid values: ${name}:`)]).toEqual([exitCode, exitCode === 2])
  })
})

describe('a suite', () => {
  const cellsOf = (...include) => expandSuite({ maxOutage: '1s', seeds: 1, include }).cells

  it('refuses an option that applies to none of its cells', () => {
    expect(() => cellsOf({ campaign: true })).toThrow('maxOutage applies to no cell')
    expect(() => cellsOf({ nemesis: 'risks' })).toThrow('maxOutage applies to no cell')
  })

  it('names the flag, and not a line of the file, if --time applies to none of its cells', async () => {
    const path = join(temporaryFolder(), 'suite.yaml')
    writeFileSync(path, 'system: etcd\nnemesis: risks\n')
    const [exitCode, text] = await refusalOf(`suite ${path} --time 20s`)
    expect([exitCode, text.includes('suite.yaml:')]).toEqual([2, false])
    expect(text).toContain('--time applies to no cell')
  })

  it('gives an option only to the cells that can obey it', () => {
    const cells = cellsOf({ campaign: true }, { nemesis: 'risks' }, { nemesis: 'kill' })
    expect(cells.map(({ options }) => options.maxOutage)).toEqual([undefined, undefined, '1s'])
  })
})

it('--nemesis risks says before the first run which risks need another workload than the given one', async () => {
  const preparer = await loadPreparerWithRisks({ system: 'etcd', nemesis: 'risks', workload: 'register' })
  const { trials, ...prepared } = preparer.prepareOffline(1)
  const risk = {
    settings: ['reads=serializable'],
    instead: 'reads=linearizable',
    exposedBy: { nemesis: 'kill', workload: 'set' },
  }
  const known = [risk, { ...risk, settings: ['sync=off'], exposedBy: { nemesis: 'kill' } }]
  const messages = []
  const observer = { onMessage: (message) => messages.push(message) }
  const stop = () => Promise.reject(new Error('the first run began'))
  await expect(tryRisks({ ...prepared, trials: { ...trials, known } }, observer, stop)).rejects.toThrow()
  expect(messages).toEqual([
    'warning: --workload register does not apply to the risk reads=serializable, which needs the workload set',
    'trying reads=serializable (1 of 2)',
  ])
})

it('run() refuses an option that it would not obey', async () => {
  const options = { system: 'etcd', nemesis: 'risks', maxOutage: '5s', out: temporaryFolder() }
  await expect(run(options)).rejects.toThrow('cannot obey --max-outage')
})

it('vitest refuses a budget and a timeout, which it would not obey', () => {
  expect(() => scenarios('x', { budget: '1m' })).toThrow('takes no budget')
  expect(() => scenario('x', {}, 1000)).toThrow('takes only a name and options')
})

it.each([scenario, scenarios, guarantee])('%o refuses a test body', (declare) => {
  expect(() => declare('x', {}, () => {})).toThrow('would never run')
  expect(() => declare('x', () => {})).toThrow('would never run')
})

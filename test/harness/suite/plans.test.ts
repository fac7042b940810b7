import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { run } from '../../../harness/run-from-code.ts'
import { runnerOf } from '../../../harness/suite/bisect-subject.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { planSuite } from '../../../harness/suite/suite-plan.ts'
import { timeoutOf } from '../../../harness/vitest/test-run.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, FAMILY, familiesOf, ran, withFiles } from '../../support/plan-runs.ts'

const KILL = '- { at: 1s, kill: leader, for: 1s }\n'

describe('plans in a suite', () => {
  it('are files beside it, shipped names or inline steps, and give their cells a least time', async () => {
    const suite = `system: etcd
matrix:
  nemesis:
    - crash.yaml
    - failover
    - [{ kill: one, for: 1s, times: 2, background: true }]
    - { time: 4s, families: [./own.mjs], steps: [{ mine: leader }] }
    - { nemesis: [pause, [{ kill: n1 }]], time: 3s }
`
    const path = withFiles({ 'suite.yaml': suite, 'crash.yaml': KILL, 'own.mjs': `export default ${FAMILY}` })
    const { cells } = await planSuite(path('suite.yaml'), {})
    expect(cells.map(({ name, leastMs }) => [name.replace(/plan-[\da-f]{6}/, 'plan-DIGEST'), leastMs])).toEqual([
      ['etcd crash.yaml', 7000],
      ['etcd failover', 17_000],
      ['etcd plan-DIGEST', 7000],
      ['etcd plan-DIGEST', 4000],
      ['etcd pause,plan-DIGEST time=3s', 3000],
    ])
  })

  it('change the identity that shards compare when their file changes', async () => {
    const path = withFiles({ 'suite.yaml': 'nemesis: ./crash.yaml', 'crash.yaml': KILL })
    const identity = async () => (await planSuite(path('suite.yaml'), {})).plan.identity
    const before = await identity()
    expect(await identity()).toEqual(before)
    writeFileSync(path('crash.yaml'), KILL.replace('kill', 'pause'))
    expect(await identity()).not.toEqual(before)
  })

  it.each([
    ['kil: n1', /^\S*suite\.yaml:4: unknown .*'kil'/],
    ['kill: n7', /^\S*suite\.yaml:4: .*'n7'/],
  ])('have the line of the step %s in the error', async (step, message) => {
    const path = withFiles({ 'suite.yaml': `rate: 20\nnemesis:\n  - wait: 1s\n  - ${step}\n` })
    await expect(planSuite(path('suite.yaml'), {})).rejects.toThrow(message)
  })

  it('get a cell each if they are values, even under one name', () => {
    const [a, b] = [plan([{ kill: 'n1' }]), plan([{ kill: 'n2' }])]
    const { cells } = expandSuite({ matrix: { nemesis: [a, b, 'kill'] }, exclude: [{ nemesis: a }] })
    expect(cells.map(({ name }) => name)).toEqual([expect.stringMatching(/^plan\(\)-\d+$/), 'kill'])
  })

  it('can be bisected, and are checked for each version', async () => {
    const given = { nemesis: 'failover', tolerance: '5s', time: '5s' }
    await expect(runnerOf(undefined, given, { version: '3.5.16' }, false)).rejects.toMatchObject({
      code: 'PLAN_TOO_LONG',
    })
  })

  it('lengthen the timeout of a test', () => {
    expect(timeoutOf({}, { timeMs: 600_000 })).toBeGreaterThan(600_000)
    expect(timeoutOf({}, { timeMs: 1000, untilPlansEnd: true })).toBeGreaterThan(timeoutOf({}, { timeMs: 600_000 }))
  })
})

describe('a plan as a value of run()', () => {
  const light = () => ({ rate: 30, seed: 1, out: temporaryFolder() })
  const historyIn = (folder: string) => readFileSync(join(folder, 'history.jsonl'), 'utf8')

  it('is spelled out in the replay command if it is a list of steps', async () => {
    const { record, directory } = await run({
      nemesis: [{ at: '1s', kill: 'leader', for: '1s' }],
      time: '2s',
      ...light(),
    })
    expect(familiesOf(record)).toEqual(['kill'])
    expect((await ran(...argsOf(record.replay))).history).toBe(historyIn(directory))
  })

  it('is repeated from the plan that the run wrote if it is code', async () => {
    const crash = plan(
      function* (t) {
        yield* t.kill('leader', { at: '1s', for: '1s' })
      },
      { name: 'crash' },
    )
    const { record, directory } = await run({ nemesis: ['pause', crash], time: '3s', ...light() })
    expect([record.scenario.name, record.replay]).toEqual(['raft-kv-register-crash-pause', `ordeal run ${directory}`])
    expect((await ran(directory)).history).toBe(historyIn(directory))
  })

  it('is refused if a list of steps has code in it', async () => {
    await expect(run({ nemesis: [{ steps: function* () {} }], ...light() })).rejects.toThrow("'steps' is a function")
  })
})

it('gives each form of a test the time to wait out a stall', () => {
  const within = (recoveryTime) => timeoutOf({ scenario: 'all', recoveryTime }, undefined, 2)
  expect(within('5m') - within(undefined)).toBe(2 * 15 * 240_000)
})

it('gives a run the time to wait before each fault, and to read on for late messages', () => {
  const within = (recoveryTime, more) => timeoutOf({ recoveryTime }, { timeMs: 10_000, nodes: 3, nemeses: [], ...more })
  expect(within('10m') - within('5m')).toBeGreaterThan(5 * 300_000)
  expect(within('5m', { nemeses: [{}, {}] }) - within('5m')).toBeGreaterThan(2 * 300_000)
  expect(within('5m', { settings: { quiet: '1h' } }) - within('5m')).toBeGreaterThan(3_600_000)
})

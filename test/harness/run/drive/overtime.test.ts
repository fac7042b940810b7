import { readFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { stats } from '../../../../checkers/stats.ts'
import { doubtsOf } from '../../../../harness/core/doubts/doubt.ts'
import { RunStore, runScenario } from '../../../../harness/index.ts'
import { Overtime } from '../../../../harness/run/drive/overtime.ts'
import { statusText } from '../../../../harness/run/drive/progress.ts'
import { run } from '../../../../harness/run-from-code.ts'
import { scenarioFromOptions } from '../../../../harness/scenario/scenario-options.ts'
import { workloadNamed } from '../../../../harness/workloads/index.ts'
import { faultFamily } from '../../../../nemesis/index.ts'
import { textReport } from '../../../../reports/text/run.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { registerOutcome } from '../../../support/register-cluster.ts'

const S = 1e9
const planned = (target, id, type = 'kill') => ({
  id,
  atNs: (1 + 2 * id) * S,
  durationNs: S,
  fault: { type, target, parameters: { direction: 'both' } },
})

/** Runs for 5 s of fake time on a stand-in for containers. `confirms` decides each measurement. */
async function runWith(nemesis, targets, { confirms = () => true, options = {}, ports = {}, ...parts } = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const scenario = scenarioFromOptions({ system: 'etcd', nemesis, time: '5s', rate: '30', ...options }, 1)
  const [{ family }] = scenario.nemeses
  const store = RunStore.create(temporaryFolder(), scenario, new Date())
  const [outcome, lines, nothing] = [registerOutcome(), [], async () => {}]
  const measure = async (check) => ({ holds: await confirms(check), detail: null })
  const cluster = {
    nodes: ['n1', 'n2', 'n3'],
    versions: {},
    ports: { names: ['process', 'links'], perform: nothing, measure, ...ports },
    open: () => ({ invoke: async (request) => outcome(request), close: nothing }),
    ready: nothing,
    saveLogs: nothing,
    stop: nothing,
  }
  let isOver = false
  const running = runScenario({
    scenario,
    store,
    schedule: targets.map((target, id) => planned(target, id, family)),
    workload: workloadNamed('register'),
    families: [faultFamily(family)],
    runtime: { kind: 'containers', hasLeader: false, start: async () => cluster },
    check: (history, facts) => [stats.check(history, facts)],
    startedAt: new Date(),
    versions: {},
    leftOut: [],
    replay: '',
    monotonicNs: () => Math.round(performance.now() * 1e6),
    machineNs: (timeNs) => timeNs,
    onStatus: (status) => lines.push(statusText(status)),
    ...parts,
  }).finally(() => {
    isOver = true
  })
  while (!isOver) {
    vi.advanceTimersByTime(50)
    await new Promise(setImmediate)
  }
  const { record, history } = await running
  const mainNs = [...history.ops()].find(({ value }) => value?.phase === 'recovery').time
  const plan = readFileSync(store.path('plan.yaml'), 'utf8')
  const came = record.faults.map(({ target }) => target)
  return { record, history, lines, plan, came, verdict: record.verdict, mainS: Math.floor(mainNs / S) }
}

describe('a real run', () => {
  const BOTH = 'kill:one,kill:all'
  const MISSED = [{ code: 'fault-missing', sentence: expect.stringContaining("'kill:all'") }]

  it('ends on time if each requested fault has come', async () => {
    expect(await runWith(BOTH, ['one', 'all'])).toMatchObject({ verdict: 'valid', came: ['one', 'all'], mainS: 5 })
  })

  it('goes on for a fault that is late, but not for the others, and says so', async () => {
    const { lines, plan, ...ran } = await runWith(BOTH, ['one', 'one', 'one', 'one', 'all'], {
      options: { time: '3500ms' },
    })
    expect(ran).toMatchObject({ verdict: 'valid', came: ['one', 'one', 'all'], mainS: 6 })
    expect(lines).toContainEqual(expect.stringMatching(/^main 4 s · waiting for the fault kill:all/))
    expect(plan).toMatch(/^drawn: .*kill:all.*was: all/ms)
  })

  it('lasts until each fault of the stored run has come, and waits for no other', async () => {
    const targets = ['one', 'one', 'one', 'one', 'one']
    const { lines, came } = await runWith('kill:one', targets, {
      options: { time: '2500ms' },
      repeatedFaults: [0, 1, 2],
    })
    expect(came).toHaveLength(3)
    expect(lines).toContainEqual(expect.stringContaining('waiting for the last faults of the stored run'))
  })

  it('injects a requested target that was never drawn', async () => {
    expect(await runWith(BOTH, ['one', 'one'])).toMatchObject({ verdict: 'valid', came: ['one', 'one', 'all'] })
  })

  it('tries an unconfirmed fault twice more, and is then unknown', async () => {
    const { record, came, mainS } = await runWith(BOTH, ['one', 'all'], { confirms: ({ nodes }) => nodes.length === 1 })
    expect([came, mainS]).toEqual([['one', 'all', 'all', 'all'], 8])
    expect(doubtsOf(record)).toMatchObject([{ ...MISSED[0], code: 'fault-unconfirmed' }])
  })

  it('keeps its time with --pace fixed, and is unknown', async () => {
    const { record, mainS } = await runWith(BOTH, ['one', 'one'], { options: { pace: 'fixed' } })
    expect([mainS, doubtsOf(record)]).toMatchObject([5, MISSED])
  })

  it('can be interrupted in its overtime', async () => {
    const cutAt = ({ time }) => (time > 4 * S ? {} : undefined)
    const { record, mainS } = await runWith(BOTH, ['one', 'one'], { cutAt, options: { time: '3500ms' } })
    expect([mainS, doubtsOf(record)]).toMatchObject([4, MISSED])
  })

  it('passes with a warning if a cut dropped nothing', async () => {
    const ports = { droppedNothing: async (fault) => fault === 1 }
    const { record, history } = await runWith('partition', ['one', 'one'], { ports })
    expect(record).toMatchObject({ verdict: 'valid', warnings: [expect.stringMatching(/at 3.\d s dropped no packet/)] })
    expect(textReport(record, history, { colour: false })).toMatch(/warning +the fault 'partition'/)
  })
})

it('ends the overtime a minute after the last fault, and after three minutes at the latest', () => {
  const scenario = { nemeses: [{ family: 'kill' }], timeMs: 5_000 }
  const overtime = new Overtime(scenario, [planned('one', 0)], undefined, () => 5 * S)
  const endAfter = (time) => {
    overtime.note({ time, process: 'nemesis', f: 'kill', value: { fault: 0, phase: 'skipped' } })
    return overtime.endNs
  }
  expect([overtime.endNs, endAfter(4 * S), endAfter(170 * S)]).toEqual([5 * S, 65_010e6, 185 * S])
})

it('does not count the waits for a slow recovery towards those three minutes', () => {
  const scenario = { nemeses: [{ family: 'kill' }], timeMs: 5_000 }
  const overtime = new Overtime(scenario, [planned('one', 0)], undefined, () => 5 * S)
  const actAt = (time) => overtime.note({ time, process: 'nemesis', f: 'kill', value: { fault: 0, phase: 'skipped' } })
  for (const healed of [4, 64, 124]) {
    actAt(healed * S)
    for (let waited = 1; waited <= 55; waited++) overtime.postpone((healed + waited) * S)
  }
  expect(overtime.endNs).toBe(240_010e6)
  actAt(340 * S)
  expect(overtime.endNs).toBe((185 + 3 * 55) * S)
})

describe('a simulated run', () => {
  const options = { system: 'raft-kv', nemesis: 'kill,kill:follower', time: '10s', rate: 30, seed: 1 }

  it('continues until each requested target has been hit, and its plan repeats it', async () => {
    const { record, history, directory } = await run({ ...options, out: temporaryFolder() })
    const late = record.faults.filter(({ phases }) => phases.verified > 10 * S)
    expect([record.verdict, late.map(({ target }) => target)]).toEqual(['valid', ['follower']])
    const again = await run({ ...options, time: undefined, nemesis: `${directory}/plan.yaml`, out: temporaryFolder() })
    const withoutNumbers = (each) => JSON.stringify([...each.ops()]).replaceAll(/"fault":\d+/g, '')
    expect(withoutNumbers(again.history)).toBe(withoutNumbers(history))
  })

  it('does not pass if a requested target was never hit', async () => {
    const { record } = await run({ ...options, pace: 'fixed', out: temporaryFolder() })
    expect(doubtsOf(record)).toMatchObject([
      { code: 'fault-missing', sentence: expect.stringContaining("'kill:follower'") },
    ])
  })
})

/** A caller of `runScenario` names no observer. Each one joins because the cluster has what it observes. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { RunStore, runScenario } from '../../../harness/index.ts'
import { observedFacts } from '../../../harness/observers/index.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { registerOutcome } from '../../support/register-cluster.ts'

/** Returns a clock that skips the stalls of a busy machine, in which the short main phase could pass without a write. */
function steadyClock() {
  let [readMs, nowMs] = [performance.now(), 0]
  return () => {
    nowMs += Math.min(5, performance.now() - readMs)
    readMs = performance.now()
    return Math.round(nowMs * 1e6)
  }
}

async function runOn(features, { schedule = [], attached = undefined } = {}) {
  const options = { system: 'etcd', nodes: '2', nemesis: 'none', time: '100ms' }
  const scenario = { ...scenarioFromOptions(options, 1), attached, pace: undefined }
  const store = RunStore.create(temporaryFolder(), scenario, new Date())
  const outcome = registerOutcome()
  const cluster = {
    nodes: ['n1', 'n2'],
    versions: {},
    ports: { names: ['disk'], perform: async () => {}, measure: async () => ({ holds: true, detail: null }) },
    open: () => ({ invoke: async (request) => outcome(request), close: async () => {} }),
    ready: async () => {},
    saveLogs: async () => {},
    stop: async () => {},
    ...features,
  }
  const facts = {}
  const { record } = await runScenario({
    scenario,
    store,
    schedule,
    workload: workloadNamed('register'),
    families: [faultFamily('lying-disk')],
    runtime: { kind: 'containers', hasLeader: false, start: async () => cluster },
    check(_, given) {
      Object.assign(facts, given)
      return [{ checker: 'mine', verdict: 'valid', anomalies: [], stats: {} }]
    },
    startedAt: new Date(),
    versions: {},
    leftOut: [],
    replay: '',
    monotonicNs: steadyClock(),
    machineNs: (timeNs) => timeNs,
  })
  return { record, facts, store }
}

describe('a run on a real cluster', () => {
  const traffic = async () => [{ caller: 'n1', callee: 'n2', port: 80, sent: 9, answered: 9 }]

  it('gets nothing from observers that do not apply', async () => {
    const { verdict, links, disks, eventBridge } = (await runOn({ traffic })).record
    expect({ verdict, links, disks, eventBridge }).toEqual({ verdict: 'valid' })
  })

  it("records the links between the user's containers", async () => {
    const { record } = await runOn({ traffic }, { attached: { containers: ['n1', 'n2'] } })
    expect(record.links).toMatchObject([{ port: 80 }])
  })

  it('controls the stand-in, and gives its report to the checkers, the record and the folder', async () => {
    const calls = []
    const line = { at: 'now', what: 'accepted', detail: '{}' }
    const standIn = {
      begin: async () => calls.push('begin'),
      calm: () => calls.push('calm'),
      async report() {
        calls.push('report')
        return { journal: [line], published: 1, hits: {}, held: 2, unread: {} }
      },
    }
    const { record, facts, store } = await runOn({ standIn, stop: async () => calls.push('stop') })
    expect(calls).toEqual(['begin', 'calm', 'report', 'stop'])
    expect(facts.unfinished).toContain('2 messages')
    expect(observedFacts(record).unfinished).toBe(facts.unfinished)
    expect(record.results.at(-1)).toMatchObject({ checker: 'eventbridge', verdict: 'unknown' })
    expect(JSON.parse(readFileSync(store.path('eventbridge.jsonl'), 'utf8'))).toEqual(line)
  })

  it('doubts a run only if a clock helper has failed', async () => {
    const resultsWith = async (doubts) =>
      (await runOn({ clockDoubts: async () => doubts })).record.results.filter(
        ({ checker }) => checker === 'clock-faults',
      )
    expect(await resultsWith([])).toEqual([])
    expect(await resultsWith(['it died'])).toMatchObject([{ verdict: 'unknown', reason: 'it died' }])
  })

  it('doubts disk faults that tested nothing, and quotes the saved log of a node that is down', async () => {
    const fault = { type: 'lying-disk', target: 'one', parameters: {} }
    const features = {
      diskUse: async () => ({ folders: ['/data'], isWritten: false, hits: new Map() }),
      async saveLogs(folder) {
        mkdirSync(join(folder, 'n1'), { recursive: true })
        writeFileSync(join(folder, 'n1/server.log'), 'panic\n')
      },
    }
    const { record } = await runOn(features, { schedule: [{ id: 0, atNs: 0, durationNs: 20e6, fault }] })
    expect(record.disks.down[0]).toMatchObject({ node: 'n1', lines: ['panic'] })
    expect(record.results.at(-1)).toMatchObject({ checker: 'disk-faults', verdict: 'unknown' })
  })
})

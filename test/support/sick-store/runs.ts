/** Runs a workload on a sick store for three seconds, with one kill, in either of the two orders that the closing phase has. */
import { vi } from 'vitest'
import { composeWithClosing } from '../../../checkers/with-closing.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { workloadFor } from '../../../harness/contracts/workload.ts'
import { doubtsOf } from '../../../harness/core/doubts/doubt.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { RunStore, runScenario } from '../../../harness/index.ts'
import { createActors } from '../../../harness/run/drive/actors.ts'
import { driveSim } from '../../../harness/run/drive/drive-sim.ts'
import { makeRecord } from '../../../harness/run/judge/judge.ts'
import { chosenCheckers } from '../../../harness/run/judge/run-facts.ts'
import { judgeHistory } from '../../../harness/run/judge-history.ts'
import { seenByActors } from '../../../harness/run/seen-by-actors.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { startSimCluster } from '../../../harness/simulator/runtime/cluster.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { temporaryFolder } from '../ordeal-command.ts'
import { sickServers, sickSystem } from './hosts.ts'
import { MODELS } from './models.ts'
import { SickStore } from './store.ts'

const OPTIONS = { nodes: '3', nemesis: 'kill', pace: 'fixed', time: '3s', rate: '40', recoveryTime: '4s' }
const CIRCUMSTANCES = { versions: {}, startedAt: '', leftOut: [], replay: '' }

/** `changes` replaces fields of the workload, `fields` those of the scenario, and `laterKill` those of a second kill. The rest are options of `ordeal run`. */
function partsOf(system, name, { killAtMs = 2_000, laterKill, changes, fields, ...options } = {}) {
  const workload = workloadFor({ ...workloadNamed(name), ...changes }, system)
  const parts = { system, workload, families: [faultFamily('kill')] }
  const scenario = scenarioFromOptions({ ...OPTIONS, ...options }, 1, undefined, undefined, undefined, parts)
  const kill = {
    id: 0,
    atNs: killAtMs * 1e6,
    durationNs: 0.4e9,
    fault: { type: 'kill', target: 'one', parameters: {} },
  }
  return {
    ...parts,
    scenario: { ...scenario, ...fields },
    schedule: scenario.nemeses.flatMap(() => (laterKill ? [kill, { ...kill, id: 1, ...laterKill }] : kill)),
    check: (history, facts) => composeWithClosing(chosenCheckers(workload, facts), history, facts, DEFAULT_BUDGET),
  }
}

function outcomeOf({ record, history }, fired) {
  const doubts = doubtsOf(record)
  const anomalies = record.results.flatMap((result) => result.anomalies.map(({ name }) => name))
  const codes = [...new Set(doubts.map(({ code }) => code))]
  return { verdict: record.verdict, doubts, codes, anomalies, hasFired: fired > 0, record, history }
}

export function inSimulator(name, behaviour, options) {
  const { system, fired } = sickSystem(name, behaviour)
  const parts = { ...partsOf(system, name, options), runtime: { kind: 'sim', hasLeader: false } }
  const { nodes, settings, seed, deadlineMs } = parts.scenario
  const cluster = startSimCluster(system, { nodes, settings, seed, keepTrace: false })
  const [builder, callers] = [new HistoryBuilder(), []]
  const actors = createActors(parts, cluster.nodes, parts.schedule, (op) => {
    builder.add(op)
    if (op.type === 'invoke') callers.push(op.process)
  })
  // A consumer has a position, but a simulated request does not say who sent it.
  const invoke = (node, request, ...rest) => cluster.invoke(node, { ...request, process: callers.shift() }, ...rest)
  Array.from(driveSim({ ...actors, cluster: { ...cluster, invoke }, deadlineMs }))
  const history = builder.finish()
  const seen = { ...seenByActors(parts, actors, history, CIRCUMSTANCES), failures: cluster.failures() }
  const findings = judgeHistory(parts, history, seen, (facts) => parts.check(history, facts))
  return outcomeOf({ record: makeRecord(findings, history), history }, fired())
}

/** Goes through `runScenario`, in fake time. `cluster` replaces members of the cluster. */
export async function onServers(name, behaviour, { cluster, ...options } = {}) {
  const parts = partsOf(sickSystem(name, behaviour).system, name, options)
  const store = new SickStore(MODELS[name], behaviour)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] })
  const runtime = { kind: 'containers', hasLeader: false, start: async () => ({ ...sickServers(store), ...cluster }) }
  const running = runOn(runtime, parts).finally(() => vi.useRealTimers())
  while (vi.isFakeTimers()) {
    vi.advanceTimersToNextTimer()
    await new Promise(setImmediate)
  }
  return outcomeOf(await running, store.fired)
}

export async function simulatedByRunScenario(name, behaviour) {
  const { system, fired } = sickSystem(name, behaviour)
  const parts = partsOf(system, name)
  const { nodes, settings, seed } = parts.scenario
  const runtime = { kind: 'sim', hasLeader: false, create: () => startSimCluster(system, { nodes, settings, seed }) }
  return outcomeOf(await runOn(runtime, parts), fired())
}

function runOn(runtime, parts) {
  return runScenario({
    ...parts,
    ...CIRCUMSTANCES,
    runtime,
    startedAt: new Date(),
    store: RunStore.create(temporaryFolder(), parts.scenario, new Date()),
    monotonicNs: () => Math.round(performance.now() * 1e6),
    machineNs: (timeNs) => timeNs,
  })
}

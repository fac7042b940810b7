/**
 * Simulates a run, and finds out what happened inside its nodes. The monitors of a simulated Raft system take part
 * in the verdict, and all the rest only explains it.
 */

import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Watch } from '../contracts/checker.ts'
import type { SimRaft, SimSystem } from '../contracts/sim-system.ts'
import type { History } from '../core/history/history.ts'
import type { Op } from '../core/history/op.ts'
import { nodeNames } from '../core/node-names.ts'
import type { InsideRecord } from '../core/results/inside-record.ts'
import { leadAnomaly, leadingResults } from '../core/results/lead-anomaly.ts'
import type { Findings } from '../run/judge/judge.ts'
import { isNamedByHidden, withLostWrite, withoutHidden, withoutProof } from '../run/judge/lost-write.ts'
import { summarize } from '../run/judge/summary.ts'
import {
  type BegunRun,
  type CheckedHistory,
  type DrivenRun,
  repeatInSimulator,
  runInSimulator,
} from '../run/run-scenario.ts'
import { heapGuard, largerHeap } from '../runtime/host/heap.ts'
import { focusFinding } from '../simulator/campaign/record-inside.ts'
import { type ObservableSimCluster, tryToStart } from '../simulator/runtime/cluster.ts'
import type { SimObserver } from '../simulator/runtime/observer.ts'
import { focusOfRecord } from '../simulator/trace/focus-of-record.ts'
import { InsideRecorder } from '../simulator/trace/inside-recorder.ts'
import { RoleRecorder } from '../simulator/trace/role-recorder.ts'
import { startMonitored } from './monitored-cluster.ts'

/** A failed simulation is rerun to record node internals until this long after the violation, or longer while a write is undecided. */
const AFTER_VIOLATION_NS = 200e6

export type Simulation = {
  /** The finished run, with the monitors among its checkers. */
  readonly driven: DrivenRun
  /** Adds the nodes' roles to the findings. It repeats an invalid run, to record the nodes' events around the violation. */
  explain(checked: CheckedHistory): Promise<Findings>
}

/** Simulates the run. The result keeps neither the cluster nor its monitors, because the check needs their memory. */
export async function simulate(system: SimSystem, run: BegunRun): Promise<Simulation> {
  const { nodes, settings, seed, monitors, stopOnMonitors } = run.scenario
  const options = { nodes, settings, seed, keepTrace: false }
  const { raft } = system
  const shown = raft ?? system.monitored
  if (shown === undefined)
    return { driven: await runInSimulator(run, tryToStart(system, options)), explain: async (each) => each.findings }
  const start = (observe: SimObserver) => tryToStart(system, { ...options, observe })
  const roles = new RoleRecorder(shown, nodeNames(nodes))
  let monitored = monitors && startMonitored(shown, settings, start, [roles])
  const cluster = monitored?.cluster ?? start(roles)
  const { startUs } = cluster
  let lastWatched = -1
  const note: Watch['note'] = (op) => {
    lastWatched = op.index
    const finding = stopOnMonitors && monitored?.findings()[0]
    return run.watch?.note(op) ?? (finding && { op: op.index, timeNs: op.time, sentence: finding.sentence })
  }
  let isViolated = false
  const onStatus: BegunRun['onStatus'] = (status) => {
    isViolated ||= Boolean(monitored && monitored.findings().length > 0)
    run.onStatus?.(isViolated ? { ...status, isViolated } : status)
  }
  const driven = await runInSimulator({ ...run, onStatus, ...(run.watch && { watch: { note } }) }, cluster)
  const [results = [], seen = []] = [monitored?.results(), monitored?.findings()]
  monitored = undefined
  const check: BegunRun['check'] = async (...given) => [...(await run.check(...given)), ...results]
  const { cut } = driven.early

  /** Repeats the run, and returns the nodes' events around the lead among these results, or else the problem. */
  async function record(found: Findings, history: History, sim: SimRaft): Promise<InsideRecord | string | undefined> {
    // The Raft monitors may find many violations in a long run, so node events are recorded only for the one reported first.
    const lead = leadAnomaly(leadingResults(found.results).flatMap(({ anomalies }) => anomalies))
    const violations = seen.filter(({ sentence }) => sentence === lead?.sentence)
    const focus = focusOfRecord({ ...found, ...summarize(history) }, history, violations.map(focusFinding), sim)
    if (focus === undefined) return undefined
    const recorder = new InsideRecorder(sim, focus, startUs)
    const again = start(recorder)
    const isEnough = () => again.nowNs() > focus.violationNs + AFTER_VIOLATION_NS && !recorder.isFateOpen()
    const watch: Watch = { note: ({ index }) => (index === lastWatched ? found.stopped : undefined) }
    const cutAt = ({ index }: Op) => (index === cut?.op ? cut : undefined)
    const problem = await repeatAndCompare({ ...run, watch, cutAt }, history, again, isEnough)
    return problem ?? recorder.finish(again.nowNs())
  }

  async function explain({ findings, history }: CheckedHistory): Promise<Findings> {
    const found = { ...findings, nodeRoles: roles.finish(startUs, history.columns.time.at(-1) ?? 0) }
    if (found.verdict !== 'invalid' || raft === undefined) return found
    return withEvents(found, (results) => record({ ...found, results }, history, raft))
  }
  return { driven: { ...driven, run: { ...driven.run, check } }, explain }
}

/** Adds the nodes' events around the anomaly that the report explains, and names the loss that they prove. */
async function withEvents(
  found: Findings,
  record: (results: Findings['results']) => Promise<InsideRecord | string | undefined>,
): Promise<Findings> {
  let inside = await record(withoutHidden(found.results))
  if (typeof inside !== 'string' && isNamedByHidden(found.results, inside)) {
    const second = await record(found.results)
    inside = typeof second === 'object' ? withoutProof(second) : second
  }
  if (inside === undefined) return found
  if (typeof inside === 'string') return { ...found, leftOut: [...found.leftOut, `events inside the nodes: ${inside}`] }
  return { ...found, inside, results: withLostWrite(found.results, inside.lostWrite) }
}

/**
 * Repeats the simulated run. Returns the problem if its history differs from the first, for example because a plugin keeps
 * state, or if the second cluster does not fit in memory beside the history.
 */
async function repeatAndCompare(
  run: BegunRun,
  history: History,
  cluster: ObservableSimCluster,
  isEnough: () => boolean,
): Promise<string | undefined> {
  const isHeapFull = heapGuard()
  let isSame = true
  const compare = ({ index, time, value }: Op) => {
    if (index >= history.length) return
    isSame &&= history.columns.time[index] === time && JSON.stringify(history.op(index).value) === JSON.stringify(value)
  }
  for (const _ of repeatInSimulator(run, cluster, compare)) {
    if (!isSame || isEnough()) break
    if (isHeapFull()) return `repeating the run needs more memory, such as ${largerHeap()}`
    await nextTurn()
    run.signal?.throwIfAborted()
  }
  return isSame ? undefined : 'the run did not repeat exactly'
}

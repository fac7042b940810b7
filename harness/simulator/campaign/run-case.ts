/**
 * Runs a case synchronously and in memory, with the same simulator, conductor and nemesis as any other run. Monitors
 * check every step. Afterwards the history, liveness and the nodes' final states are checked. The same case and system
 * give an identical result on every machine.
 */

import { judgeLiveness } from '../../../checkers/raft/monitor/liveness.ts'
import { type LivenessBounds, livenessBounds } from '../../../checkers/raft/monitor/liveness-bounds.ts'
import type { RaftMonitor } from '../../../checkers/raft/monitor/monitor.ts'
import { monitorOf } from '../../../checkers/raft/monitor/raft-monitor.ts'
import { watchCluster } from '../../../checkers/raft/monitor/watch.ts'
import { resolveTarget } from '../../../nemesis/targets.ts'
import { Nemesis, type PlansBeside, type ResolveTarget } from '../../../nemesis/tasks/nemesis-script.ts'
import { Conductor } from '../../conductor/conductor.ts'
import type { SimRaftTiming } from '../../contracts/sim-system.ts'
import type { Case } from '../../core/case.ts'
import { InternalError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import { isPhaseOp, type Op } from '../../core/history/op.ts'
import { Random } from '../../core/random.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import { failureRows } from '../../core/results/system-failure.ts'
import { driveSim } from '../../run/drive/drive-sim.ts'
import { notLive } from '../../run/judge/judge.ts'
import { type ObservableSimCluster, tryToStart } from '../runtime/cluster.ts'
import { latencyUsMax } from '../runtime/latency.ts'
import type { SimObserver } from '../runtime/observer.ts'
import { clientOptions, diskOptions, networkOptions } from '../runtime/options.ts'
import { aimedFaultsOf } from './aimed-faults.ts'
import { BufferedObserver } from './buffered-observer.ts'
import type { CaseParts } from './case-parts.ts'
import { caseProgram, isolation } from './case-program.ts'
import { judgeCase, malformedAnswers, notEnded, resultOf, votersOf } from './judge-case.ts'
import { LeaderWatch } from './leader-watch.ts'
import { LivenessWatch } from './liveness-watch.ts'
import { together } from './observers.ts'

export type CaseRun = {
  readonly result: CaseResult
  readonly history: History
  readonly cluster: ObservableSimCluster
  readonly monitor: RaftMonitor
}

/** No healthy case comes near these limits, but nodes with a bug may send each other messages forever. */
const EVENTS_MAX = 2_000_000
const QUEUED_MAX = 1_000_000

/**
 * The simulated time that the cluster gets to finish its work after the last operations, before states are compared.
 */
const REST_NS = 1_000_000_000
/** The maximum number of waits for the nodes to converge. One may not do, as nodes keep retrying requests that clients gave up on. */
const RESTS_MAX = 10

/** Throws PluginError if the system or a generator breaks its contract, and UsageError if the case is invalid. */
export function runCase(planned: Case, parts: CaseParts): CaseRun {
  const { system, workload } = parts
  const monitor = monitorOf(system.raft, planned.settings)
  const awaitsElection = planned.faults.some(({ afterElectionNs }) => afterElectionNs !== undefined)
  const leaders = system.raft === undefined ? undefined : new LeaderWatch(system.raft, awaitsElection)
  const watch =
    system.raft === undefined || leaders === undefined ? undefined : new LivenessWatch(system.raft, leaders, planned)
  const cluster = startCase(planned, parts, monitor, leaders)
  const aimed = aimedFaultsOf(planned, parts)
  const builder = new HistoryBuilder()
  let livenessFrom = 0
  let isLiveness = false
  const record = (ops: readonly Op[]) => {
    for (const op of ops) {
      builder.add(op)
      aimed?.runner.note(op)
      if (!isPhaseOp(op)) continue
      isLiveness = op.value.phase === 'liveness'
      if (!isLiveness) continue
      livenessFrom = op.index
      watch?.healed(op.time / 1000)
      leaders?.begin(cluster.states(), cluster.startUs + op.time / 1000)
    }
  }
  const bounds = boundsOf(planned, system.raft?.timing(planned.settings))
  const isMember = (node: string) => votersOf(cluster, system)?.includes(node) ?? true
  const conductor = new Conductor(caseProgram(planned, workload, bounds.servedUs * 1000, isMember))
  const nemesis = nemesisOf(planned, parts, cluster.nodes, aimed?.runner)
  const driven = {
    ...cluster,
    ...(leaders === undefined ? {} : { onElection: (elected: () => void) => leaders.onElection(elected) }),
    ready: () =>
      isLiveness && watch !== undefined ? watch.atRest(cluster.states(), cluster.nowNs() / 1000) : cluster.ready(),
    advance: advanceOf(cluster, parts),
  }
  const endless = whyEndless(() => {
    const drive = { conductor, cluster: driven, nemesis, deadlineMs: planned.deadlineMs, record, begin: aimed?.begin }
    for (const _ of driveSim(drive)) if (cluster.events() > EVENTS_MAX) throw endlessCase()
    settle(driven)
    for (let rests = 1; aimed !== undefined && rests < RESTS_MAX && !isLevel(cluster, system); rests++) settle(driven)
  })
  aimed?.assertNoMistake()
  const history = builder.finish()
  const malformed = conductor.hasBreach ? malformedAnswers(history) : []
  if (malformed.length === 0) conductor.assertNoBreach()
  const liveness = endless === undefined ? watch?.record(planned, history, livenessFrom, cluster.startUs) : undefined
  const results = [
    // List exceptions in the nodes' own code first, because the other results may only be their consequences.
    ...failureRows(cluster.failures()),
    ...judgeCase(endless === undefined ? planned : { ...planned, finalReads: false }, parts, history, cluster),
    ...malformed,
    ...(system.raft === undefined ? [] : monitor.rows()),
    ...(liveness === undefined ? [] : [judgeLiveness(liveness, bounds)]),
    ...(nemesis.notRecovered === undefined ? [] : [notLive(nemesis.notRecovered)]),
    ...(endless === undefined ? [] : [notEnded(endless)]),
  ]
  return { result: resultOf(results, history, cluster), history, cluster, monitor }
}

/** Returns the function that processes the next event, and then calls `onEvent` if there is one. */
function advanceOf(cluster: ObservableSimCluster, { onEvent }: CaseParts): ObservableSimCluster['advance'] {
  if (onEvent === undefined) return cluster.advance
  return () => {
    const advanced = cluster.advance()
    onEvent(cluster)
    return advanced
  }
}

/**
 * Runs `drive`. Returns the reason if the case hit a limit on events or disk space, and undefined if it ended normally.
 */
function whyEndless(drive: () => void): string | undefined {
  try {
    drive()
    return undefined
  } catch (error) {
    if (error instanceof InternalError && ENDLESS.includes(error.code)) return error.message
    throw error
  }
}

const ENDLESS = ['ENDLESS_CASE', 'EVENT_QUEUE_FULL', 'DISK_FULL']

function endlessCase(): InternalError {
  return new InternalError('ENDLESS_CASE', `more than ${EVENTS_MAX} events: the nodes do not come to rest`)
}

function startCase(
  { nodes, settings, seed, world }: Case,
  { system, observe }: CaseParts,
  monitor: RaftMonitor,
  leaders: LeaderWatch | undefined,
): ObservableSimCluster {
  const options = { nodes, settings, seed, ...world, keepTrace: false, eventQueueMax: QUEUED_MAX }
  const observers: SimObserver[] = []
  const monitored = new BufferedObserver(leaders)
  if (system.raft !== undefined) {
    // The Raft monitors are attached below, once the cluster answers. They need the run's start time, which is unknown
    // before.
    observers.push(monitored)
  }
  if (observe !== undefined) observers.push(observe)
  const cluster = tryToStart(system, { ...options, observe: together(observers) })
  if (system.raft !== undefined) monitored.attach(watchCluster(system.raft, monitor, cluster.startUs))
  return cluster
}

function nemesisOf(planned: Case, { families }: CaseParts, nodes: readonly string[], plans?: PlansBeside): Nemesis {
  const cut = isolation(planned)
  const schedule = cut === undefined ? planned.faults : [...planned.faults, cut.planned]
  // Each fault has its own random stream, so removing a fault does not change which nodes the others hit.
  const targets = Random.stream(planned.seed, 'targets')
  const resolve: ResolveTarget = ({ target }, leader, id) =>
    id === cut?.planned.id ? cut.hit : resolveTarget(target, nodes, leader, targets.stream(String(id)))
  return new Nemesis(schedule, families, nodes, resolve, { isCase: true, plans })
}

function settle({ nowNs, advance }: Pick<ObservableSimCluster, 'nowNs' | 'advance'>): void {
  const untilNs = nowNs() + REST_NS
  while (nowNs() < untilNs && advance());
}

/** Returns true if all voters have applied the same number of entries. */
function isLevel(cluster: ObservableSimCluster, system: CaseParts['system']): boolean {
  const voters = votersOf(cluster, system) ?? []
  const applied = cluster.status?.().flatMap(({ node, appliedIndex }) => (voters.includes(node) ? appliedIndex : []))
  return new Set(applied).size <= 1
}

/** Generous timeouts for a system that does not declare its own. */
const DEFAULT_TIMING: SimRaftTiming = {
  electionTimeoutUs: 1_000_000,
  heartbeatUs: 100_000,
  requestTimeoutUs: 5_000_000,
}

/**
 * The number of log entries assumed for elections and membership changes, when estimating how far a follower may lag.
 * Each client operation adds two more entries to that estimate.
 */
const OTHER_ENTRIES = 200

/**
 * Computes the time bounds for liveness from the system's timeouts and from the longest message and sync latencies of
 * the case.
 */
function boundsOf(
  { world, core, deadlineMs, operations, unusedTurns = 0 }: Case,
  timing: SimRaftTiming = DEFAULT_TIMING,
): LivenessBounds {
  const { electionTimeoutUs, heartbeatUs, requestTimeoutUs } = timing
  return livenessBounds({
    coreNodes: Math.max(1, core.length),
    electionTimeoutUs,
    heartbeatUs,
    messageUs: latencyUsMax(networkOptions(world['network'])),
    syncUs: latencyUsMax(diskOptions(world['disk'])),
    entriesBehindMax: 2 * (operations.length + unusedTurns) + OTHER_ENTRIES,
    deadlineUs: Math.max(deadlineMs * 1000, requestTimeoutUs) + 2 * latencyUsMax(clientOptions(world['clients'])),
  })
}

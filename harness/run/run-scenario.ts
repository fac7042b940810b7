/**
 * Runs one scenario from its parts, which harness/scenario has looked up:
 *
 * 1. It writes the schedule of faults into the run's folder.
 * 2. It starts the cluster.
 * 3. It runs the clients and the nemesis through the conductor and a driver, and records every op.
 * 4. It closes the clients, collects the evidence and the nodes' logs, and removes the cluster.
 * 5. It reads the history back from its file, so that exactly the stored history is judged.
 * 6. It runs the checkers, and makes the record.
 *
 * Features that only some real clusters have join steps 3 and 6 as observers (harness/observers/).
 */

import { isUsersFamily } from '../../nemesis/index.ts'
import { ownFamiliesOf } from '../../nemesis/own-families.ts'
import { knownSystem } from '../../systems/index.ts'
import type { PlanRunner } from '../conductor/plan/runner.ts'
import type { RunFacts } from '../contracts/checker.ts'
import type { AsyncCluster, SimCluster } from '../contracts/cluster.ts'
import { declaredBy } from '../contracts/declared-by.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { Rehearsal } from '../contracts/rehearsal.ts'
import type { History } from '../core/history/history.ts'
import { isPhaseOp, type Op } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { planText } from '../core/plan/write.ts'
import { withDamage } from '../core/results/crash-points.ts'
import { LEADERS_KEPT, type RunCircumstances, type RunRecord, type Schedule } from '../core/results/record.ts'
import { failureRows, type SystemFailure } from '../core/results/system-failure.ts'
import type { RunStage } from '../core/results/timings.ts'
import type { CheckResult } from '../core/verdict.ts'
import { type Observers, observersOf } from '../observers/index.ts'
import type { Observation } from '../observers/run-observer.ts'
import { type ActorParts, type Actors, createActors } from './drive/actors.ts'
import { driveAsync } from './drive/drive-async.ts'
import { driveSim } from './drive/drive-sim.ts'
import type { RunStatus } from './drive/progress.ts'
import { rememberedSteps } from './drive/remembered-faults.ts'
import { drawnFaults, effortOf } from './judge/effort.ts'
import { leaderFactsOf } from './judge/election-of.ts'
import { insideFacts } from './judge/inside.ts'
import { judge } from './judge/judge.ts'
import { lostDiskResult } from './judge/lost-disk.ts'
import { missedRate } from './judge/missed-rate.ts'
import { factsOfRun } from './judge/run-facts.ts'
import { faultSummaries } from './judge/summary.ts'
import { type ScheduleParts, scheduleForFoundLeader, scheduleOf } from './schedule-of.ts'
import { collectEvidence, type EvidenceReader } from './store/evidence.ts'
import { storeFailures } from './store/failures.ts'
import { readHistoryFile } from './store/reader.ts'
import { PLAN_FILE, type RunStore, SCHEDULE_FILE } from './store/store.ts'
import { planComment, writtenPlan } from './written-plan.ts'

/** In containers, the recorded ops are written to the history file at least this often. */
const FLUSH_INTERVAL_MS = 100

/**
 * The simulator or the containers in which the nodes run. `start` returns a ready cluster with the injection mechanisms
 * (ports) that the faults need.
 */
export type RunRuntime =
  | { readonly kind: 'sim'; readonly hasLeader: boolean; create(): SimCluster }
  | {
      readonly kind: 'containers'
      readonly hasLeader: boolean
      start(ports: FaultFamily['needs']): Promise<AsyncCluster>
    }

export type RunParts = ActorParts & {
  /** A stored schedule, which replaces the one that the seed would draw. */
  readonly schedule?: Schedule
  /** The files of user-defined fault types, relative to the run's folder. The plan.yaml that the run saves refers to them. */
  readonly familyFiles?: readonly string[]
  readonly runtime: RunRuntime
  readonly store: RunStore
  readonly check: (history: History, facts: RunFacts) => readonly CheckResult[] | Promise<readonly CheckResult[]>
  /** The reader of the nodes' Raft logs. It is absent for systems that have no such log. */
  readonly raftLog?: EvidenceReader
  /** The wall-clock time just before the run. */
  readonly startedAt: Date
  readonly versions: { readonly [name: string]: string }
  readonly leftOut: readonly string[]
  readonly replay: string
  /** This function reads a monotonic clock in nanoseconds. Its origin does not matter. */
  readonly monotonicNs: () => number
  /** This function converts a time of `monotonicNs` to the machine's monotonic clock, which other processes share. */
  readonly machineNs: (timeNs: number) => number
  readonly onStatus?: (status: RunStatus) => void
  /** Called as each stage after the cluster's start begins, such as 'main' or 'recovery'. Only runs in containers call it. */
  readonly onStage?: (stage: RunStage) => void
  readonly signal?: AbortSignal
}

const PARTS: { readonly [name in keyof RunParts]-?: 1 } = {
  scenario: 1,
  system: 1,
  workload: 1,
  families: 1,
  plans: 1,
  schedule: 1,
  familyFiles: 1,
  runtime: 1,
  store: 1,
  check: 1,
  watch: 1,
  raftLog: 1,
  startedAt: 1,
  versions: 1,
  leftOut: 1,
  replay: 1,
  monotonicNs: 1,
  machineNs: 1,
  onStatus: 1,
  onStage: 1,
  signal: 1,
}

export type RunResult = { readonly record: RunRecord; readonly history: History }

/**
 * Runs a scenario and returns its record and history. It rejects with EnvironmentError if the cluster, the engine or
 * the disk fails, with PluginError if a client or generator breaks its contract, or with the signal's reason. The ops
 * recorded until then stay in the store, and the cluster is always removed.
 */
export async function runScenario(given: RunParts): Promise<RunResult> {
  refuseUnknown('runScenario()', given, PARTS)
  let parts = { ...given, system: given.system ?? knownSystem(given.scenario.system) }
  const { store, runtime } = parts
  const beganNs = parts.monotonicNs()
  let schedule = scheduleOf(parts)
  store.writeJson(SCHEDULE_FILE, schedule as unknown as Json)
  let driven: DrivenRun
  try {
    if (runtime.kind === 'sim') driven = await runInSimulator(parts, runtime.create(), schedule)
    else {
      const cluster = await runtime.start(portsNeeded(parts))
      if (cluster.isLeaderInferred && !runtime.hasLeader) {
        parts = { ...parts, runtime: { ...runtime, hasLeader: true } }
        schedule = await redrawn(parts, cluster)
      }
      driven = await runInContainers(parts, cluster, schedule)
    }
  } finally {
    store.close()
  }
  driven.conductor.assertNoBreach()
  parts.onStatus?.({ ...driven.progress.status, phase: 'checking' })
  const { history } = readHistoryFile(store.path('history.jsonl'))
  const steps = storePlan(parts, history, schedule, driven.plans)
  const facts = factsOf(parts, driven, history)
  const checked = await parts.check(history, facts)
  return { record: recordOf(parts, driven, { history, facts, checked, steps, beganNs }), history }
}

/** Regenerates and stores the fault schedule once a leader has been inferred from traffic. On an error it removes the running cluster. */
async function redrawn(parts: RunParts, cluster: AsyncCluster): Promise<Schedule> {
  try {
    const schedule = scheduleForFoundLeader(parts)
    parts.store.writeJson(SCHEDULE_FILE, schedule as unknown as Json)
    return schedule
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

function factsOf(parts: RunParts, driven: DrivenRun, history: History): RunFacts {
  const { scenario, store, raftLog } = parts
  const ownFamilies = ownFamiliesOf([...driven.nemesis.injected, ...(driven.plans?.faults.injected ?? [])])
  return Object.assign(
    factsOfRun(parts, driven.nemesis.notRecovered, driven.readBack),
    ownFamilies && { ownFamilies },
    { conditions: driven.conditions.conclude(driven.leaders, history.columns.time.at(-1) ?? 0) },
    insideFacts(store.directory, scenario, raftLog, history, ownFamilies),
    ...driven.observations.map(({ facts }) => facts),
  )
}

type CheckedHistory = {
  readonly history: History
  readonly facts: RunFacts
  readonly checked: readonly CheckResult[]
  readonly steps: RunRecord['steps']
  /** The reading of the monotonic clock at `startedAt`. */
  readonly beganNs: number
}

/** Builds the run's stored result from the checkers' verdicts and what was seen while it ran, such as leaders and restarts. */
function recordOf(
  parts: RunParts,
  driven: DrivenRun,
  { history, facts: { ownFamilies, requestedFaults, conditions }, checked, steps, beganNs }: CheckedHistory,
): RunRecord {
  const { scenario, runtime, startedAt } = parts
  const { failures = [], plans, zeroNs, isLeaderInferred, readBack } = driven
  const leaders = driven.leaders.with(plans?.leaders ?? [])
  const { hasLeader, failsOver } = leaderFactsOf(parts, parts.runtime.hasLeader)
  const seen = { leaders: hasLeader ? leaders.leaders : undefined, restarts: driven.restarts, isLeaderInferred }
  const { effort, results: doubts } = effortOf({ ...parts, history, failsOver, ...seen })
  const isStopped = driven.early.sighting !== undefined
  const ended = { history, faults: faultSummaries(history), checked, isStopped }
  const observed = driven.observations.map((each) => each.conclude(ended))
  const impossibleFaults = requestedFaults.filter((name) => !parts.families.some(({ type }) => type === name))
  const results = [
    ...failureRows(failures),
    ...checked,
    // A run that was stopped at a violation is not blamed for having tested too little.
    ...(isStopped ? [] : doubts),
    ...(plans === undefined ? [] : [plans.log.result()]),
    ...(driven.lostDisk ?? []),
    ...observed.flatMap(({ results = [] }) => results),
  ]
  const circumstances: RunCircumstances = {
    ...(steps && { steps }),
    ...seenWhileDriving(driven),
    ...(effort && { effort }),
    ...(conditions && { conditions }),
    ...(ownFamilies && { ownFamilies }),
    versions: { ...parts.versions, ...driven.versions },
    startedAt: startedAt.toISOString(),
    leftOut: [...parts.leftOut, ...driven.leftOut, ...missedRate(scenario, history)],
    ...(impossibleFaults.length > 0 && { impossibleFaults }),
    replay: parts.replay,
    declared: declaredBy({ ...parts, own: parts.families.filter(isUsersFamily) }, { ...scenario, readBack }),
    ...(runtime.hasLeader && { leaderChanges: leaders.changes, leaders: leaders.leaders.slice(0, LEADERS_KEPT) }),
    ...(isLeaderInferred && { isLeaderInferred }),
    ...(zeroNs !== undefined && { zeroAt: wallClock(startedAt, zeroNs - beganNs) }),
  }
  return judge(scenario, history, results, Object.assign(circumstances, ...observed.map(({ fields }) => fields)))
}

/** Collects what was observed during the run. Which requests each kill of `--nemesis crash-points` lost or duplicated is added later. */
function seenWhileDriving({ plans, nemesis, limitsReached = [], early }: DrivenRun): Partial<RunCircumstances> {
  const { liveness, notRecovered } = nemesis
  return {
    ...(plans?.search && { crashPoints: withDamage(plans.search.points, []) }),
    ...(liveness && { liveness }),
    ...(notRecovered !== undefined && { notRecovered }),
    ...(limitsReached.length > 0 && { limitsReached }),
    ...(early.sighting && { stopped: early.sighting }),
  }
}

/** Saves the injected faults as a replayable plan. If the run followed fault plans, it returns the log of their steps. */
function storePlan(
  parts: RunParts,
  history: History,
  schedule: Schedule,
  plans: PlanRunner | undefined,
): RunRecord['steps'] {
  const { scenario, runtime, store, familyFiles = [] } = parts
  const byId = new Map(schedule.map((planned) => [planned.id, planned]))
  const scheduled = (fault: number) => (plans?.scheduled ?? byId).get(fault)
  const steps =
    plans &&
    [...plans.log.steps, ...rememberedSteps(faultSummaries(history), scheduled)].sort((a, b) => a.beganNs - b.beganNs)
  const exactly = { ...(steps && { steps }), ...(runtime.kind === 'sim' && { scheduled }), timeNs: plans?.endNs }
  const comment = planComment(scenario, runtime.kind === 'sim')
  const drawn = drawnFaults(parts)
  const written = { ...writtenPlan(history, scenario, exactly), ...(drawn.length > 0 && { drawn }) }
  store.writeText(PLAN_FILE, planText(written, { comment, families: familyFiles }))
  return steps
}

function wallClock(at: Date, laterNs: number): string {
  return new Date(at.getTime() + laterNs / 1e6).toISOString()
}

/** A plan step that waits for file activity needs access to the nodes' disks, whichever fault it injects. */
export function portsNeeded({
  families,
  plans,
}: Pick<RunParts, 'families'> & { readonly plans?: Pick<Rehearsal, 'triggers'> }): FaultFamily['needs'] {
  const forTraps = plans?.triggers.some(({ on }) => on === 'file') === true ? (['disk'] as const) : []
  return [...new Set([...families.flatMap(({ needs }) => needs), ...forTraps])]
}

type DrivenRun = Actors & {
  /** The reading of the monotonic clock at time 0 of the history. It is absent in the simulator. */
  readonly zeroNs?: number
  readonly isLeaderInferred?: true | undefined
  readonly readBack?: AsyncCluster['readBack']
  readonly versions: { readonly [name: string]: string }
  readonly limitsReached?: readonly string[]
  readonly observations: readonly Observation[]
  /** A line for each log or piece of evidence that the run could not keep, with the reason. */
  readonly leftOut: readonly string[]
  /** The failures of a simulated system's own code, such as exceptions. */
  readonly failures?: readonly SystemFailure[]
  /** The result that makes the run unknown, if it ended early because a node's file system died. */
  readonly lostDisk?: readonly CheckResult[]
}

async function runInSimulator(parts: RunParts, cluster: SimCluster, schedule: Schedule): Promise<DrivenRun> {
  const actors = createActors(parts, cluster.nodes, schedule, (op) => parts.store.append(op))
  const driving = driveSim({ ...actors, cluster, deadlineMs: parts.scenario.deadlineMs })
  for (;;) {
    const step = driving.next()
    parts.store.flush()
    parts.onStatus?.(actors.progress.status)
    if (step.done === true) {
      const failures = cluster.failures?.() ?? []
      storeFailures(parts.store, failures)
      // A cluster that never became ready has no ops, and its plans never began.
      const plans = actors.conductor.finished ? actors.plans : undefined
      return { ...actors, plans, versions: cluster.versions, observations: [], leftOut: [], failures }
    }
    await new Promise((resolve) => setImmediate(resolve))
    parts.signal?.throwIfAborted()
  }
}

/**
 * Repeats a simulated run on a new cluster, and writes nothing. It yields from time to time, so that the caller can
 * stop.
 */
export function repeatInSimulator(parts: ScheduleParts, cluster: SimCluster, append: (op: Op) => void): Iterable<void> {
  const actors = createActors(parts, cluster.nodes, scheduleOf(parts), append)
  return driveSim({ ...actors, cluster, deadlineMs: parts.scenario.deadlineMs })
}

/**
 * Runs the clients and faults on the cluster, collects its logs, and removes it in every case. A failure to save the
 * nodes' logs does not prevent a verdict.
 */
async function runInContainers(parts: RunParts, cluster: AsyncCluster, schedule: Schedule): Promise<DrivenRun> {
  const leftOut: string[] = []
  try {
    const observed = observersOf(cluster, parts)
    for (const observer of observed.observers) await observer.begin?.()
    const startNs = parts.monotonicNs()
    const driven = await driveContainers(parts, cluster, observed, schedule, startNs)
    parts.onStage?.('evidence')
    leftOut.push(...(await collectEvidence(cluster, parts.store, true, parts.machineNs(startNs))))
    const { isLeaderInferred, readBack } = cluster
    return { ...driven, zeroNs: startNs, isLeaderInferred, readBack, leftOut }
  } finally {
    try {
      await cluster.saveLogs(parts.store.path('nodes'))
    } catch (error) {
      leftOut.push(`logs of nodes: ${error instanceof Error ? error.message : String(error)}`)
    }
    parts.onStage?.('removal')
    await cluster.stop()
    parts.onStage?.('checks')
  }
}

async function driveContainers(
  parts: RunParts,
  cluster: AsyncCluster,
  { observers, driven }: Observers,
  schedule: Schedule,
  startNs: number,
): Promise<Omit<DrivenRun, 'leftOut'>> {
  const { store, monotonicNs, onStatus } = parts
  const actors = createActors(parts, cluster.nodes, schedule, (op) => {
    store.append(op)
    for (const observer of observers) observer.onOp?.(op)
    if (isPhaseOp(op) && op.value.phase !== 'liveness') parts.onStage?.(op.value.phase)
  })
  const failing = new AbortController()
  const flushing = setInterval(() => {
    actors.conditions.noteAwake(monotonicNs() - startNs)
    try {
      store.flush()
      // Report progress only after writing the buffered ops, so that every op that it counts is in the history file.
      onStatus?.(actors.progress.statusAt(monotonicNs() - startNs))
    } catch (error) {
      failing.abort(error)
    }
  }, FLUSH_INTERVAL_MS)
  try {
    await driveAsync({
      ...actors,
      cluster: driven,
      deadlineMs: parts.scenario.deadlineMs,
      nowNs: () => monotonicNs() - startNs,
      signal: AbortSignal.any([failing.signal, parts.signal, cluster.lost].filter((signal) => signal !== undefined)),
    })
    const limitsReached = cluster.limitsReached?.() ?? []
    const observations: Observation[] = []
    for (const observer of observers) {
      const observation = await observer.finish({ hasCrashPoints: actors.plans?.search !== undefined })
      if (observation !== undefined) observations.push(observation)
    }
    return { ...actors, observations, versions: cluster.versions, limitsReached }
  } catch (error) {
    const lostDisk = [await lostDiskResult(cluster, error)]
    return { ...actors, plans: undefined, observations: [], versions: cluster.versions, lostDisk }
  } finally {
    clearInterval(flushing)
    actors.conditions.noteAwake(monotonicNs() - startNs)
    for (const observer of observers) observer.stop?.()
  }
}

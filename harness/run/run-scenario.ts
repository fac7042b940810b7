/**
 * The steps of a run: begin it, drive the clients and the nemesis, tear the cluster down, and check the history.
 * harness/execute/execute-run.ts puts them in order for ordeal's own runs, and `runScenario` for a program's own parts.
 */

import type { ServiceSteps } from '../../nemesis/interpreter/runner.ts'
import { knownSystem } from '../../systems/lookup.ts'
import type { RunFacts } from '../contracts/checker.ts'
import type { AsyncCluster, SimCluster } from '../contracts/cluster.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { messageOf } from '../core/errors.ts'
import { beforeClosing, beforeEpilogue, shownHistory } from '../core/history/before-closing.ts'
import type { History } from '../core/history/history.ts'
import { isPhaseOp, type Op } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { planText } from '../core/plan/write.ts'
import type { RunRecord, Schedule } from '../core/results/record.ts'
import type { SystemFailure } from '../core/results/system-failure.ts'
import type { RunStage } from '../core/results/timings.ts'
import { successorAt } from '../core/retirement.ts'
import type { CheckResult } from '../core/verdict.ts'
import { observeCluster } from '../observers/index.ts'
import type { Observed, ObserverOfClients, RunObserver } from '../observers/run-observer.ts'
import type { ClosingParts } from './closing/closing.ts'
import { type ActorParts, type Actors, createActors } from './drive/actors.ts'
import { driveAsync } from './drive/drive-async.ts'
import { driveSim } from './drive/drive-sim.ts'
import type { RunStatus } from './drive/progress.ts'
import { rememberedSteps } from './drive/remembered-faults.ts'
import { termWatchOf } from './drive/term-watch.ts'
import { insideFacts } from './judge/inside.ts'
import { type Findings, makeRecord } from './judge/judge.ts'
import { lostDiskResult } from './judge/lost-disk.ts'
import { drawnFaults } from './judge/missed-faults.ts'
import { missedRate } from './judge/missed-rate.ts'
import { faultSummaries } from './judge/summary.ts'
import { factsFor, judgeHistory, type SeenLive } from './judge-history.ts'
import { portsNeeded } from './ports-needed.ts'
import { scheduleForFoundLeader, scheduleOf } from './schedule-of.ts'
import { seenByActors } from './seen-by-actors.ts'
import { rejectWithExits } from './servers/server-death.ts'
import { collectEvidence, type EvidenceReader } from './store/evidence.ts'
import { storeFailures } from './store/failures.ts'
import { readRunHistory } from './store/reader.ts'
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
  repeatedFaults: 1,
  familyFiles: 1,
  runtime: 1,
  store: 1,
  check: 1,
  watch: 1,
  cutAt: 1,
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

/** A program's own checkers never see the appendix, so it would be useless to make each node lead there. */
type OwnCheckers = { readonly hasOwnCheckers?: true }

/** The steps of a run get their cluster from the caller, so they need no way to start one. */
type StepParts = Omit<RunParts, 'runtime'> & ActorParts & OwnCheckers

/** `beganNs` is the reading of the monotonic clock at `startedAt`. */
export type BegunRun = StepParts & {
  readonly faultSchedule: Schedule
  readonly beganNs: number
  /** The options with which a sweep has lowered the system's thresholds. */
  readonly lowered?: readonly string[] | undefined
  /** Only the test of a service has these three. */
  readonly leastDeadlineMs?: () => number
  readonly serviceSteps?: ServiceSteps
  readonly observer?: RunObserver
  /** Returns true once the checker that follows the run has seen a violation. */
  readonly isViolated?: () => boolean
}

export type RunResult = { readonly record: RunRecord; readonly history: History }

/**
 * Runs a scenario and returns its record and history. It rejects with EnvironmentError if the cluster, the engine or
 * the disk fails, with PluginError if a client or generator breaks its contract, or with the signal's reason. The ops
 * recorded until then stay in the store, and the cluster is always removed.
 */
export async function runScenario(given: RunParts): Promise<RunResult> {
  refuseUnknown('runScenario()', given, PARTS)
  const { runtime } = given
  // A program's own checkers expect a history without the appendix.
  const check: RunParts['check'] = (whole, facts) => {
    const before = beforeClosing(whole)
    return given.check(
      before,
      before.length === beforeEpilogue(whole).length ? facts : { ...facts, hasClosingPhase: undefined },
    )
  }
  const system = given.system ?? knownSystem(given.scenario.system)
  const run = beginRun({ ...given, check, system, hasOwnCheckers: true })
  let cluster: AsyncCluster | undefined
  let driven: DrivenRun
  let unsaved: readonly string[]
  try {
    if (runtime.kind === 'sim') driven = await runInSimulator(run, runtime.create())
    else {
      cluster = await runtime.start(portsNeeded(run))
      driven = await runOnServers(run, cluster)
    }
  } finally {
    unsaved = await tearDown(run, cluster)
  }
  const { findings, history } = await checkHistory(driven, unsaved)
  return { record: makeRecord(findings, history), history }
}

/** Draws the random faults, and stores them before anything starts. */
export function beginRun(parts: StepParts): BegunRun {
  return { ...parts, beganNs: parts.monotonicNs(), faultSchedule: storeSchedule(parts, scheduleOf(parts)) }
}

/** Draws the faults again, once a leader has been inferred from traffic. */
function aimAtFoundLeader(run: BegunRun): BegunRun {
  const led = { ...run, runtime: { ...run.runtime, hasLeader: true } }
  return { ...led, faultSchedule: storeSchedule(led, scheduleForFoundLeader(led)) }
}

function storeSchedule({ store }: StepParts, schedule: Schedule): Schedule {
  store.writeJson(SCHEDULE_FILE, schedule as unknown as Json)
  return schedule
}

/** Runs the checkers. The history is read back from its file, so that exactly what is stored is judged. `unsaved` comes from `tearDown`. */
export async function checkHistory(driven: DrivenRun, unsaved: readonly string[]): Promise<CheckedHistory> {
  const { run, conductor, progress } = driven
  conductor.assertNoBreach()
  run.onStatus?.({ ...progress.status, phase: 'checking' })
  const { history: whole } = readRunHistory(run.store.path('history.jsonl'))
  const before = beforeClosing(whole)
  const steps = storePlan(driven, before)
  const seen = seenInRun(driven, before, unsaved)
  const facts = factsFor(run, seen)
  const checked = await run.check(whole, facts)
  const findings = judgeHistory(run, whole, seen, () => checked)
  const history = shownHistory(whole, findings.results)
  const waits = driven.plans?.log.waits ?? []
  return { history, facts, findings: { ...findings, ...(steps && { steps }), ...(waits.length > 0 && { waits }) } }
}

export type CheckedHistory = { readonly history: History; readonly facts: RunFacts; readonly findings: Findings }

function seenInRun(driven: DrivenRun, history: History, unsaved: readonly string[]): SeenLive {
  const { run, zeroNs, isLeaderInferred, limitsReached = [], readBack, observations, failures } = driven
  const { scenario, startedAt, beganNs } = run
  driven.servers.noteUnsavedLogs(unsaved[0])
  const seen = seenByActors(run, driven, history, {
    ...(limitsReached.length > 0 && { limitsReached }),
    versions: { ...run.versions, ...driven.versions },
    startedAt: startedAt.toISOString(),
    leftOut: [...run.leftOut, ...driven.leftOut, ...unsaved, ...missedRate(scenario, history)],
    replay: run.replay,
    ...(isLeaderInferred && { isLeaderInferred }),
    ...(zeroNs !== undefined && { zeroAt: new Date(startedAt.getTime() + (zeroNs - beganNs) / 1e6).toISOString() }),
  })
  const inside = insideFacts(run.store.directory, scenario, run.raftLog, history, seen.circumstances.ownFamilies)
  // Servers may exit when ordeal's own file system dies, which is not their failure.
  const servers = driven.lostDisk === undefined ? seen.servers : undefined
  return { ...seen, ...inside, servers, readBack, observations, failures, results: driven.lostDisk }
}

/** Saves the injected faults as a replayable plan. If the run followed fault plans, it returns the log of their steps. */
function storePlan({ run, plans, overtime, early }: DrivenRun, history: History): RunRecord['steps'] {
  const { scenario, runtime, store, familyFiles = [] } = run
  const byId = new Map((overtime?.schedule ?? run.faultSchedule).map((planned) => [planned.id, planned]))
  const scheduled = (fault: number) => (plans?.scheduled ?? byId).get(fault)
  const steps =
    plans &&
    [...plans.log.steps, ...rememberedSteps(faultSummaries(history), scheduled)].sort((a, b) => a.beganNs - b.beganNs)
  const exactly = {
    provoking: plans?.sweep?.provoking,
    violatingTrialNs: plans?.sweep?.violatingTrialNs,
    ...(steps && { steps }),
    ...(runtime.kind === 'sim' ? { scheduled } : { isReal: true }),
    timeNs: plans?.endNs,
    overtimeEndNs: overtime?.endNs,
    stopped: early.sighting ?? early.cut,
  }
  const ending = early.cut !== undefined ? 'early' : overtime?.hasUsedSpare ? 'overtime' : undefined
  const ofSweep = { repeatsTrial: exactly.violatingTrialNs !== undefined, lowered: run.lowered }
  const comment = planComment(scenario, runtime.kind === 'sim', ending, ofSweep)
  const drawn = drawnFaults(run)
  const size = run.plans?.plans.some(({ nodes }) => nodes !== undefined) && { nodes: scenario.nodes }
  const written = { ...writtenPlan(history, scenario, exactly), ...size, ...(drawn.length > 0 && { drawn }) }
  store.writeText(PLAN_FILE, planText(written, { comment, families: familyFiles }))
  return steps
}

export type DrivenRun = Actors & {
  readonly run: BegunRun
  /** The reading of the monotonic clock at time 0 of the history. It is absent in the simulator. */
  readonly zeroNs?: number
  readonly isLeaderInferred?: true | undefined
  readonly readBack?: AsyncCluster['readBack']
  readonly versions: { readonly [name: string]: string }
  readonly limitsReached?: readonly string[]
  readonly observations: readonly Observed[]
  /** A line for each log or piece of evidence that the run could not keep, with the reason. */
  readonly leftOut: readonly string[]
  /** The failures of a simulated system's own code, such as exceptions. */
  readonly failures?: readonly SystemFailure[]
  /** The result that makes the run unknown, if it ended early because a node's file system died. */
  readonly lostDisk?: readonly CheckResult[]
}

function withLeaders<Run extends ActorParts & OwnCheckers>(
  run: Run,
  cluster: Pick<AsyncCluster, 'nodes' | 'isLeaderInferred' | 'terms'> & {
    readonly ports: Pick<AsyncCluster['ports'], 'names'>
  },
): Run & Pick<ClosingParts, 'leaders'> {
  if (run.hasOwnCheckers) return run
  const { nodes, isLeaderInferred, terms, ports } = cluster
  const { hasLeader } = run.runtime
  return { ...run, leaders: { nodes, hasLeader, canCutLinks: ports.names.includes('links'), isLeaderInferred, terms } }
}

export async function runInSimulator(run: BegunRun, cluster: SimCluster): Promise<DrivenRun> {
  const actors = createActors(withLeaders(run, cluster), cluster.nodes, run.faultSchedule, (op) => run.store.append(op))
  const driving = driveSim({ ...actors, cluster, deadlineMs: run.scenario.deadlineMs })
  for (;;) {
    const step = driving.next()
    run.store.flush()
    run.onStatus?.(actors.progress.status)
    if (step.done === true) {
      const failures = cluster.failures?.() ?? []
      storeFailures(run.store, failures)
      // A cluster that never became ready has no ops, and its plans never began.
      const plans = actors.conductor.finished ? actors.plans : undefined
      return { ...actors, run, plans, versions: cluster.versions, observations: [], leftOut: [], failures }
    }
    await new Promise((resolve) => setImmediate(resolve))
    run.signal?.throwIfAborted()
  }
}

/**
 * Repeats a simulated run on a new cluster, and writes nothing. It yields from time to time, so that the caller can
 * stop.
 */
export function repeatInSimulator(run: ActorParts, cluster: SimCluster, append: (op: Op) => void): Iterable<void> {
  const actors = createActors(withLeaders(run, cluster), cluster.nodes, scheduleOf(run), append)
  return driveSim({ ...actors, cluster, deadlineMs: run.scenario.deadlineMs })
}

/** Runs the clients and the nemesis on a real cluster, and then collects the evidence from its nodes. */
export async function runOnServers(
  begun: BegunRun,
  cluster: AsyncCluster,
  ofClients?: ObserverOfClients,
): Promise<DrivenRun> {
  const run = cluster.isLeaderInferred && !begun.runtime.hasLeader ? aimAtFoundLeader(begun) : begun
  const { store, monotonicNs, onStatus } = run
  const terms = termWatchOf(cluster, run.system, run.scenario, monotonicNs)
  const { observers, driven } = observeCluster(terms?.cluster ?? cluster, run, run.observer ?? ofClients, terms)
  for (const observer of observers) await observer.begin?.()
  const startNs = monotonicNs()
  const parts = { ...withLeaders(run, driven), keptClients: ofClients }
  const actors = createActors(parts, cluster.nodes, run.faultSchedule, (op) => {
    store.append(op)
    if (run.workload.retirement) cluster.followQueue?.(successorAt('k0', op.time, run.workload.retirement))
    for (const observer of observers) observer.onOp?.(op)
    const { phase, leader, isRepeated } = isPhaseOp(op) ? op.value : {}
    if ((phase === 'main' || phase === 'recovery' || phase === 'final') && !leader && !isRepeated) run.onStage?.(phase)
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
  let ending: Pick<DrivenRun, 'plans' | 'observations' | 'limitsReached' | 'lostDisk'>
  try {
    await driveAsync({
      ...actors,
      cluster: driven,
      keepsClients: run.scenario.keepsClients,
      get deadlineMs() {
        return Math.max(run.scenario.deadlineMs, run.leastDeadlineMs?.() ?? 0)
      },
      nowNs: () => monotonicNs() - startNs,
      signal: AbortSignal.any([failing.signal, run.signal, cluster.lost].filter((signal) => signal !== undefined)),
    })
    const limitsReached = cluster.limitsReached?.() ?? []
    ending = { plans: actors.plans, observations: await observationsOf(observers, actors), limitsReached }
  } catch (error) {
    const withExits = (cause: unknown) => rejectWithExits(cause, actors.servers, cluster, store.path('nodes'))
    ending = { plans: undefined, observations: [], lostDisk: [await lostDiskResult(cluster, error).catch(withExits)] }
  } finally {
    clearInterval(flushing)
    actors.conditions.noteAwake(monotonicNs() - startNs)
    for (const observer of observers) observer.stop?.()
  }
  run.onStage?.('evidence')
  const leftOut = await collectEvidence(cluster, store, run.machineNs(startNs))
  const { versions, isLeaderInferred, readBack } = cluster
  return { ...actors, ...ending, run, zeroNs: startNs, versions, isLeaderInferred, readBack, leftOut }
}

async function observationsOf(observers: readonly RunObserver[], { plans }: Actors): Promise<readonly Observed[]> {
  const observations: Observed[] = []
  for (const observer of observers) {
    const observation = await observer.finish({ hasCrashPoints: plans?.search !== undefined })
    if (observation !== undefined) observations.push(observation)
  }
  return observations
}

/**
 * Ends a run or an attempt: it saves the nodes' logs, removes the cluster if one was started, and closes the history file.
 * A failure to save those logs yields a line for the record, and no error.
 */
export async function tearDown(
  { store, onStage }: Pick<RunParts, 'store' | 'onStage'>,
  cluster: AsyncCluster | undefined,
): Promise<readonly string[]> {
  const unsaved: string[] = []
  try {
    await cluster?.saveLogs(store.path('nodes'))
  } catch (error) {
    unsaved.push(`logs of nodes: ${messageOf(error)}`)
  }
  try {
    if (cluster === undefined) return []
    onStage?.('removal')
    await cluster.stop()
    onStage?.('checks')
    return unsaved
  } finally {
    store.close()
  }
}

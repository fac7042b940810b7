/**
 * The line as code. In order:
 *   1. write what is planned: the scenario (by the store) and the schedule of faults
 *   2. start the cluster
 *   3. let clients and nemesis work, recording every op (conductor and a driver)
 *   4. with every client closed, collect what is known from inside; keep the nodes' logs, remove the cluster
 *   5. read the history back from its file: what is judged is what was written
 *   6. check it, and make the record
 * Knows no system, engine or report by name: the command line puts the parts together.
 */

import { planFaults } from '../../nemesis/plan-faults.ts'
import { Conductor } from '../conductor/conductor.ts'
import { Nemesis } from '../conductor/nemesis-script.ts'
import type { RunFacts, Watch } from '../contracts/checker.ts'
import type { AsyncCluster, SimCluster } from '../contracts/cluster.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { Workload } from '../contracts/workload.ts'
import { type History, NEMESIS } from '../core/history/history.ts'
import { isPhaseOp, type Op } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { LEADERS_KEPT, type RunRecord, type Schedule, type Sighting } from '../core/results/record.ts'
import { failureRows, type SystemFailure } from '../core/results/system-failure.ts'
import { nodesWithClients } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import type { CheckResult } from '../core/verdict.ts'
import { driveAsync } from './drive-async.ts'
import { driveSim } from './drive-sim.ts'
import { leaderFactsOf } from './election-of.ts'
import { collectEvidence, type EvidenceReader } from './evidence.ts'
import { insideFacts } from './inside.ts'
import { judge } from './judge.ts'
import type { LeaderLog } from './leader-log.ts'
import { runProgram } from './phases.ts'
import { Progress, type RunStatus } from './progress.ts'
import { resolveTargets } from './resolve-targets.ts'
import { runFacts } from './run-facts.ts'
import { type RunStore, SCHEDULE_FILE } from './store.ts'
import { storeFailures } from './store-failures.ts'
import { readHistoryFile } from './store-reader.ts'

/** How often recorded ops are handed to the kernel at the latest, in simulated or real time. */
const FLUSH_INTERVAL_MS = 100

/** Where the nodes live. `start` gives a cluster that answers, with the ports that faults will need. */
export type RunRuntime =
  | { readonly kind: 'sim'; readonly hasLeader: boolean; create(): SimCluster }
  | {
      readonly kind: 'containers'
      readonly hasLeader: boolean
      start(ports: FaultFamily['needs']): Promise<AsyncCluster>
    }

export type RunParts = {
  readonly scenario: Scenario
  readonly workload: Workload
  /** The families of the scenario's nemeses that this runtime can do. */
  readonly families: readonly FaultFamily[]
  readonly runtime: RunRuntime
  readonly store: RunStore
  readonly check: (history: History, facts: RunFacts) => readonly CheckResult[] | Promise<readonly CheckResult[]>
  /** Ends the main phase at the first violation it sees; absent: it goes to its end. */
  readonly watch?: Watch
  /** Reads the Raft logs of the nodes; absent for systems that keep none. */
  readonly raftLog?: EvidenceReader
  /** Read from the wall clock just before the run. */
  readonly startedAt: Date
  readonly versions: { readonly [name: string]: string }
  readonly leftOut: readonly string[]
  readonly replay: string
  /** A monotonic clock in ns; its origin does not matter. */
  readonly monotonicNs: () => number
  /** A time of that clock by the machine's own monotonic clock, which other processes share. */
  readonly machineNs: (timeNs: number) => number
  readonly onStatus?: (status: RunStatus) => void
  readonly signal?: AbortSignal
}

const PARTS: { readonly [name in keyof RunParts]-?: 1 } = {
  scenario: 1,
  workload: 1,
  families: 1,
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
  signal: 1,
}

export type RunResult = { readonly record: RunRecord; readonly history: History }

/**
 * Runs a scenario to its verdict. Rejects with EnvironmentError where the cluster, an engine call or the disk fails, with
 * PluginError where a client or generator broke its contract, and with the signal's reason; what was recorded until then
 * stays in the store. The cluster is always removed.
 */
export async function runScenario(parts: RunParts): Promise<RunResult> {
  refuseUnknown('runScenario()', parts, PARTS)
  const { scenario, workload, store } = parts
  const beganNs = parts.monotonicNs()
  const schedule = scheduleOf(parts)
  store.writeJson(SCHEDULE_FILE, schedule as unknown as Json)
  let played: Played
  try {
    played = await (parts.runtime.kind === 'sim'
      ? runInSimulator(parts, parts.runtime.create(), schedule)
      : runInContainers(parts, await parts.runtime.start(portsNeeded(parts)), schedule))
  } finally {
    store.close()
  }
  played.conductor.assertNoBreach()
  parts.onStatus?.({ ...played.progress.status, phase: 'checking' })
  const { history } = readHistoryFile(store.path('history.jsonl'))
  const checked = await parts.check(history, {
    ...runFacts(scenario, workload),
    ...insideFacts(store.directory, scenario, parts.raftLog),
  })
  const { notRecovered, liveness } = played.nemesis
  const { failures = [] } = played
  storeFailures(store, failures)
  const record = judge(scenario, history, [...failureRows(failures), ...checked], {
    versions: { ...parts.versions, ...played.versions },
    startedAt: parts.startedAt.toISOString(),
    leftOut: [...parts.leftOut, ...played.leftOut, ...missedRate(scenario, history)],
    replay: parts.replay,
    ...(parts.runtime.hasLeader
      ? { leaderChanges: played.leaders.changes, leaders: played.leaders.leaders.slice(0, LEADERS_KEPT) }
      : {}),
    ...(played.zeroNs === undefined ? {} : { zeroAt: wallClock(parts.startedAt, played.zeroNs - beganNs) }),
    ...(liveness === undefined ? {} : { liveness }),
    ...(notRecovered === undefined ? {} : { notRecovered }),
    ...(played.limitsReached === undefined ? {} : { limitsReached: played.limitsReached }),
    ...(played.early.sighting === undefined ? {} : { stopped: played.early.sighting }),
  })
  return { record, history }
}

function wallClock(at: Date, laterNs: number): string {
  return new Date(at.getTime() + laterNs / 1e6).toISOString()
}

function portsNeeded({ families }: RunParts): FaultFamily['needs'] {
  return [...new Set(families.flatMap(({ needs }) => needs))]
}

type PlanParts = Omit<ActorParts, 'store'> & { readonly runtime: Pick<RunRuntime, 'hasLeader'> }

function scheduleOf({ scenario, workload, families, runtime }: PlanParts): Schedule {
  const requests = scenario.nemeses.flatMap(({ family: type, target, role }) => {
    const family = families.find((candidate) => candidate.type === type)
    return family === undefined ? [] : [{ family, target, role }]
  })
  const { hasLeader, faultMs } = leaderFactsOf(scenario, workload, runtime.hasLeader)
  return planFaults(scenario, requests, hasLeader, faultMs)
}

type Played = {
  readonly conductor: Conductor
  readonly nemesis: Nemesis
  readonly progress: Progress
  readonly early: EarlyEnd
  readonly leaders: LeaderLog
  /** Time 0 of the history by the monotonic clock; absent in the simulator. */
  readonly zeroNs?: number
  readonly versions: { readonly [name: string]: string }
  readonly limitsReached?: readonly string[]
  /** What the run could not keep, and why. */
  readonly leftOut: readonly string[]
  /** Of a simulated system. */
  readonly failures?: readonly SystemFailure[]
}

type ActorParts = Pick<RunParts, 'scenario' | 'workload' | 'families' | 'watch'> & {
  readonly store: Pick<RunStore, 'append'>
}

function createActors(
  { scenario, workload, families, store, watch }: ActorParts,
  nodes: readonly string[],
  schedule: Schedule,
) {
  const resolve = resolveTargets(scenario, nodes, families)
  const nemesis = new Nemesis(schedule, families, nodes, resolve)
  const progress = new Progress(scenario.timeMs * 1e6, nemesis)
  const conductor = new Conductor(runProgram(scenario, workload, schedule, nodesWithClients(nodes, scenario.roles)))
  const early = new EarlyEnd(watch, () => conductor.endPhase())
  const record = (ops: readonly Op[]) => {
    for (const op of ops) {
      store.append(op)
      progress.note(op)
      early.note(op)
    }
  }
  return { conductor, nemesis, progress, early, record }
}

async function runInSimulator(parts: RunParts, cluster: SimCluster, schedule: Schedule): Promise<Played> {
  const { record, ...roles } = createActors(parts, cluster.nodes, schedule)
  const { conductor, nemesis, progress } = roles
  const playing = driveSim({ conductor, cluster, nemesis, deadlineMs: parts.scenario.deadlineMs, record })
  for (;;) {
    const step = playing.next()
    parts.store.flush()
    parts.onStatus?.(progress.status)
    if (step.done === true) {
      const failures = cluster.failures?.() ?? []
      return { ...roles, leaders: step.value, versions: cluster.versions, leftOut: [], failures }
    }
    await new Promise((resolve) => setImmediate(resolve))
    parts.signal?.throwIfAborted()
  }
}

/** Plays a simulated run again on a new cluster, and writes nothing. Yields now and then, so that the caller can stop. */
export function repeatInSimulator(parts: PlanParts, cluster: SimCluster, append: (op: Op) => void): Iterable<void> {
  const { conductor, nemesis, record } = createActors({ ...parts, store: { append } }, cluster.nodes, scheduleOf(parts))
  return driveSim({ conductor, cluster, nemesis, deadlineMs: parts.scenario.deadlineMs, record })
}

/** Whatever happens, the cluster is removed; logs that cannot be kept cost no verdict. */
async function runInContainers(parts: RunParts, cluster: AsyncCluster, schedule: Schedule): Promise<Played> {
  const startNs = parts.monotonicNs()
  const leftOut: string[] = []
  try {
    const played = await driveContainers(parts, cluster, schedule, startNs)
    leftOut.push(...(await collectEvidence(cluster, parts.store, true, parts.machineNs(startNs))))
    return { ...played, zeroNs: startNs, leftOut }
  } finally {
    try {
      await cluster.saveLogs(parts.store.path('nodes'))
    } catch (error) {
      leftOut.push(`logs of nodes: ${error instanceof Error ? error.message : String(error)}`)
    }
    await cluster.stop()
  }
}

async function driveContainers(
  parts: RunParts,
  cluster: AsyncCluster,
  schedule: Schedule,
  startNs: number,
): Promise<Omit<Played, 'leftOut'>> {
  const { store, monotonicNs, onStatus } = parts
  const { record, ...roles } = createActors(parts, cluster.nodes, schedule)
  const { conductor, nemesis, progress } = roles
  const failing = new AbortController()
  const flushing = setInterval(() => {
    try {
      store.flush()
      onStatus?.(progress.status) // after the flush: what a person is told of is in the file
    } catch (error) {
      failing.abort(error)
    }
  }, FLUSH_INTERVAL_MS)
  try {
    const leaders = await driveAsync({
      conductor,
      cluster,
      nemesis,
      deadlineMs: parts.scenario.deadlineMs,
      record,
      nowNs: () => monotonicNs() - startNs,
      signal: AbortSignal.any([failing.signal, parts.signal, cluster.lost].filter((signal) => signal !== undefined)),
    })
    const limitsReached = cluster.limitsReached?.() ?? []
    return { ...roles, leaders, versions: cluster.versions, ...(limitsReached.length > 0 && { limitsReached }) }
  } finally {
    clearInterval(flushing)
  }
}

/**
 * Ends the main phase at the first violation that a watch sees. What comes then is as ever: all is healed, the final reads
 * are made, and the checkers judge; only they give the verdict.
 */
class EarlyEnd {
  readonly #watch: Watch | undefined
  readonly #endPhase: () => void
  #isMain = false
  /** What ended the main phase; undefined while nothing did. */
  sighting: Sighting | undefined

  /** Without a watch it does nothing. */
  constructor(watch: Watch | undefined, endPhase: () => void) {
    this.#watch = watch
    this.#endPhase = endPhase
  }

  /** To be told of every op, in their order. */
  note(op: Op): void {
    if (this.#watch === undefined) return
    if (isPhaseOp(op)) this.#isMain = op.value.phase === 'main'
    else if (this.#isMain && this.sighting === undefined) {
      this.sighting = this.#watch.note(op)
      if (this.sighting !== undefined) this.#endPhase()
    }
  }
}

/** Nodes that are down cost some of the rate in any run with faults. */
const ENOUGH = 0.8
/** Of fewer operations the rate is a matter of chance. */
const OPERATIONS_MIN = 100

/**
 * Whether the clients began as many operations a second as were asked for. Each client waits for its answer, so a slow
 * system, or few clients, make fewer.
 * What is to be said of it; nothing where the rate was reached.
 */
function missedRate({ rate, concurrency }: Scenario, history: History): readonly string[] {
  const { process, type, time } = history.columns
  let begun = 0
  let index = 0
  for (; index < history.length; index++) {
    if (process[index] !== NEMESIS) begun += type[index] === 0 ? 1 : 0
    else if (isEndOfMain(history, index)) break
  }
  const seconds = (time[Math.min(index, history.length - 1)] ?? 0) / 1e9
  const wanted = rate * seconds
  if (wanted < OPERATIONS_MIN || begun >= ENOUGH * wanted) return []
  const reached = Number((begun / seconds).toPrecision(3))
  return [`${reached} operations per second instead of ${rate}: ${concurrency} clients waited for answers`]
}

function isEndOfMain(history: History, index: number): boolean {
  const op = history.op(index)
  return isPhaseOp(op) && op.value.phase !== 'main'
}

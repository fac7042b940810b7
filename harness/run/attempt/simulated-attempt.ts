/**
 * Runs one attempt of a directed scenario on a simulated cluster, in memory. The result can be judged at once
 * (judge-attempt.ts), or stored as the same files that an attempt in containers leaves. The spec and its seed determine
 * every byte except `startedAt`.
 */

import { contradictionsInLogs } from '../../../checkers/raft/raft-log.ts'
import type { SimCluster } from '../../contracts/cluster.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { History } from '../../core/history/history.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import type { RaftEvidence } from '../../core/raft/evidence.ts'
import { Random } from '../../core/random.ts'
import { hasServerFinding } from '../../core/results/script-record.ts'
import { storeEvidence } from '../store/evidence.ts'
import type { RunStore } from '../store/store.ts'
import { type Attempted, hasReleasedSeeds } from './attempt-clients.ts'
import { writeAttempt, writeSpec } from './attempt-files.ts'
import { type AttemptParts, runAttemptOnRuntime, usersScriptFacts, watchServers } from './attempt-on-runtime.ts'
import { type FinishedAttempt, type Judgement, judgeAttempt } from './judge-attempt.ts'
import { SimRuntime } from './sim-runtime.ts'

export type SimulatedAttemptParts = Attempted & {
  /** A cluster that has started and answers requests. */
  readonly cluster: SimCluster
  readonly logged: ScriptEvidence['logged']
  readonly startedAt: Date
  readonly versions: { readonly [name: string]: string }
  readonly replay: string
}

export type SimulatedAttempt = FinishedAttempt & {
  /** The history with the closing reads, if the attempt's own history leaves them out. */
  readonly longerHistory?: History
  /** This is true if writes probed for a stall in an attempt that release 0.5.0 ran without them. */
  readonly hasNewProbes: boolean
}

/**
 * This empty evidence stands in when the cluster's logs cannot be read. Every fact that depends on them is then
 * unknown.
 */
const NOTHING: RaftEvidence = { members: [], atRest: false }

/**
 * Runs a directed scenario once on the simulated cluster, and returns its history and logs for judging. Throws
 * PluginError if the script or the system breaks its contract, and InternalError SIM_STUCK if the simulation stalls.
 */
export function runSimulatedAttempt(parts: SimulatedAttemptParts): SimulatedAttempt {
  const { scenario, system, spec, cluster, logged } = parts
  const seed = Random.stream(spec.seed ?? 0, `script ${spec.attempt}`).integer(0, 2 ** 31 - 1)
  const [builder, shorter] = [new HistoryBuilder(), new HistoryBuilder()]
  let isClosing = false
  const areLogsContradictory = () => contradictionsInLogs(cluster.raftEvidence?.(false) ?? NOTHING).length > 0
  const beganUnready = !cluster.ready()
  const runtime = new SimRuntime(cluster)
  const servers = watchServers({ ...parts, runtime })
  servers.noteEarlier(cluster.exitsAtStart)
  const attempt: AttemptParts = {
    ...parts,
    seed,
    runtime,
    record(op) {
      builder.add(op)
      if (!isClosing) shorter.add(op)
    },
    onClosing() {
      runtime.close()
      isClosing = true
    },
    areLogsContradictory,
    isConvicted: () => (cluster.failures?.() ?? []).length > 0 || areLogsContradictory(),
    beganUnready,
  }
  const trace = runtime.run(runAttemptOnRuntime(attempt, servers))
  const { notes, reasons, isScriptDone, warnings, conductor, closing, stall, ...script } = trace
  runtime.close()
  conductor.assertNoBreach()
  const raft = cluster.raftEvidence?.(true) ?? NOTHING
  const failures = cluster.failures?.() ?? []
  const whole: SimulatedAttempt = {
    scenario,
    system,
    spec,
    details: {
      startedAt: parts.startedAt.toISOString(),
      versions: { ...parts.versions, ...cluster.versions },
      replay: parts.replay,
      timings: { startMs: 0, scriptMs: cluster.nowNs() / 1e6, evidenceMs: 0 },
      leftOut: [],
      ...(reasons.length === 0
        ? {}
        : { stopped: reasons.join('; '), ...(isScriptDone && { stoppedAfterScript: true }) }),
      ...(failures.length === 0 ? {} : { failures }),
      ...(warnings.length === 0 ? {} : { warnings }),
      ...(closing && { closing }),
      ...(stall && { stall }),
      servers: servers.findings(),
      ...script.retrying,
      ...usersScriptFacts(conductor),
      story: notes,
    },
    evidence: { history: builder.finish(), raft, logged },
    hasNewProbes: script.hasProbed && !beganUnready,
  }
  return closing && hasReleasedSeeds({ ...parts, beganUnready }) ? shortened(whole, shorter.finish()) : whole
}

/** A seed keeps the history that it had in earlier releases. So the closing reads are stored only if they change the result. */
function shortened(whole: SimulatedAttempt, history: History): SimulatedAttempt {
  const { reads, readsAfterRestart, readsAtLeaders, ...closing } = whole.details.closing ?? {}
  const details = { ...whole.details, closing }
  const short = { ...whole, details, evidence: { ...whole.evidence, history }, longerHistory: whole.evidence.history }
  if (details.stall !== undefined) return whole
  const judged = judgeAttempt(whole)
  if (judged.verdict !== 'invalid') return short
  if (!hasResult(short, judged)) return whole
  return { ...short, details: { ...details, closing: { ...closing, ...(judged.damage && { damage: judged.damage }) } } }
}

export function hasResult(attempt: FinishedAttempt, result: Judgement): boolean {
  const gistOf = (judged: Judgement) => String([judged.verdict, judged.violations, hasServerFinding(judged)])
  return gistOf(judgeAttempt(attempt)) === gistOf(result)
}

/** Writes an attempt to its files: script.json, history.jsonl, play.json and evidence/. */
export function storeAttempt({ spec, details, evidence }: FinishedAttempt, store: RunStore): void {
  const { story: notes, ...facts } = details
  writeSpec(store, spec)
  for (const op of evidence.history.ops()) store.append(op)
  store.flush()
  storeEvidence(evidence.raft, store)
  writeAttempt(store, facts, notes)
}

/**
 * Runs one attempt of a directed scenario on a simulated cluster, in memory. The result can be judged at once
 * (judge-attempt.ts), or stored as the same files that an attempt in containers leaves. The spec and its seed determine
 * every byte except `startedAt`.
 */

import { contradictionsInLogs } from '../../../checkers/raft/raft-log.ts'
import type { SimCluster } from '../../contracts/cluster.ts'
import type { ScriptEvidence } from '../../contracts/script.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import type { RaftEvidence } from '../../core/raft/evidence.ts'
import { Random } from '../../core/random.ts'
import { storeEvidence } from '../store/evidence.ts'
import type { RunStore } from '../store/store.ts'
import type { Attempted } from './attempt-clients.ts'
import { writeAttempt, writeSpec } from './attempt-files.ts'
import { type AttemptParts, runAttemptOnRuntime, usersScriptFacts, watchServers } from './attempt-on-runtime.ts'
import type { FinishedAttempt } from './judge-attempt.ts'
import { SimRuntime } from './sim-runtime.ts'

export type SimulatedAttemptParts = Attempted & {
  /** A cluster that has started and answers requests. */
  readonly cluster: SimCluster
  readonly logged: ScriptEvidence['logged']
  readonly startedAt: Date
  readonly versions: { readonly [name: string]: string }
  readonly replay: string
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
export function runSimulatedAttempt(parts: SimulatedAttemptParts): FinishedAttempt {
  const { scenario, system, spec, cluster, logged } = parts
  const seed = Random.stream(spec.seed ?? 0, `script ${spec.attempt}`).integer(0, 2 ** 31 - 1)
  const builder = new HistoryBuilder()
  const areLogsContradictory = () => contradictionsInLogs(cluster.raftEvidence?.(false) ?? NOTHING).length > 0
  const runtime = new SimRuntime(cluster)
  const servers = watchServers({ ...parts, runtime })
  const attempt: AttemptParts = {
    ...parts,
    seed,
    runtime,
    record: (op) => builder.add(op),
    areLogsContradictory,
    isConvicted: () => (cluster.failures?.() ?? []).length > 0 || areLogsContradictory(),
  }
  const trace = runtime.run(runAttemptOnRuntime(attempt, servers))
  const { notes, reasons, isScriptDone, warnings, conductor, closing, stall, ...script } = trace
  runtime.close()
  conductor.assertNoBreach()
  const raft = cluster.raftEvidence?.(true) ?? NOTHING
  const failures = cluster.failures?.() ?? []
  return {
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
  }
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

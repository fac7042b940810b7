/**
 * One play of a directed scenario on a simulated cluster, from its first moment to the evidence, in memory. What it left can
 * be judged at once (judge-play.ts) and kept as the files that a play on containers leaves.
 * Deterministic: the plan, with the cluster made from its seed, fixes every byte but `startedAt`.
 */

import type { SimCluster } from '../../contracts/cluster.ts'
import type { DirectedScenario, ScriptEvidence } from '../../contracts/script.ts'
import { HistoryBuilder } from '../../core/history/history-builder.ts'
import type { RaftEvidence } from '../../core/raft/evidence.ts'
import type { ScriptPlan } from '../../core/results/script-record.ts'
import { storeEvidence } from '../evidence.ts'
import type { RunStore } from '../store.ts'
import { writeAttempt, writePlan } from './attempt-files.ts'
import { runAttemptOnRuntime } from './attempt-on-runtime.ts'
import type { FinishedAttempt } from './judge-attempt.ts'
import { SimRuntime } from './sim-runtime.ts'

export type SimulatedAttemptParts = {
  readonly scenario: DirectedScenario
  readonly plan: ScriptPlan
  /** A cluster that answers. */
  readonly cluster: SimCluster
  readonly logged: ScriptEvidence['logged']
  readonly startedAt: Date
  readonly versions: { readonly [name: string]: string }
  readonly replay: string
}

/** A cluster whose log cannot be read: every fact on it is unknown. */
const NOTHING: RaftEvidence = { members: [], atRest: false }

/** Plays it. Throws PluginError where script or system broke its contract, InternalError SIM_STUCK. */
export function runSimulatedAttempt(parts: SimulatedAttemptParts): FinishedAttempt {
  const { scenario, plan, cluster, logged } = parts
  const builder = new HistoryBuilder()
  const runtime = new SimRuntime(cluster)
  const { story, reasons, conductor } = runtime.run(
    runAttemptOnRuntime({ scenario, form: plan.form, runtime, record: (op) => builder.add(op) }),
  )
  runtime.close()
  conductor.assertNoBreach()
  const raft = cluster.raftEvidence?.(true) ?? NOTHING
  const failures = cluster.failures?.() ?? []
  return {
    scenario,
    plan,
    play: {
      startedAt: parts.startedAt.toISOString(),
      versions: { ...parts.versions, ...cluster.versions },
      replay: parts.replay,
      timings: { startMs: 0, scriptMs: cluster.nowNs() / 1e6, evidenceMs: 0 },
      leftOut: [],
      ...(reasons.length === 0 ? {} : { stopped: reasons.join('; ') }),
      ...(failures.length === 0 ? {} : { failures }),
      story,
    },
    evidence: { history: builder.finish(), raft, logged },
  }
}

/** Keeps a play as files: script.json, history.jsonl, play.json and evidence/. */
export function storeAttempt({ plan, play, evidence }: FinishedAttempt, store: RunStore): void {
  const { story, ...facts } = play
  writePlan(store, plan)
  for (const op of evidence.history.ops()) store.append(op)
  store.flush()
  storeEvidence(evidence.raft, store)
  writeAttempt(store, facts, story)
}

/**
 * One play of a directed scenario, on a cluster of its own:
 *   1. start the cluster
 *   2. play the script; if it stops short, that is noted and the play continues
 *   3. heal everything, make what is known durable, read every node
 *   4. close every client, ask the nodes for their states, kill them, copy their logs
 *   5. remove the cluster; what was recorded is in files, and is judged from there (judge-script.ts)
 */

import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { DirectedScenario } from '../../contracts/script.ts'
import type { ScriptPlan } from '../../core/results/script-record.ts'
import { collectEvidence } from '../evidence.ts'
import type { RunStore } from '../store.ts'
import { type StoredAttempt, writeAttempt } from './attempt-files.ts'
import { runAttemptOnRuntime } from './attempt-on-runtime.ts'
import { ContainerRuntime } from './container-runtime.ts'

export type ContainerAttemptParts = {
  readonly scenario: DirectedScenario
  readonly plan: ScriptPlan
  readonly store: RunStore
  readonly startedAt: Date
  start(): Promise<AsyncCluster>
  readonly versions: { readonly [name: string]: string }
  readonly replay: string
  /** The machine's monotonic clock in ns. */
  readonly monotonicNs: () => bigint
  readonly onStep?: (text: string) => void
  readonly signal: AbortSignal
}

/** Plays it. Rejects as runs do (EnvironmentError, PluginError, the signal's reason); the cluster is always removed. */
export async function runContainerAttempt(parts: ContainerAttemptParts): Promise<void> {
  const { store, monotonicNs } = parts
  const began = monotonicNs()
  let cluster: AsyncCluster | undefined
  try {
    cluster = await parts.start()
    const startMs = elapsedMs(began, monotonicNs())
    const { story, ...facts } = await playOn(cluster, parts, startMs)
    writeAttempt(store, facts, story)
  } finally {
    // For people alone, above all where the play broke off; no verdict depends on them.
    await cluster?.saveLogs(store.path('nodes')).catch(() => {})
    await cluster?.stop()
    store.close()
  }
}

async function playOn(
  cluster: AsyncCluster,
  parts: ContainerAttemptParts,
  startMs: number,
): Promise<StoredAttempt['play']> {
  const { scenario, plan, store, monotonicNs } = parts
  const signal = cluster.lost === undefined ? parts.signal : AbortSignal.any([parts.signal, cluster.lost])
  const startNs = monotonicNs()
  const nowNs = () => Number(monotonicNs() - startNs)
  const runtime = new ContainerRuntime(cluster, nowNs, signal, Number(startNs))
  const onStep = (text: string) => {
    store.flush()
    parts.onStep?.(text)
  }
  const playing = runAttemptOnRuntime({ scenario, form: plan.form, runtime, record: (op) => store.append(op), onStep })
  const { story, reasons, conductor } = await runtime.run(playing).finally(() => runtime.close())
  // A node that died so was not where the script had it.
  const stopped = [...reasons, ...(cluster.limitsReached?.() ?? [])].join('; ')
  const scriptMs = nowNs() / 1e6
  onStep('collecting evidence')
  const leftOut = await collectEvidence(cluster, store, true, Number(startNs))
  conductor.assertNoBreach()
  return {
    startedAt: parts.startedAt.toISOString(),
    versions: { ...parts.versions, ...cluster.versions },
    replay: parts.replay,
    timings: { startMs, scriptMs, evidenceMs: nowNs() / 1e6 - scriptMs },
    leftOut,
    ...(stopped === '' ? {} : { stopped }),
    story,
  }
}

function elapsedMs(from: bigint, to: bigint): number {
  return Number(to - from) / 1e6
}

/**
 * Builds the report's row on liveness, which says whether the system recovered after the last fault was healed and
 * which nodes had to be restarted. The row says nothing about safety.
 */
import type { RunRecord } from '../harness/core/results/record.ts'
import { findingsIn } from './doubt-sentences.ts'
import { seconds } from './format.ts'

export type LivenessRow = {
  /** How the system recovered. `never` makes the verdict of the run unknown. */
  readonly came: 'by itself' | 'restarted' | 'never'
  readonly description: string
}

/** Returns undefined if the system cannot report which node is stuck, or if the run had no faults and no stuck node. */
export function livenessRow({ liveness, faults, results }: RunRecord): LivenessRow | undefined {
  if (liveness === undefined) return undefined
  const { healedNs, steps, backNs } = liveness
  // Servers that answer a check of their health may still serve nobody, and then the finding says what happened.
  if (findingsIn({ results }).length > 0 && (backNs !== undefined || steps.length === 0)) return undefined
  const since = (timeNs: number) => seconds(timeNs - healedNs, 1)
  if (steps.length === 0 && backNs !== undefined)
    return faults.length === 0
      ? undefined
      : { came: 'by itself', description: `after the faults, the cluster recovered by itself in ${since(backNs)}` }
  const restarts = steps.map(({ node, timeNs, reason }) => `${node} restarted after ${since(timeNs)} (${reason})`)
  const end = backNs === undefined ? 'never available again' : `available after ${since(backNs)}`
  return { came: backNs === undefined ? 'never' : 'restarted', description: `stuck: ${[...restarts, end].join(', ')}` }
}

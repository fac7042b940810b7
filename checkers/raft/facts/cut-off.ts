/**
 * Determines whether a node dropped the packets of some other nodes throughout a period. Only partitions that a
 * measurement confirmed count.
 */
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { isFaultOp } from '../../../harness/core/history/op.ts'

type Cut = { readonly grudge: Grudge; verifiedNs?: number; healedNs: number }

/**
 * Returns true if verified partitions followed one another without a gap from `fromNs` to `untilNs`, and in each of
 * them `node` dropped the packets of all `others`. A script's partitions replace one another atomically on each node.
 */
export function wasCutOff(
  history: History,
  node: string,
  others: readonly string[],
  fromNs: number,
  untilNs: number,
): boolean {
  let reached = fromNs
  for (const { grudge, verifiedNs, healedNs } of cutsIn(history)) {
    if (healedNs <= reached) continue
    const isFirst = reached === fromNs
    if (verifiedNs === undefined || (isFirst && verifiedNs > fromNs)) return false
    if (!others.every((other) => grudge[node]?.includes(other))) return false
    reached = healedNs
    if (reached >= untilNs) return true
  }
  return false
}

/** Returns the partitions in the order in which they were applied. One that was never healed lasts forever. */
function cutsIn(history: History): readonly Cut[] {
  const cuts = new Map<number, Cut>()
  for (const op of history.ops()) {
    if (!isFaultOp(op) || op.f !== 'partition') continue
    const { fault, phase, detail } = op.value
    if (phase === 'applied') cuts.set(fault, { grudge: (detail ?? {}) as Grudge, healedNs: Number.POSITIVE_INFINITY })
    const cut = cuts.get(fault)
    if (cut === undefined) continue
    if (phase === 'verified') cut.verifiedNs = op.time
    if (phase === 'healed') cut.healedNs = op.time
  }
  return [...cuts.values()]
}

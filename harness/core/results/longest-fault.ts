/** Some damage needs a node that is away for long enough, such as a replica that misses a tombstone. */
import type { FaultSummary } from './record.ts'

/**
 * Returns how long the longest fault of these families lasted. One that was never healed has no end. Faults of one node that are less
 * than `gapMs` apart count as one, since the node may not have caught up between them.
 */
export function longestFaultMs(
  faults: readonly FaultSummary[],
  families: readonly string[],
  gapMs = -Infinity,
): number {
  const absences = new Map<string, { readonly fromNs: number; readonly toNs: number }>()
  let longestNs = 0
  for (const { type, nodes, phases } of faults) {
    const { applied, healed = Infinity } = phases
    if (applied === undefined || !families.includes(type)) continue
    longestNs = Math.max(longestNs, healed - applied)
    for (const node of nodes) {
      const last = absences.get(node)
      const isJoined = last !== undefined && applied - last.toNs < gapMs * 1e6
      const absence = {
        fromNs: isJoined ? last.fromNs : applied,
        toNs: isJoined ? Math.max(last.toNs, healed) : healed,
      }
      absences.set(node, absence)
      longestNs = Math.max(longestNs, absence.toNs - absence.fromNs)
    }
  }
  return longestNs / 1e6
}

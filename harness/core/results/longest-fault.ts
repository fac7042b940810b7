/** Some damage needs a node that is away for long enough, such as a replica that misses a tombstone. */
import type { FaultSummary } from './record.ts'

/**
 * Returns how long the longest fault of these families lasted. One that was never healed has no end. Faults that are less than
 * `gapMs` apart count as one, since a node may not have caught up between them.
 */
export function longestFaultMs(
  faults: readonly FaultSummary[],
  families: readonly string[],
  gapMs = -Infinity,
): number {
  let [longestNs, fromNs, toNs] = [0, 0, -Infinity]
  for (const { type, phases } of faults) {
    const { applied, healed = Infinity } = phases
    if (applied === undefined || !families.includes(type)) continue
    const isJoined = applied - toNs < gapMs * 1e6
    fromNs = isJoined ? fromNs : applied
    toNs = isJoined ? Math.max(toNs, healed) : healed
    longestNs = Math.max(longestNs, toNs - fromNs)
  }
  return longestNs / 1e6
}

/** Some damage needs a node that is away for long enough, such as a replica that misses a tombstone. */
import type { FaultSummary } from './record.ts'

/** Returns how long the longest fault of these families lasted. One that was never healed has no end. */
export function longestFaultMs(faults: readonly FaultSummary[], families: readonly string[]): number {
  return faults
    .filter(({ type }) => families.includes(type))
    .map(({ phases: { applied, healed = Infinity } }) => (applied === undefined ? 0 : (healed - applied) / 1e6))
    .reduce((longest, ms) => Math.max(longest, ms), 0)
}

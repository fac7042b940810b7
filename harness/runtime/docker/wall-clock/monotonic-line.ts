/**
 * Computes how a monotonic clock continues after a rate change or a jump. It must never go back, even though the change
 * is written slightly after it is computed.
 */
import { type Line, lineFrom, offsetNsOf, ratePpmOf } from './control-block.ts'

/** An upper bound on the time needed to write a change into a process. */
const MOMENT_NS = 5_000_000n

/**
 * Returns the skew that continues from the clock's current reading after a forward jump. A clock that slows down
 * continues from its reading a moment later, so that it cannot go back.
 */
export function continuedLine(line: Line, ratePpm: number, jumpUs: number, nowNs: bigint): Line {
  const fromNs = ratePpm < ratePpmOf(line) ? nowNs + MOMENT_NS : nowNs
  return lineFrom(offsetNsOf(line, fromNs) + BigInt(jumpUs) * 1_000n, ratePpm, fromNs)
}

/**
 * Computes how a monotonic clock continues after a rate change or a jump. It must never go back, even though the change
 * is written slightly after it is computed.
 */
import { type Line, lineFrom, offsetNsOf, ratePpmOf } from './control-block.ts'

/** An upper bound on the time needed to write a change into a process. */
const MOMENT_NS = 5_000_000n

/**
 * Returns the new skew of a monotonic clock that jumps forward by `jumpUs` and then drifts by `ratePpm`. A lower rate
 * is counted from 5 ms after `nowNs`, because the clock keeps its old rate until the change is written and would
 * otherwise go back.
 */
export function continuedLine(line: Line, ratePpm: number, jumpUs: number, nowNs: bigint): Line {
  const fromNs = ratePpm < ratePpmOf(line) ? nowNs + MOMENT_NS : nowNs
  return lineFrom(offsetNsOf(line, fromNs) + BigInt(jumpUs) * 1_000n, ratePpm, fromNs)
}

/** Spaces operations at even intervals. Jepsen calls this `delay`. */
import type { Generator } from '../contracts/generator.ts'
import { type Intervals, paced } from './paced.ts'

/**
 * The first operation is due at once, and each later one `intervalNs` after the previous one was due. After a stall,
 * the generator catches up by at most two intervals.
 */
export function delay(intervalNs: number, inner: Generator): Generator {
  const intervals: Intervals = { ns: intervalNs, rest: () => intervals }
  return paced({ intervals, catchUpNs: 2 * intervalNs }, inner)
}

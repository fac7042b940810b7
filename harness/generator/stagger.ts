/** Spreads operations randomly over time, at a mean rate for all workers together. Jepsen calls this `stagger`. */

import type { Generator } from '../contracts/generator.ts'
import type { Random } from '../core/random.ts'
import { type Intervals, paced } from './paced.ts'

/**
 * A generator that has fallen behind its schedule may always catch up by at least this much. Timers fire up to 2 ms
 * late, so with less, runs on containers could not sustain a high rate.
 */
const CATCH_UP_NS_MIN = 5_000_000

/**
 * Intervals are uniformly distributed from 0 to twice `meanNs` (exclusive), so two operations may come close together.
 * The first operation is due at once. After a stall, the generator catches up by at most two mean intervals or 5 ms,
 * whichever is more.
 */
export function stagger(random: Random, meanNs: number, inner: Generator): Generator {
  const wholeNs = Math.max(1, Math.round(meanNs))
  return paced(
    { intervals: uniform(random, 2 * wholeNs - 1), catchUpNs: Math.max(2 * wholeNs, CATCH_UP_NS_MIN) },
    inner,
  )
}

/** Staggers the operations of `inner` at a mean rate of `perSecond` operations per second. */
export function rate(random: Random, perSecond: number, inner: Generator): Generator {
  return stagger(random, 1e9 / perSecond, inner)
}

function uniform(random: Random, maxNs: number): Intervals {
  const drawing = random.copy()
  return { ns: drawing.integer(0, maxNs), rest: () => uniform(drawing, maxNs) }
}

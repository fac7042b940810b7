/**
 * The shared code of `stagger` and `delay`: it holds back each operation until it is due. Each due time is computed
 * from the previous due time, not from when the operation was sent, so late wake-ups do not lower the rate.
 *
 *     due    |----i1----|--i2--|------i3------|
 *     sent   |          .  |   . |            .  |
 */
import { DONE, type Generator } from '../contracts/generator.ts'
import { followedBy, pending } from './steps.ts'

/** An endless list of intervals, which are drawn lazily. */
export type Intervals = { readonly ns: number; rest(): Intervals }

export type Pace = {
  readonly intervals: Intervals
  /**
   * How far the generator may fall behind and still catch up. It skips any further backlog, to avoid a burst after a
   * stall.
   */
  readonly catchUpNs: number
  /** The time at which the next operation is due. If it is absent, the operation is due at the first call of `next`. */
  readonly dueNs?: number
}

/**
 * Holds back each operation of `inner` until it is due. `inner` is not asked before that, so its end is noticed only at
 * the next due time.
 */
export function paced(pace: Pace, inner: Generator): Generator {
  return {
    next(context) {
      const dueNs = pace.dueNs ?? context.timeNs
      if (context.timeNs < dueNs) return pending(this, dueNs)
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      if (step.type === 'pending') return followedBy(step, paced({ ...pace, dueNs }, step.next))
      const sinceNs = Math.max(dueNs, context.timeNs - pace.catchUpNs)
      const operations = step.op.values?.length ?? 1
      const later = { ...pace, dueNs: sinceNs + operations * pace.intervals.ns, intervals: pace.intervals.rest() }
      return followedBy(step, paced(later, step.next))
    },
    update: (event) => paced(pace, inner.update(event)),
  }
}

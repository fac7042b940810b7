/**
 * Ends a generator at a deadline. Jepsen's `time-limit` checks only operations, so a generator that stays pending
 * outlives it. This one also wakes a pending generator at the deadline and ends it.
 */
import { DONE, type Generator } from '../contracts/generator.ts'
import { earliest, followedBy, pending } from './steps.ts'

/**
 * Operations begin only within `durationNs` of the first call of `next`. Those in progress at the deadline may still
 * complete.
 */
export function timeLimit(durationNs: number, inner: Generator): Generator {
  return {
    next: (context) => limitedTo(context.timeNs + durationNs, inner).next(context),
    update: (event) => timeLimit(durationNs, inner.update(event)),
  }
}

/** Takes the deadline as a number, because a closure created in `next` would keep all earlier generators in memory. */
function limitedTo(deadlineNs: number, inner: Generator): Generator {
  return {
    next(context) {
      if (context.timeNs >= deadlineNs) return DONE
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      const next = limitedTo(deadlineNs, step.next)
      return step.type === 'op' ? followedBy(step, next) : pending(next, earliest(step.wakeAtNs, deadlineNs))
    },
    update: (event) => limitedTo(deadlineNs, inner.update(event)),
  }
}

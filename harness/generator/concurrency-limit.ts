/** Limits the number of operations that run at the same time. Jepsen calls this `concurrency-limit`. */
import { DONE, type Generator } from '../contracts/generator.ts'
import { pending } from './steps.ts'

/**
 * Holds back the operations of `inner` while `count` workers of the context are busy. Workers that are busy with the
 * operations of other generators count too. `count` must be at least 1.
 */
export function concurrencyLimit(count: number, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      const busy = context.workers.length - context.free.length
      if (step.type === 'op' && busy >= count) return pending(this, undefined)
      return { ...step, next: concurrencyLimit(count, step.next) }
    },
    update(event) {
      const updated = inner.update(event)
      return updated === inner ? this : concurrencyLimit(count, updated)
    },
  }
}

/** Limits the number of operations of a generator. Jepsen calls these `limit` and `once`. */
import { DONE, type Generator } from '../contracts/generator.ts'

/** The generator is done after `count` operations, or earlier if `inner` is done. */
export function limit(count: number, inner: Generator): Generator {
  return {
    next(context) {
      if (count <= 0) return DONE
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      return { ...step, next: limit(step.type === 'op' ? count - 1 : count, step.next) }
    },
    update(event) {
      const updated = inner.update(event)
      return updated === inner ? this : limit(count, updated)
    },
  }
}

/** Takes only the first operation of `inner`. */
export function once(inner: Generator): Generator {
  return limit(1, inner)
}

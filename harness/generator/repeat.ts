/** Repeats the same operation. Jepsen calls this `repeat`. */
import { DONE, type Generator } from '../contracts/generator.ts'

/**
 * Takes the next operation of `inner` again and again, without advancing `inner`. Random choices therefore come out the
 * same each time, although events still update its state. The generator is done after `count` operations (by default,
 * never), or when `inner` is done.
 */
export function repeat(inner: Generator, count = Number.POSITIVE_INFINITY): Generator {
  return {
    next(context) {
      if (count <= 0) return DONE
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      return { ...step, next: step.type === 'op' ? repeat(inner, count - 1) : repeat(step.next, count) }
    },
    update(event) {
      const updated = inner.update(event)
      return updated === inner ? this : repeat(updated, count)
    },
  }
}

/** Lets the workload continue after the recovery, where the main phase left it, so that clients can show that they work again. */
import { DONE, type Generator } from '../../contracts/generator.ts'
import { earliest, pending } from '../../generator/steps.ts'

const LOOK_AGAIN_NS = 100_000_000

/**
 * Returns two generators that share the state of `load`, since a new copy would repeat values that must be unique. Only `resumed`
 * passes events on, as the generator of a later phase gets all of them. It lasts while `continues` returns true.
 */
export function resumable(load: Generator, continues: () => boolean): { main: Generator; resumed: Generator } {
  let current = load
  const main: Generator = {
    next(context) {
      const step = current.next(context)
      if (step.type === 'done') return DONE
      current = step.next
      return { ...step, next: main }
    },
    update: () => main,
  }
  const resumed: Generator = {
    next(context) {
      if (!continues()) return DONE
      const step = main.next(context)
      if (step.type === 'op') return { ...step, next: resumed }
      return pending(
        resumed,
        earliest(step.type === 'done' ? undefined : step.wakeAtNs, context.timeNs + LOOK_AGAIN_NS),
      )
    },
    update(event) {
      current = current.update(event)
      return resumed
    },
  }
  return { main, resumed }
}

/** Lets the events of a run replace one generator with another. Jepsen calls this `on-update`. */
import type { Generator, GeneratorEvent } from '../contracts/generator.ts'

/**
 * After each event, `react` receives the updated `inner` and returns the generator to continue with, which is `inner`
 * itself if nothing should change. `react` must be pure, and must not give new work to a generator that was already
 * done.
 */
export function onUpdate(react: (inner: Generator, event: GeneratorEvent) => Generator, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context)
      return step.type === 'done' ? step : { ...step, next: onUpdate(react, step.next) }
    },
    update(event) {
      const updated = react(inner.update(event), event)
      return updated === inner ? this : onUpdate(react, updated)
    },
  }
}

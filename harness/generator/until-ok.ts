/** Runs a generator until its first successful operation. Jepsen calls this `until-ok`. */
import { DONE, type Generator, type Worker } from '../contracts/generator.ts'

/**
 * The generator is done once an operation of `inner` completes ok, even if others are still in progress, or when
 * `inner` is done. The operations of other generators do not count.
 */
export function untilOk(inner: Generator): Generator {
  return trying(new Set(), inner)
}

/** `acting` holds the workers that are currently executing an operation of `inner`. */
function trying(acting: ReadonlySet<Worker>, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context)
      if (step.type === 'done') return DONE
      const now = step.type === 'op' ? new Set(acting).add(step.op.worker) : acting
      return { ...step, next: trying(now, step.next) }
    },
    update(event) {
      const own = event.type !== 'invoke' && acting.has(event.worker)
      if (own && event.type === 'ok') return ended
      const updated = inner.update(event)
      if (!own) return updated === inner ? this : trying(acting, updated)
      return trying(new Set([...acting].filter((worker) => worker !== event.worker)), updated)
    },
  }
}

const ended: Generator = { next: () => DONE, update: () => ended }

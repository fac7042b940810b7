/**
 * Ends a generator when it has used a given number of processes. Each unknown outcome uses up a process and leaves an
 * operation that a checker must try at every later point, so this limit bounds the search. Jepsen calls this
 * `process-limit`.
 */
import { DONE, type Generator, type Worker } from '../contracts/generator.ts'
import { isClient } from './steps.ts'

/**
 * Counts one process for each client worker of the context, and one more for each `info` of these workers after the
 * first call of `next`, even if another generator started that operation. The generator is done when that number
 * exceeds `count`, or when `inner` is done.
 */
export function processLimit(count: number, inner: Generator): Generator {
  return limited(count, undefined, inner)
}

type Seen = { readonly workers: ReadonlySet<Worker>; readonly processes: number }

function limited(count: number, seen: Seen | undefined, inner: Generator): Generator {
  return {
    next(context) {
      const now = seen ?? clientsOf(context.workers)
      if (now.processes > count) return DONE
      const step = inner.next(context)
      return step.type === 'done' ? DONE : { ...step, next: limited(count, now, step.next) }
    },
    update(event) {
      const updated = inner.update(event)
      if (seen !== undefined && event.type === 'info' && seen.workers.has(event.worker))
        return limited(count, { ...seen, processes: seen.processes + 1 }, updated)
      return updated === inner ? this : limited(count, seen, updated)
    },
  }
}

function clientsOf(all: readonly Worker[]): Seen {
  const workers = new Set(all.filter(isClient))
  return { workers, processes: workers.size }
}

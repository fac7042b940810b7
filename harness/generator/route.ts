/**
 * Routes the operations of a generator to the clients, the nemesis or a subset of the workers. Jepsen calls these
 * `clients`, `nemesis` and `on-threads`.
 */
import type { Generator, Worker } from '../contracts/generator.ts'
import { followedBy, isClient, restrict } from './steps.ts'

/**
 * Runs `inner` on the client workers only. It still receives all events, because what a client reads may depend on a
 * fault.
 */
export function clients(inner: Generator): Generator {
  return onWorkers(isClient, inner)
}

/** Runs `inner` on the nemesis worker only. It still receives all events. */
export function nemesis(inner: Generator): Generator {
  return onWorkers((worker) => !isClient(worker), inner)
}

/** Runs `inner` only on the workers that `belongs` accepts. It still receives all events. */
export function onWorkers(belongs: (worker: Worker) => boolean, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(restrict(context, belongs))
      return step.type === 'done' ? step : followedBy(step, onWorkers(belongs, step.next))
    },
    update(event) {
      const updated = inner.update(event)
      return updated === inner ? this : onWorkers(belongs, updated)
    },
  }
}

/**
 * Makes a worker rest for a while after a failed operation. A dead node refuses requests at once, so its workers would
 * otherwise always be free. They would use up most of the run's rate, and healthy nodes would get few requests.
 */
import type { Generator, Worker } from '../contracts/generator.ts'
import { earliest, followedBy, pending } from './steps.ts'

/**
 * Hides a worker from `inner` for `restNs` after its operation failed. An unknown outcome has been slow already, and
 * needs no rest. Until the worker succeeds again, it sends only the first message of each window.
 */
export function restAfterFail(restNs: number, inner: Generator): Generator {
  return resting(restNs, new Map(), inner)
}

/** `until` holds each worker that has not succeeded since it failed, with the time at which it may act again. */
function resting(restNs: number, until: ReadonlyMap<Worker, number>, inner: Generator): Generator {
  return {
    next(context) {
      const { timeNs, free, workers } = context
      const rested = free.filter((worker) => (until.get(worker) ?? 0) <= timeNs)
      const step = inner.next({ timeNs, free: rested, workers })
      if (step.type === 'done') return step
      const next = resting(restNs, until, step.next)
      if (step.type === 'op' && step.op.values !== undefined && until.has(step.op.worker))
        return { type: 'op', op: { ...step.op, values: step.op.values.slice(0, 1) }, next }
      if (step.type === 'op') return followedBy(step, next)
      const wakeUps = [...until.values()].filter((atNs) => atNs > timeNs)
      return pending(next, wakeUps.reduce(earliest, step.wakeAtNs))
    },
    update(event) {
      const after = inner.update(event)
      if (event.type === 'ok' && until.has(event.worker))
        return resting(restNs, new Map([...until].filter(([worker]) => worker !== event.worker)), after)
      if (event.type !== 'fail') return resting(restNs, until, after)
      return resting(restNs, new Map(until).set(event.worker, event.timeNs + restNs), after)
    },
  }
}

/**
 * Gives each process its own copy of a generator. This is like `eachWorker`, except that a worker starts again with a
 * fresh copy when an unknown outcome ends its process. Jepsen calls this `each-process`.
 */

import { DONE, type Generator, type Worker } from '../contracts/generator.ts'
import { askCopies, type Copies, copiesFor, updateCopies } from './copies.ts'
import { isClient, pending } from './steps.ts'

/**
 * The template receives all events until the first call of `next`. Every process, including later ones, starts from
 * that state and sees a context that contains only its own worker. A worker gets a fresh copy only after an `info` for
 * an operation of its own copy, not for that of another generator. The generator is done when all copies are done and
 * none of their operations is in progress. Each call of `next` or `update` costs O(workers).
 */
export function eachProcess(template: Generator): Generator {
  return {
    next: (context) => perProcess({ template, copies: copiesFor(template, context), acting: new Set() }).next(context),
    update: (event) => eachProcess(template.update(event)),
  }
}

type Processes = {
  readonly template: Generator
  /** Each worker's own copy of the generator. A worker's entry is removed when its copy is done. */
  readonly copies: Copies
  /** The workers that are executing an operation from their own copy of the generator. */
  readonly acting: ReadonlySet<Worker>
}

function perProcess({ template, copies, acting }: Processes): Generator {
  return {
    next(context) {
      const asked = askCopies(copies, context)
      if (asked.begun !== undefined) {
        const { worker, op } = asked.begun
        const next = perProcess({ template, copies: asked.copies, acting: new Set(acting).add(worker) })
        return { type: 'op', op, next }
      }
      if (asked.copies.size === 0 && acting.size === 0) return DONE
      return pending(perProcess({ template, copies: asked.copies, acting }), asked.wakeAtNs)
    },
    update(event) {
      const updated = updateCopies(copies, event)
      if (event.type === 'invoke' || !acting.has(event.worker)) return perProcess({ template, copies: updated, acting })
      if (event.type === 'info' && isClient(event.worker)) updated.set(event.worker, template)
      const still = new Set([...acting].filter((worker) => worker !== event.worker))
      return perProcess({ template, copies: updated, acting: still })
    },
  }
}

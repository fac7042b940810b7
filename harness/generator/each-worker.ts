/**
 * Gives each worker its own copy of a generator, so that all workers do the same work independently. Jepsen calls this
 * `each-thread`.
 */

import { DONE, type Generator } from '../contracts/generator.ts'
import { askCopies, type Copies, copiesFor, updateCopies } from './copies.ts'
import { pending } from './steps.ts'

/**
 * The template receives all events until the first call of `next`. Each worker then starts from that state and sees a
 * context that contains only itself. Random streams draw the same numbers in all copies. The generator is done when all
 * copies are done. Each call of `next` or `update` costs O(workers).
 */
export function eachWorker(template: Generator): Generator {
  return {
    next(context) {
      return perWorker(copiesFor(template, context)).next(context)
    },
    update: (event) => eachWorker(template.update(event)),
  }
}

function perWorker(copies: Copies): Generator {
  return {
    next(context) {
      const asked = askCopies(copies, context)
      const next = perWorker(asked.copies)
      if (asked.begun !== undefined) return { type: 'op', op: asked.begun.op, next }
      return asked.copies.size === 0 ? DONE : pending(next, asked.wakeAtNs)
    },
    update: (event) => perWorker(updateCopies(copies, event)),
  }
}

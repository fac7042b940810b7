/** Keeps only the operations that satisfy a predicate. Jepsen calls this `filter`. */

import { DONE, type Generator, type OpRequest } from '../contracts/generator.ts'
import { PluginError } from '../core/errors.ts'

/** The limit on consecutive rejected operations. Without it, a filter that rejects everything would loop forever. */
const LEFT_OUT_MAX = 100_000

/**
 * Skips the operations that `keep` rejects. They are never invoked and cause no events. Throws PluginError
 * FILTER_KEEPS_NOTHING after 100 000 rejections in a row.
 *
 * Use it only on generators whose requests do not depend on events. Otherwise the filter could report that it is done
 * because all remaining operations were rejected, and then have an operation after a later event.
 */
export function filter(keep: (op: OpRequest) => boolean, inner: Generator): Generator {
  return {
    next(context) {
      let from = inner
      for (let leftOut = 0; leftOut < LEFT_OUT_MAX; leftOut++) {
        const step = from.next(context)
        if (step.type === 'done') return DONE
        if (step.type === 'pending' || keep(step.op)) return { ...step, next: filter(keep, step.next) }
        from = step.next
      }
      throw new PluginError('FILTER_KEEPS_NOTHING', `a filter refused ${LEFT_OUT_MAX} operations in a row`, {
        hint: 'Limit the generator inside it, or let it draw fewer that are refused.',
      })
    },
    update(event) {
      const updated = inner.update(event)
      return updated === inner ? this : filter(keep, updated)
    },
  }
}

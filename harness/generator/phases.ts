/**
 * Runs generators one after another and waits for all workers in between, so that phases never overlap. Jepsen has
 * `phases` and `synchronize` for this.
 */
import { DONE, type Generator } from '../contracts/generator.ts'
import { followedBy, pending } from './steps.ts'

/**
 * Every part receives all events from the start, so final reads know which keys the main phase touched. Each event
 * costs O(parts). Inside `clients`, a phase waits only for the client workers.
 */
export function phases(...parts: readonly Generator[]): Generator {
  return running('begun', parts)
}

/**
 * Runs the remaining `parts` in order. With 'begun', the first of them is already running. With 'ended', it starts only
 * when all workers have completed the operations of the previous part.
 */
function running(previous: 'begun' | 'ended', parts: readonly Generator[]): Generator {
  return {
    next(context) {
      const idle = context.free.length === context.workers.length
      for (const [i, part] of parts.entries()) {
        const begun = i === 0 && previous === 'begun'
        if (!begun && !idle) return pending(running('ended', parts.slice(i)), undefined)
        const step = part.next(context)
        if (step.type !== 'done') return followedBy(step, running('begun', [step.next, ...parts.slice(i + 1)]))
      }
      return DONE
    },
    update: (event) =>
      running(
        previous,
        parts.map((part) => part.update(event)),
      ),
  }
}

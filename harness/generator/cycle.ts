/** Restarts a generator whenever it ends. Jepsen calls this `cycle`. */
import { DONE, type Generator } from '../contracts/generator.ts'
import { sequence } from './sequence.ts'

/**
 * Starts each round from the original `template`, so its random streams draw the same numbers again and the events of
 * earlier rounds are forgotten. The generator is done after `rounds` rounds (by default, never), or when a new round is
 * done at once.
 */
export function cycle(template: Generator, rounds = Number.POSITIVE_INFINITY): Generator {
  return rounds <= 0 ? sequence() : turning(template, rounds - 1, template)
}

/** `left` is the number of rounds that follow the current one. */
function turning(template: Generator, left: number, round: Generator): Generator {
  return {
    next(context) {
      const step = round.next(context)
      if (step.type !== 'done') return { ...step, next: turning(template, left, step.next) }
      const again = left > 0 ? template.next(context) : DONE
      return again.type === 'done' ? DONE : { ...again, next: turning(template, left - 1, again.next) }
    },
    update(event) {
      const updated = round.update(event)
      return updated === round ? this : turning(template, left, updated)
    },
  }
}

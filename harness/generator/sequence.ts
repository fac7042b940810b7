/**
 * Runs generators one after another. A part begins as soon as the previous part is done, while the last operations of
 * that part may still be in progress. Use `phases` to wait for them.
 */
import { DONE, type Generator } from '../contracts/generator.ts'
import { followedBy } from './steps.ts'

/**
 * Every part receives all events from the start, so later parts know what earlier ones did. Each event costs O(parts).
 */
export function sequence(...parts: readonly Generator[]): Generator {
  return {
    next(context) {
      for (const [i, part] of parts.entries()) {
        const step = part.next(context)
        if (step.type !== 'done') return followedBy(step, sequence(step.next, ...parts.slice(i + 1)))
      }
      return DONE
    },
    update(event) {
      const updated = parts.map((part) => part.update(event))
      return updated.every((part, i) => part === parts[i]) ? this : sequence(...updated)
    },
  }
}

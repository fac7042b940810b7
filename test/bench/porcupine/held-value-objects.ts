/**
 * Provides a stack and a priority queue for decider-histories.ts. Their removals never crash, because the deciders
 * decline a history in which a removal with unknown result could have taken any value.
 */
import { MinHeap } from '../../../checkers/porcupine-ts/src/deciders/min-heap.ts'

/** Priorities are drawn from this many classes. A serial number then makes each value's priority unique. */
const PRIORITIES = 1000
/** A history can contain at most this many values. */
const VALUES_MAX = 1 << 23

export const HELD_VALUE_OBJECTS = {
  stack(random) {
    const items = []
    let fresh = 0
    return () => {
      if (items.length === 0 || random.fraction() < 0.5) {
        const value = ++fresh
        return { input: { f: 'push', value }, output: value, take: () => items.push(value) }
      }
      return { input: { f: 'pop', value: null }, output: items.at(-1), take: () => items.pop(), isSafe: true }
    }
  },
  /** This queue returns the greatest value first. */
  'priority-queue'(random) {
    const keys = new Float64Array(VALUES_MAX)
    const held = new MinHeap(keys)
    let fresh = 0
    return () => {
      if (held.top < 0 || random.fraction() < 0.5) {
        const number = ++fresh
        const value = random.integer(0, PRIORITIES - 1) * VALUES_MAX + number
        keys[number] = -value
        return { input: { f: 'enqueue', value }, output: value, take: () => held.push(number) }
      }
      return { input: { f: 'dequeue', value: null }, output: -keys[held.top], take: () => held.pop(), isSafe: true }
    }
  },
}

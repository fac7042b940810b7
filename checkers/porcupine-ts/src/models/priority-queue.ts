/**
 * Models a priority queue of numbers. The greatest number comes out first, and equal numbers are interchangeable.
 *
 * | f       | input value | output                                           |
 * |---------|-------------|--------------------------------------------------|
 * | enqueue | the number  | anything                                         |
 * | dequeue | null        | the greatest number, or null: the queue was empty |
 */
import { decidePriorityQueue } from '../deciders/priority-queue.ts'
import { ILLEGAL, type Model } from '../model.ts'
import { describeQueueOperation, foundEmpty, queueContents, queueEnables } from './fifo-queue.ts'

export type PriorityQueueInput =
  | { readonly f: 'enqueue'; readonly value: number }
  | { readonly f: 'dequeue'; readonly value: null }

/**
 * The output of a dequeue is the number that it took, or null if the queue was empty. The output of an enqueue is
 * ignored.
 */
export type PriorityQueueOutput = number | null

/** The numbers in the queue in ascending order, so that the greatest is last. */
type Numbers = readonly number[]

export const priorityQueue: Model<Numbers, PriorityQueueInput, PriorityQueueOutput> = {
  name: 'priority-queue',
  init: [],
  step(state, input, output) {
    if (input.f === 'enqueue') return [...state, input.value].sort((a, b) => a - b)
    if (output === null) return state.length === 0 ? state : ILLEGAL
    if (output === undefined) return state.slice(0, -1)
    return state.at(-1) === output ? state.slice(0, -1) : ILLEGAL
  },
  equals: (a, b) => a.length === b.length && a.every((number, i) => number === b[i]),
  hash: (state) => state.join(),
  isReadOnly: foundEmpty,
  enables: queueEnables,
  contents: { model: () => priorityQueue, ...queueContents },
  decide: decidePriorityQueue,
  describe: describeQueueOperation,
  describeState: (state) => `[${state.join(', ')}]`,
}

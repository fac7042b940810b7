/**
 * Models a FIFO queue. It is Knossos's `fifo-queue`, extended by an answer for the empty queue.
 *
 * | f       | input value | output                                   |
 * |---------|-------------|------------------------------------------|
 * | enqueue | the value   | anything                                 |
 * | dequeue | null        | the value, or null: the queue was empty  |
 *
 * A dequeue that definitely did not happen (`fail`) is left out. Only an ok dequeue with null means "empty".
 */
import { decideFifoQueue } from '../deciders/fifo-queue.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'
import { describeItems, type Items, item, withoutFirst } from './items.ts'
import type { Scalar } from './register.ts'

export type QueueInput =
  | { readonly f: 'enqueue'; readonly value: Scalar }
  | { readonly f: 'dequeue'; readonly value: null }

/**
 * The output of a dequeue is the value that it took, or null if the queue was empty. The output of an enqueue is
 * ignored.
 */
export type QueueOutput = Scalar | null

export const queueContents = {
  kind: 'take',
  put: ({ f, value }: QueueInput) => (f === 'enqueue' ? value : null),
  seen: ({ f }: QueueInput, output: QueueOutput) => (f === 'dequeue' ? output : null),
} as const

export const fifoQueue: Model<Items, QueueInput, QueueOutput> = {
  name: 'fifo-queue',
  init: '',
  step(state, input, output) {
    if (input.f === 'enqueue') return state + item(input.value)
    if (output === null) return state === '' ? state : ILLEGAL
    if (output === undefined) return withoutFirst(state)
    const head = item(output)
    return state.startsWith(head) ? state.slice(head.length) : ILLEGAL
  },
  isReadOnly: foundEmpty,
  enables: queueEnables,
  contents: { model: () => fifoQueue, ...queueContents },
  decide: decideFifoQueue,
  describe: describeQueueOperation,
  describeState: describeItems,
}

export function foundEmpty(input: QueueInput, output: QueueOutput | undefined): boolean {
  return input.f === 'dequeue' && output === null
}

/**
 * Returns true if the first operation may make `goal` legal. An enqueue can do so for the dequeue of its value. A
 * successful dequeue can for anything, since it uncovers the next value or empties the queue.
 */
export function queueEnables({ input, output }: Deed<QueueInput, QueueOutput>, goal: Deed<QueueInput, QueueOutput>) {
  if (input.f === 'dequeue') return output !== null
  return goal.output === input.value || goal.output === undefined
}

/** Describes an operation, for example as `enqueue 3`, `dequeue -> 3` or `dequeue -> empty`. */
export function describeQueueOperation(input: QueueInput, output: QueueOutput | undefined): string {
  if (input.f === 'enqueue') return `enqueue ${input.value}${output === undefined ? ' -> ?' : ''}`
  return `dequeue -> ${output === undefined ? '?' : (output ?? 'empty')}`
}

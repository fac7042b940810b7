/**
 * Represents each value of a queue by two intervals: when it can have been enqueued, and when it can have been
 * dequeued.
 */

import { sortedBy } from '../nearly-sorted.ts'
import { type HeldValues, LEFT_OUT, NOBODY } from './held-values.ts'
import type { Columns } from './history.ts'

/**
 * The operations and intervals of each value, in the order in which the enqueues were called. The dequeue may be
 * NOBODY.
 */
export type QueueValues = {
  readonly enqueue: Int32Array
  readonly dequeue: Int32Array
  readonly enqueueFrom: Float64Array
  readonly enqueueTo: Float64Array
  /**
   * The earliest time of the dequeue, which is never before the call of the enqueue. This and `dequeueTo` are infinite
   * if the value is never dequeued.
   */
  readonly dequeueFrom: Float64Array
  readonly dequeueTo: Float64Array
  /** The values in order of the returns of their enqueues. */
  readonly byEnqueueTo: Uint32Array
}

/**
 * Computes when each value can have been enqueued and dequeued, in O(n log n), or in linear time if the history is
 * nearly in order.
 */
export function queueValuesOf({ put, take }: HeldValues, columns: Columns): QueueValues {
  let size = 0
  for (let value = 0; value < put.length; value++) if (take[value] !== LEFT_OUT) size++
  const enqueue = new Int32Array(size)
  const dequeue = new Int32Array(size).fill(NOBODY)
  const enqueueFrom = new Float64Array(size)
  const enqueueTo = new Float64Array(size)
  const dequeueFrom = new Float64Array(size).fill(NEVER)
  const dequeueTo = new Float64Array(size).fill(NEVER)
  const values = { enqueue, dequeue, enqueueFrom, enqueueTo, dequeueFrom, dequeueTo }
  let next = 0
  for (let value = 0; value < put.length; value++) {
    if (take[value] === LEFT_OUT) continue
    const by = put[value] as number
    enqueue[next] = by
    enqueueFrom[next] = columns.call[by] as number
    enqueueTo[next] = columns.end[by] as number
    if (take[value] !== NOBODY) dequeueBy(values, next, take[value] as number, columns)
    next++
  }
  return { ...values, byEnqueueTo: sortedBy(enqueueTo) }
}

/** Records that the operation `by` dequeued the value. */
export function dequeueBy(
  { dequeue, enqueueFrom, dequeueFrom, dequeueTo }: Omit<QueueValues, 'byEnqueueTo'>,
  value: number,
  by: number,
  { call, end }: Columns,
): void {
  dequeue[value] = by
  dequeueFrom[value] = Math.max(call[by] as number, enqueueFrom[value] as number)
  dequeueTo[value] = end[by] as number
}

const NEVER = Number.POSITIVE_INFINITY

/**
 * Decides linearizability of a FIFO queue in which every value is enqueued at most once, and a dequeue may answer
 * "empty". It looks for the bad patterns of Henzinger, Sezgin & Vafeiadis, "Aspect-oriented linearizability proofs"
 * (CONCUR 2013):
 * - A value is dequeued twice, or before its enqueue began, or without being enqueued.
 * - enq a precedes enq b, but deq b precedes deq a, or a is never dequeued.
 * - A dequeue answers "empty" while the queue cannot be empty.
 *
 * Pairs suffice for the order, because "enq before enq" and "deq before deq" are both interval orders and so free of
 * 2+2: any cycle shortens to two. The cost is O(n log n).
 *
 * A crashed enqueue is kept iff its value is dequeued. For crashed dequeues see queue-takers.ts, and queue-moments.ts
 * if some are known to have taken either a certain value or nothing. A history that enqueues a value twice is declined,
 * unless counting finds a violation.
 */
import type { Decision } from '../decision.ts'
import { countedValuesOf } from './held-counts.ts'
import { type HeldOperations, sayHeld, violation } from './held-values.ts'
import { columnsOf, isPlainValue } from './history.ts'
import { emptyProblem, neverEmpty } from './queue-empties.ts'
import { chosenMoments } from './queue-moments.ts'
import { linearizeQueue } from './queue-order.ts'
import { QueueTakers } from './queue-takers.ts'
import { type QueueValues, queueValuesOf } from './queue-values.ts'

export function decideFifoQueue(operations: HeldOperations): Decision {
  const columns = columnsOf(operations)
  const held = countedValuesOf(operations, columns, { put: 'enqueue', isValue: isPlainValue })
  if ('type' in held) return held
  const { empties, unknown } = held
  const values = queueValuesOf(held, columns)
  const order = new QueueOrder(operations, values)
  const opposed = order.opposed()
  if (opposed !== undefined) return opposed
  const takers = new QueueTakers(values, columns, unknown, order.due)
  const moments = takers.isChoice(empties) ? chosenMoments(takers, values, columns, empties) : []
  const late = takers.assign(moments ?? [])
  if (late !== undefined) return order.late(late)
  const legal = linearizeQueue(values, columns, empties)
  if (legal !== undefined) return { type: 'linearizable', order: legal }
  return moments === undefined ? neverEmpty(values, held) : emptyProblem(operations, columns, values, empties, takers)
}

/** Checks that values are dequeued in an order in which they can have been enqueued. */
class QueueOrder {
  readonly #operations: HeldOperations
  readonly #values: QueueValues
  /**
   * For each value v, `#behind` is the value whose dequeue returned first among those definitely enqueued after v, or
   * -1 if there are none. `due` is the time of that return, by which v must have left the FIFO queue.
   */
  readonly #behind: Int32Array
  readonly due: Float64Array

  constructor(operations: HeldOperations, values: QueueValues) {
    this.#operations = operations
    this.#values = values
    this.#behind = firstBehind(values)
    this.due = Float64Array.from(this.#behind, (behind) => values.dequeueTo[behind] ?? Number.POSITIVE_INFINITY)
  }

  /** Looks for two values that were definitely dequeued in the opposite order of their enqueues. */
  opposed(): Decision | undefined {
    const { enqueue, dequeue, dequeueFrom, dequeueTo } = this.#values
    for (let value = 0; value < dequeue.length; value++) {
      if (dequeueTo[value] === Number.POSITIVE_INFINITY) continue
      if (!((this.due[value] as number) < (dequeueFrom[value] as number))) continue
      const behind = this.#behind[value] as number
      const all = [enqueue[value], enqueue[behind], dequeue[behind], dequeue[value]] as number[]
      const [a, b, outB, outA] = all.map((index) => sayHeld(this.#operations, index))
      return violation(all, `${a} returned before ${b} was called, but ${outB} returned before ${outA} was called`)
    }
    return undefined
  }

  /**
   * Reports that more values had to be dequeued than crashed dequeues can have taken. `those` lists the values, and
   * ends with the one whose deadline for leaving the queue is latest.
   */
  late(those: readonly number[]): Decision {
    const { enqueue, dequeue } = this.#values
    const last = those.at(-1) as number
    const behind = this.#behind[last] as number
    const [a, b, outB] = ([enqueue[last], enqueue[behind], dequeue[behind]] as number[]).map((index) =>
      sayHeld(this.#operations, index),
    )
    const why =
      those.length === 1
        ? 'nobody can have dequeued the first by then'
        : `${those.length} such values had to be out by then, and fewer dequeues of unknown outcome had been called`
    const all = those.flatMap((value) => [enqueue[value], dequeue[value]] as number[])
    return violation(
      [...all, enqueue[behind] as number, dequeue[behind] as number],
      `${a} returned before ${b} was called, and ${outB}, but ${why}`,
    )
  }
}

/**
 * Returns for each value v the value whose dequeue returned first among those definitely enqueued after v, or -1 if
 * there are none.
 */
function firstBehind({ enqueueFrom, enqueueTo, dequeueTo, byEnqueueTo }: QueueValues): Int32Array {
  const first = new Int32Array(enqueueTo.length)
  let later = enqueueTo.length - 1
  let best = -1
  for (let i = byEnqueueTo.length - 1; i >= 0; i--) {
    const value = byEnqueueTo[i] as number
    for (; later >= 0 && (enqueueFrom[later] as number) > (enqueueTo[value] as number); later--)
      if (best < 0 || (dequeueTo[later] as number) < (dequeueTo[best] as number)) best = later
    first[value] = best
  }
  return first
}

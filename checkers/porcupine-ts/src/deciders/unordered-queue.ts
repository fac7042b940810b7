/**
 * Decides linearizability of an unordered queue whose dequeues may answer "empty". Values affect one another only
 * through "empty" answers. Each of those needs a moment at which no value is definitely in the queue, as a value is
 * from the return of its enqueue to the call of its dequeue. Counting finds the answers that have no such moment.
 * Otherwise an order is built event by event (bag-order.ts). The cost is O(n log n).
 *
 * The decider declines if neither method succeeds. That needs "empty" answers and dequeues of unknown answer, together
 * with either repeated values or crashed dequeues of known answer.
 */
import type { Decision } from '../decision.ts'
import { orderBag } from './bag-order.ts'
import { miscounted } from './held-counts.ts'
import type { HeldOperations } from './held-values.ts'
import { columnsOf, isPlainValue } from './history.ts'
import { ranksOf } from './ranks.ts'

const OBJECT = { put: 'enqueue', isValue: isPlainValue }

export function decideUnorderedQueue(operations: HeldOperations): Decision {
  const columns = columnsOf(operations)
  const miscount = miscounted(operations, columns, OBJECT)
  if (miscount !== undefined) return miscount
  const order = orderBag(operations, ranksOf(columns), OBJECT.put)
  if (order !== undefined) return { type: 'linearizable', order }
  return {
    type: 'declined',
    reason: 'empty answers, and dequeues of unknown answer that may have taken several values',
  }
}

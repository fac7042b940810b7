/** Reads the queues of a history for the queue checkers in O(operations), and enforces the budget. */

import type { Budget, Checker } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type QueueHistory, queueHistories } from './queue-history.ts'

const BYTES_PER_MESSAGE = 64

export const applies: Checker['applies'] = ({ schema }) =>
  schema['publish'] !== undefined && schema['consume'] !== undefined ? true : 'the workload has no queues'

/** Returns the queues, or a sentence that says why they cannot be checked. */
export function queuesWithin(history: History, budget: Budget): readonly QueueHistory[] | string {
  const read = queueHistories(history)
  if (read.type === 'problem') return `the history has no queue's values: ${read.problem}`
  const size = read.queues.reduce((sum, { publishes, deliveries }) => sum + publishes.length + deliveries.length, 0)
  if (size > budget.steps || size * BYTES_PER_MESSAGE > budget.bytes)
    return `${size} messages and deliveries are more than the budget allows`
  return read.queues
}

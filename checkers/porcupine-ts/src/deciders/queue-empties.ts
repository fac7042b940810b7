/**
 * Explains why a queue's "empty" answer is impossible: a chain of overlapping values keeps the queue from being empty.
 */
import type { Decision } from '../decision.ts'
import { type HeldOperations, type HeldValues, sayHeld, violation } from './held-values.ts'
import type { Columns } from './history.ts'
import type { QueueTakers } from './queue-takers.ts'
import type { QueueValues } from './queue-values.ts'

/**
 * Looks for a dequeue that answered "empty" although at every moment of it some value was in the queue, and reports it
 * with those values. It takes linear time, and declines if there is none. `empties` must be in order of call.
 */
export function emptyProblem(
  operations: HeldOperations,
  { call, end }: Columns,
  { enqueue, dequeue, enqueueTo, dequeueFrom, byEnqueueTo }: QueueValues,
  empties: readonly number[],
  takers: QueueTakers,
): Decision {
  let covered = Number.NEGATIVE_INFINITY
  let since = Number.NEGATIVE_INFINITY
  let holding: number[] = []
  let next = 0
  for (const empty of empties) {
    const called = call[empty] as number
    const returned = end[empty] as number
    for (; next < byEnqueueTo.length; next++) {
      const value = byEnqueueTo[next] as number
      const to = enqueueTo[value] as number
      if (!(to < called) && !(to < covered)) break
      if (!(to < (dequeueFrom[value] as number))) continue
      if (!(to < covered)) {
        since = to
        holding = []
      }
      if ((dequeueFrom[value] as number) > covered || holding.length === 0) {
        covered = dequeueFrom[value] as number
        holding.push(value)
      }
    }
    if (!(since < called && returned < covered)) continue
    const chain = holding.filter(
      (value) => (dequeueFrom[value] as number) > called && (enqueueTo[value] as number) < returned,
    )
    const others = takers.before(chain)
    const those = [...chain, ...others].flatMap((value) => [enqueue[value], dequeue[value]] as number[])
    const names = chain.map((value) => sayHeld(operations, enqueue[value] as number)).join(', ')
    const why =
      others.length === 0 ? '' : `, even if dequeues of unknown outcome took ${others.length} values put in before them`
    return violation(
      [...those, empty],
      `${sayHeld(operations, empty)} found nothing, but at every moment of it one of these was in the queue: ${names}${why}`,
    )
  }
  return { type: 'declined', reason: 'the answers of empty dequeues leave too many orders open' }
}

/**
 * Reports "empty" answers that cannot all be satisfied together. It names all values that were, or may have been, in
 * the queue for some time.
 */
export function neverEmpty(
  { enqueue, dequeue, enqueueTo, dequeueFrom, dequeueTo }: QueueValues,
  { empties, unknown }: HeldValues,
): Decision {
  const those = Array.from(enqueue, (_, value) => value).filter(
    (value) =>
      dequeueTo[value] === Number.POSITIVE_INFINITY ||
      !((dequeueFrom[value] as number) <= (enqueueTo[value] as number)),
  )
  return violation(
    [...those.flatMap((value) => [enqueue[value], dequeue[value]] as number[]), ...unknown, ...empties],
    `the queue cannot have been empty during each of ${empties.length} empty answers, whichever values the ${unknown.length} dequeues of unknown outcome took`,
  )
}

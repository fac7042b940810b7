/**
 * Chooses the moments at which a queue was empty, if some crashed dequeues took either a known value or nothing, and
 * others may have taken any value. An "empty" answer needs a moment at which every value enqueued earlier is out. An
 * earlier moment leaves fewer values to be taken by then, and a later one lets more crashed dequeues take their own, so
 * neither is always better.
 * But of two ways to reach a moment, the one that used fewer dequeues of unknown answer is at least as good. So dynamic
 * programming finds for each moment the fewest that can have been used by then. That takes polynomial time, and linear
 * time if the "empty" answers are short.
 */
import { sortedBy } from '../nearly-sorted.ts'
import type { Columns } from './history.ts'
import type { QueueTakers } from './queue-takers.ts'
import type { QueueValues } from './queue-values.ts'

/** A moment at which the queue can be empty. `before` is the previous chosen moment. */
type Moment = {
  readonly at: number
  readonly used: number
  /**
   * The number of values that were enqueued before this moment and that no completed dequeue returned. Crashed dequeues
   * must have removed them all for the queue to be empty.
   */
  readonly gone: number
  readonly before: Moment | undefined
}

const START: Moment = { at: Number.NEGATIVE_INFINITY, used: 0, gone: 0, before: undefined }

/**
 * Chooses ascending moments at which the queue is empty, such that one falls within every dequeue that answered
 * "empty". Returns undefined if that is impossible. `empties` must be in order of call.
 */
export function chosenMoments(
  takers: QueueTakers,
  values: QueueValues,
  { call, end }: Columns,
  empties: readonly number[],
): readonly number[] | undefined {
  const returns = empties.toSorted((a, b) => (end[a] as number) - (end[b] as number))
  const known = [START]
  let returned = 0
  /**
   * The latest call among the dequeues that have returned "empty" so far. The queue must have been empty at some moment
   * since that call, so earlier moments cannot be the last one chosen.
   */
  let since = Number.NEGATIVE_INFINITY
  let first = 0
  const reach = (at: number) => {
    for (; returned < returns.length && (end[returns[returned] as number] as number) < at; returned++)
      since = Math.max(since, call[returns[returned] as number] as number)
    while (first < known.length && (known[first] as Moment).at < since) first++
    let best: Moment | undefined
    for (let i = first; i < known.length; i++) {
      const before = known[i] as Moment
      const reached = takers.reach(before, at)
      if (reached !== undefined && (best === undefined || reached.used < best.used)) best = { ...reached, at, before }
    }
    return best
  }
  for (const at of candidates(takers, values, { call, end }, empties)) {
    const moment = reach(at)
    if (moment !== undefined) known.push(moment)
  }
  const moments: number[] = []
  let last = reach(Number.POSITIVE_INFINITY)
  if (last === undefined) return undefined
  for (last = last.before as Moment; last.before !== undefined; last = last.before) moments.push(last.at)
  return moments.reverse()
}

/**
 * Returns the moments at which the queue may be empty, in ascending order. They are the calls of dequeues that fall
 * within an "empty" answer, at which no definitely dequeued value is still definitely in the queue.
 */
function candidates(
  takers: QueueTakers,
  { enqueueTo, dequeueFrom, dequeueTo, byEnqueueTo }: QueueValues,
  { call, end }: Pick<Columns, 'call' | 'end'>,
  empties: readonly number[],
): readonly number[] {
  const calls = Float64Array.from([...empties.map((empty) => call[empty] as number), ...dequeueFrom, ...takers.calls])
  const found: number[] = []
  let opened = 0
  let openTo = Number.NEGATIVE_INFINITY
  let next = 0
  let full = Number.NEGATIVE_INFINITY
  for (const i of sortedBy(calls)) {
    const at = calls[i] as number
    if (at === Number.POSITIVE_INFINITY) break
    for (; opened < empties.length && (call[empties[opened] as number] as number) <= at; opened++)
      openTo = Math.max(openTo, end[empties[opened] as number] as number)
    for (; next < byEnqueueTo.length && (enqueueTo[byEnqueueTo[next] as number] as number) < at; next++) {
      const value = byEnqueueTo[next] as number
      if (dequeueTo[value] !== Number.POSITIVE_INFINITY) full = Math.max(full, dequeueFrom[value] as number)
    }
    if (at <= openTo && at >= full && at !== found.at(-1)) found.push(at)
  }
  return found
}

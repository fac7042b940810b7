/**
 * Replaces times by ranks. Calls and returns are numbered in time order, with calls first at equal times, so that
 * operations that touch are concurrent. Gap g is the time between event g and the next event. An operation may take
 * effect in the gaps from the rank of its call to the rank of its return minus 1.
 *
 *     events     0     1     2     3
 *     gaps         0     1     2     3        a: |--|    call 0, return 2: gaps 0 and 1
 */

import { sortedBy } from '../nearly-sorted.ts'
import type { Columns } from './history.ts'

export type Ranks = {
  /** The position of each operation's call among all calls and returns, in time order. */
  readonly call: Int32Array
  /**
   * The position of each operation's return among all calls and returns, in time order. For a crashed operation it is
   * `events`.
   */
  readonly end: Int32Array
  /**
   * The total number of calls and returns in the history. This is also the number of gaps, the spans of time that
   * follow each of them.
   */
  readonly events: number
}

/** Numbers all calls and returns in time order, in O(n log n), or in linear time if the history is nearly in order. */
export function ranksOf({ call, end, byCall }: Columns): Ranks {
  const byEnd = sortedBy(end)
  const calls = new Int32Array(call.length)
  const ends = new Int32Array(call.length)
  let events = 0
  let next = 0
  for (let i = 0; i < byEnd.length; i++) {
    const index = byEnd[i] as number
    const at = end[index] as number
    for (; next < byCall.length && (call[byCall[next] as number] as number) <= at; next++)
      calls[byCall[next] as number] = events++
    ends[index] = at === Number.POSITIVE_INFINITY ? events : events++
  }
  return { call: calls, end: ends, events }
}

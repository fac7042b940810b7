/**
 * Determines the fate of each element of a set, in the terms of Jepsen's set-full (jepsen.checker):
 *
 *     add    |--1--ok                           from its ok on, 1 is known, and every later read must return it
 *     reads        |-?-|  |-1-|  |--|  |-1-|    stale: a read missed it after it was known, but it came back
 *                  |-?-|  |-1-|  |--|  |--|     lost: the read that began last does not return it
 *
 * A read counts from its invocation, so a read that overlaps the add may miss the element. An element also becomes
 * known when a read that returned it completes.
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { type ElementTable, NEVER } from './element-table.ts'
import type { SetRead } from './set-history.ts'

/**
 * The possible fates of an element:
 * - `stable`: every read that began after the element was known returned it.
 * - `stale`: such a read missed it, but the last read returned it.
 * - `lost`: the last read missed it.
 * - `never-read`: it was acknowledged, but no read began after that.
 * - `unseen`: its add has an unknown outcome and no read returned it, so it may never have been added.
 * - `failed`: it was definitely not added.
 */
export type FateName = 'stable' | 'stale' | 'lost' | 'never-read' | 'unseen' | 'failed'

export type Fate = {
  readonly element: number
  readonly name: FateName
  /** The index of the op from which on the element was known to be in the set, or NEVER. */
  readonly knownAt: number
  /**
   * Describes the reads that began after the element was known and did not return it: the first and the last, as
   * indexes into the set's list of reads, and their number. It is absent if there are none.
   */
  readonly missing?: { readonly first: number; readonly last: number; readonly count: number }
}

/**
 * Returns the fate of each element. The cost is O(elements x log reads), plus O(reads that returned it) for each missed
 * element.
 */
export function fatesOf(table: ElementTable, reads: readonly SetRead[]): readonly Fate[] {
  const began = Int32Array.from(reads, ({ invocation }) => invocation)
  return [...table.ids].map(([element, id]) => fateOf(table, began, element, id))
}

function fateOf(table: ElementTable, began: Int32Array, element: number, id: number): Fate {
  const acknowledgedAt = table.acknowledgedAt[id] as number
  const knownAt = Math.min(acknowledgedAt, table.firstSeenAt[id] as number)
  if (table.possibleFrom[id] === NEVER) return { element, name: 'failed', knownAt: NEVER }
  if (knownAt === NEVER) return { element, name: 'unseen', knownAt }
  const seen = table.seen.subarray(table.seenFrom[id], table.seenFrom[id + 1])
  const due = lowerBound(began, knownAt)
  if (due === began.length) return { element, name: acknowledgedAt === NEVER ? 'stable' : 'never-read', knownAt }
  const count = began.length - due - (seen.length - lowerBound(seen, due))
  if (count === 0) return { element, name: 'stable', knownAt }
  const last = lastGap(seen, began.length - 1)
  const name = last === began.length - 1 ? 'lost' : 'stale'
  return { element, name, knownAt, missing: { first: firstGap(seen, due), last, count } }
}

/**
 * Returns the index of the last read that did not return the element. `seen` lists the indexes of the reads that did,
 * and `last` is that of the final read.
 */
function lastGap(seen: Int32Array, last: number): number {
  let position = last
  for (let at = seen.length - 1; at >= 0 && seen[at] === position; at--) position--
  return position
}

/**
 * Returns the index of the first read from `first` on that did not return the element. `seen` lists the indexes of the
 * reads that did.
 */
function firstGap(seen: Int32Array, first: number): number {
  let position = first
  for (let at = lowerBound(seen, first); at < seen.length && seen[at] === position; at++) position++
  return position
}

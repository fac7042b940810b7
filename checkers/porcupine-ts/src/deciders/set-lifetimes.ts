/**
 * Determines when the elements of a set came and went, as far as real time shows. An element that is removed must be
 * added once and removed once, and be definitely present before its remove is called. It is definitely present from
 * `there`, the first return of its add or of a read that saw it, to `going`, the last call of its remove or of a read
 * that saw it.
 * A read that missed the element came after its removal if it was called after `there`, and before its add if it
 * returned before `going`. A read that spans both times can have been either, and the history is declined. So each read
 * has a *stage* for each element: 0 before the add, 1 while it is present, and 2 after the removal. Stages only grow,
 * so their sum gives the order of the reads.
 */
import type { Decision } from '../decision.ts'
import { Lists } from '../lists.ts'
import { sortedBy } from '../nearly-sorted.ts'
import type { SetHistory } from './set-history.ts'

export type Lifetimes = {
  /**
   * For each element, its adds in order of call. Crashed adds of an element that no read saw are dropped as if they
   * never happened.
   */
  readonly adds: Lists
  /** For each element, the operation that removed it, or -1. All other removes had no effect. */
  readonly remove: Int32Array
  readonly there: Float64Array
  /**
   * For each read in `reads`, a sort key: the sum over all elements of 0 if it was not yet added, 1 if the read saw it,
   * and 2 if it was already removed.
   */
  readonly stages: Float64Array
}

/**
 * Determines when each element of the set was present, and from that a sort key for each read, in O(n log n). It
 * declines the history if real time leaves that open.
 */
export function lifetimesOf(history: SetHistory): Lifetimes | Decision {
  const { columns, elements, elementOf, isRemove, seenBy, seenFrom } = history
  const { call, end, byCall } = columns
  const adds = new Lists(elements.length, elementOf.length)
  const removes = new Lists(elements.length, elementOf.length)
  for (let i = 0; i < byCall.length; i++) {
    const index = byCall[i] as number
    const element = elementOf[index] as number
    if (element < 0) continue
    if (isRemove[index] === 1) removes.add(element, index)
    else if (Number.isFinite(end[index]) || Number.isFinite(seenBy[element])) adds.add(element, index)
  }
  const remove = new Int32Array(elements.length).fill(-1)
  const there = new Float64Array(elements.length).fill(Number.POSITIVE_INFINITY)
  const going = new Float64Array(elements.length)
  for (let element = 0; element < elements.length; element++) {
    const add = adds.first(element)
    const removal = removes.first(element)
    if (add < 0 || removal < 0) continue
    if (adds.after(add) >= 0 || removes.after(removal) >= 0)
      return declined(`the element ${elements[element]} is removed, and added or removed twice`)
    if ((end[removal] as number) < (call[add] as number)) continue
    there[element] = Math.min(end[add] as number, seenBy[element] as number)
    going[element] = Math.max(call[removal] as number, seenFrom[element] as number)
    if (!((there[element] as number) < (call[removal] as number)))
      return declined(`the element ${elements[element]} may be removed before it is added`)
    remove[element] = removal
  }
  const stages = stagesOf(history, { remove, there, going })
  return 'type' in stages ? stages : { adds, remove, there, stages }
}

type Times = {
  readonly remove: Int32Array
  readonly there: Float64Array
  readonly going: Float64Array
}

function stagesOf(history: SetHistory, { remove, there, going }: Times): Float64Array | Decision {
  const { columns, reads, starts, seen, elements } = history
  // Sort the elements that get removed by the time from which they are definitely in the set. The others have an
  // infinite time here, so they come last.
  const byThere = sortedBy(there)
  const firstGoing = new Float64Array(byThere.length + 1).fill(Number.POSITIVE_INFINITY)
  for (let i = byThere.length - 1; i >= 0; i--) {
    const element = byThere[i] as number
    const own = (remove[element] as number) < 0 ? Number.POSITIVE_INFINITY : (going[element] as number)
    firstGoing[i] = Math.min(firstGoing[i + 1] as number, own)
  }
  const stages = new Float64Array(reads.length)
  for (const [place, read] of reads.entries()) {
    const call = columns.call[read] as number
    const count = countBelow(byThere.length, (i) => (there[byThere[i] as number] as number) < call)
    if ((firstGoing[count] as number) <= (columns.end[read] as number)) {
      const within = (element: number) => (remove[element] as number) >= 0 && (there[element] as number) >= call
      const which = elements.findIndex(
        (_, element) => within(element) && (going[element] as number) <= (columns.end[read] as number),
      )
      return declined(`operation ${read} lasts from before ${elements[which]} is there to after its remove is called`)
    }
    const [from, to] = [starts[place] as number, starts[place + 1] as number]
    let gone = count
    for (let i = from; i < to; i++) if ((there[seen[i] as number] as number) < call) gone--
    stages[place] = to - from + 2 * gone
  }
  return stages
}

/**
 * Binary search: returns the first index from 0 to `size` at which `isBelow` is false. Once false, `isBelow` must stay
 * false.
 */
export function countBelow(size: number, isBelow: (index: number) => boolean): number {
  let low = 0
  let high = size
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBelow(middle)) low = middle + 1
    else high = middle
  }
  return low
}

function declined(reason: string): Decision {
  return { type: 'declined', reason }
}

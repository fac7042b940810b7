/**
 * Sorts the reads of a set into the order in which they must have happened, and groups those that saw the same state
 * into one layer. It also finds the first and last layer that saw each element.
 * The sort key is a sum over all elements: 0 before the element's add, 1 while it is present, and 2 after its removal
 * (set-lifetimes.ts). If one read is further along for one element and another read for another, each would have to
 * precede the other, which is a violation. Apart from the sort, the cost is linear in the elements that the reads
 * returned.
 */
import type { Decision } from '../decision.ts'
import { sortedBy } from '../nearly-sorted.ts'
import type { SetHistory } from './set-history.ts'
import type { Lifetimes } from './set-lifetimes.ts'

export type ReadLayers = {
  readonly count: number
  readonly layerOf: ReadonlyMap<number, number>
  /**
   * For each element of the set, the first and the last group of reads that saw it, or -1. Reads that saw the same
   * state form one group (layer), and the groups are numbered in the order in which they happened.
   */
  readonly firstSeen: Int32Array
  readonly lastSeen: Int32Array
  /**
   * For each group of reads that saw the same state, a time before which it cannot have taken effect: the latest call
   * among the first reads of this group and of all earlier ones. One read can stand for its group, because two reads
   * with the same result are in different groups if only one was called after an element that both missed had been
   * added.
   */
  readonly lastCall: readonly number[]
}

export function readLayers(history: SetHistory, lifetimes: Lifetimes): ReadLayers | Decision {
  const { columns, elements, reads, starts, seen } = history
  const { stages, there } = lifetimes
  const firstSeen = new Int32Array(elements.length).fill(-1)
  const lastSeen = new Int32Array(elements.length).fill(-1)
  /** For each element, the index of the first read that came after its removal. */
  const goneAt = new Int32Array(elements.length).fill(-1)
  const layerOf = new Map<number, number>()
  const lastCall: number[] = []
  /** Returns the range of `seen` that holds the elements of this read. The end is exclusive. */
  const boundsOf = (place: number) => [starts[place] as number, starts[place + 1] as number] as const
  const opposed = (low: number, high: number) => oppositeReads(history, lifetimes, low, high)
  /** The index of the first read in the current group of reads that saw the same state. */
  let first = -1
  for (const place of sortedBy(stages)) {
    const read = reads[place] as number
    const layer = lastCall.length
    const [from, to] = boundsOf(place)
    const [fromBefore, toBefore] = first < 0 ? [0, 0] : boundsOf(first)
    if (first >= 0 && stages[place] === stages[first]) {
      if (
        to - from !== toBefore - fromBefore ||
        seen.subarray(from, to).some((element) => lastSeen[element] !== layer - 1)
      )
        return opposed(first, place)
      layerOf.set(read, layer - 1)
      continue
    }
    for (let i = from; i < to; i++) {
      const element = seen[i] as number
      if ((goneAt[element] as number) >= 0) return opposed(goneAt[element] as number, place)
      if ((firstSeen[element] as number) < 0) firstSeen[element] = layer
      lastSeen[element] = layer
    }
    for (let i = fromBefore; i < toBefore; i++) {
      const element = seen[i] as number
      if (lastSeen[element] === layer) continue
      // An element that the previous read saw is missing from this one. Report a violation unless the element has a
      // remove and was definitely present before this read was called. `there` is infinite for an element without a
      // remove.
      if ((there[element] as number) >= (columns.call[read] as number)) return opposed(first, place)
      goneAt[element] = place
    }
    lastCall.push(Math.max(lastCall.at(-1) ?? Number.NEGATIVE_INFINITY, columns.call[read] as number))
    layerOf.set(read, layer)
    first = place
  }
  return { count: lastCall.length, layerOf, firstSeen, lastSeen, lastCall }
}

const STAGES = ['not yet', 'there', 'no longer']

/**
 * Reports two reads of a set that would each have to precede the other. The read `low` was sorted first, yet for some
 * element it saw a later stage (not yet added, present, removed) than `high` did.
 */
function oppositeReads(history: SetHistory, { remove, there }: Lifetimes, low: number, high: number): Decision {
  const { columns, elements, reads, starts, seen } = history
  const stagesAt = (place: number) => {
    const own = new Set(seen.slice(starts[place], starts[place + 1]))
    const call = columns.call[reads[place] as number] as number
    return elements.map((_, element) => {
      if (own.has(element)) return 1
      return (remove[element] as number) >= 0 && (there[element] as number) < call ? 2 : 0
    })
  }
  const [before, after] = [stagesAt(low), stagesAt(high)]
  const falling = before.findIndex((stage, element) => stage > (after[element] as number))
  const rising = before.findIndex((stage, element) => stage < (after[element] as number))
  const found = (place: number, stages: readonly number[]) => {
    const words = [falling, rising].map((element) => `${elements[element]} ${STAGES[stages[element] as number]}`)
    return `the read of operation ${reads[place]} found ${words.join(' and ')}`
  }
  return {
    type: 'violation',
    operations: [reads[low] as number, reads[high] as number],
    proof: `${found(low, before)}, ${found(high, after)}: each would have to come before the other`,
  }
}

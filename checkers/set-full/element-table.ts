/**
 * Records for each element of a set when it was added and seen. It uses typed arrays, because the reads of a long
 * history return millions of elements, and each is examined a few times.
 */
import { lowerBound } from '../../harness/core/lower-bound.ts'
import type { Add, SetHistory, SetRead } from './set-history.ts'

/**
 * This value replaces an op index if the element was never added, acknowledged or read. It is larger than every real
 * index.
 */
export const NEVER = 0x7fffffff

/**
 * An element that a read returned although nobody can have added it, or more often than it was added. One read is kept
 * for each element.
 */
export type OddElement = { readonly element: number; readonly invocation: number; readonly times: number }

type Tries = {
  /**
   * Maps each element that somebody tried to add to an id, counted from 0 in order of the first attempt. The ids index
   * the arrays of this table.
   */
  readonly ids: ReadonlyMap<number, number>
  /**
   * For each element, the op index at which its first add that did not fail was invoked, or NEVER if all its adds
   * failed.
   */
  readonly possibleFrom: Int32Array
  /**
   * For each element with several adds that did not fail, the op indexes at which they were invoked, in ascending
   * order.
   */
  readonly repeated: ReadonlyMap<number, readonly number[]>
  /** For each element, the op index at which its first ok add completed, or NEVER if there is none. */
  readonly acknowledgedAt: Int32Array
}

type Sightings = {
  /** For each element, the earliest op index at which a read that returned it completed, or NEVER if there is none. */
  readonly firstSeenAt: Int32Array
  /**
   * The reads that returned each element, as ascending indexes into the set's list of reads. Those of one element are
   * `seen[seenFrom[id]]` up to, but not including, `seen[seenFrom[id + 1]]`.
   */
  readonly seen: Int32Array
  readonly seenFrom: Int32Array
  readonly neverTried: readonly OddElement[]
  readonly definitelyFailed: readonly OddElement[]
  readonly duplicated: readonly OddElement[]
}

export type ElementTable = Tries & Sightings

/** Builds the table in O(adds + all elements in all reads) time, with 8 bytes for each of those. */
export function elementTable({ adds, reads }: SetHistory): ElementTable {
  const tries = triesIn(adds)
  return { ...tries, ...sightingsIn(reads, tries) }
}

function triesIn(adds: readonly Add[]): Tries {
  const ids = new Map<number, number>()
  for (const { element } of adds) if (!ids.has(element)) ids.set(element, ids.size)
  const possibleFrom = new Int32Array(ids.size).fill(NEVER)
  const acknowledgedAt = new Int32Array(ids.size).fill(NEVER)
  const repeated = new Map<number, number[]>()
  for (const { element, invocation, completion, outcome } of adds) {
    if (outcome === 'fail') continue
    const id = ids.get(element) as number
    const first = possibleFrom[id] as number
    if (first === NEVER) possibleFrom[id] = invocation
    else {
      const tries = repeated.get(id) ?? [first]
      repeated.set(id, tries)
      tries.push(invocation)
    }
    if (outcome === 'ok' && completion !== undefined) lower(acknowledgedAt, id, completion)
  }
  return { ids, possibleFrom, repeated, acknowledgedAt }
}

function sightingsIn(reads: readonly SetRead[], { ids, possibleFrom, repeated }: Tries): Sightings {
  const firstSeenAt = new Int32Array(ids.size).fill(NEVER)
  const shown = new Int32Array(reads.reduce((sum, { elements }) => sum + elements.length, 0))
  const shownUpTo = new Int32Array(reads.length)
  const seenFrom = new Int32Array(ids.size + 1)
  const inRead = new Int32Array(ids.size).fill(-1)
  const times = new Int32Array(ids.size)
  const neverTried = new Map<number, OddElement>()
  const definitelyFailed = new Map<number, OddElement>()
  const duplicated = new Map<number, OddElement>()
  const idOf = lookup(ids)
  let end = 0
  for (const [position, { invocation, completion, elements }] of reads.entries()) {
    for (const element of elements) {
      const id = idOf(element)
      if (id >= 0 && inRead[id] === position) {
        add(times, id, 1)
        const most = Math.max(1, lowerBound(repeated.get(id) ?? [], completion))
        if ((times[id] as number) > most) note(duplicated, { element, invocation, times: times[id] as number })
        continue
      }
      const from = possibleFrom[id] ?? NEVER
      if (id >= 0 && from === NEVER) note(definitelyFailed, { element, invocation, times: 1 })
      else if (from > completion) note(neverTried, { element, invocation, times: 1 })
      if (id < 0) continue
      inRead[id] = position
      times[id] = 1
      lower(firstSeenAt, id, completion)
      add(seenFrom, id + 1, 1)
      shown[end++] = id
    }
    shownUpTo[position] = end
  }
  for (let id = 0; id < ids.size; id++) add(seenFrom, id + 1, seenFrom[id] as number)
  return {
    firstSeenAt,
    seen: readsByElement(shown, shownUpTo, seenFrom),
    seenFrom,
    neverTried: [...neverTried.values()],
    definitelyFailed: [...definitelyFailed.values()],
    duplicated: [...duplicated.values()],
  }
}

/**
 * Returns a function from an element to its number, or -1. If the elements are dense it uses an array, which is several
 * times faster than the Map.
 */
function lookup(ids: ReadonlyMap<number, number>): (element: number) => number {
  let highest = 0
  for (const element of ids.keys()) highest = Math.max(highest, element)
  if (highest > 16 * ids.size) return (element) => ids.get(element) ?? -1
  const dense = new Int32Array(highest + 1).fill(-1)
  for (const [element, id] of ids) if (element >= 0) dense[element] = id
  return (element) => dense[element] ?? (element < 0 ? (ids.get(element) ?? -1) : -1)
}

/** Inverts the lists of each read's elements into lists of each element's reads. */
function readsByElement(shown: Int32Array, shownUpTo: Int32Array, seenFrom: Int32Array): Int32Array {
  const seen = new Int32Array(shownUpTo.at(-1) ?? 0)
  const next = seenFrom.slice()
  let at = 0
  for (const [position, end] of shownUpTo.entries()) {
    for (; at < end; at++) {
      const id = shown[at] as number
      seen[next[id] as number] = position
      add(next, id, 1)
    }
  }
  return seen
}

function note(noted: Map<number, OddElement>, oddity: OddElement): void {
  const known = noted.get(oddity.element)
  if (known === undefined || known.times < oddity.times) noted.set(oddity.element, oddity)
}

function lower(numbers: Int32Array, at: number, bound: number): void {
  if (bound < (numbers[at] as number)) numbers[at] = bound
}

function add(numbers: Int32Array, at: number, amount: number): void {
  numbers[at] = (numbers[at] as number) + amount
}

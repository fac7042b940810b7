/** A read of what other transactions wrote. */
import type { BadRead } from '../decision.ts'
import type { ReadValue, Scalar } from '../history.ts'
import type { Key } from '../indexed/indexed-history.ts'

/** In place of a writer: the initial value. */
export const INITIAL = -1
export const NONE: readonly never[] = []

export type ReadPlace = { readonly txn: number; readonly op: number; readonly key: Key }

/** It saw the writes of the first `count` of `sources`; the reads of a list share that array. `from` is the last of them. */
export type Read = ReadPlace & { readonly sources: readonly number[]; readonly count: number; readonly from: number }

/** What the search for an order keeps of a read of a register or list. */
export type OpenRead = Pick<Read, 'txn' | 'key' | 'from'>

/** Its value does not name its sources: one of the `candidates` wrote the register, or some of them add up to `sum`. */
export type AmbiguousRead = ReadPlace & { readonly candidates: ReadonlySet<number>; readonly sum: number }

export type Problem = Omit<BadRead, 'txn' | 'op'>

export function readOf({ txn, op, key }: ReadPlace, sources: readonly number[], count = sources.length): Read {
  return { txn, op, key, sources, count, from: count === 0 ? INITIAL : (sources[count - 1] as number) }
}

/** Of a list or set; clients return null for one that does not exist yet. Undefined for any other value. */
export function elementsOf(value: ReadValue): readonly Scalar[] | undefined {
  return typeof value === 'object' ? (value ?? NONE) : undefined
}

/** Nothing says what kind of object an unwritten key is, so the empty value of each kind is right. */
export function fitsUnwritten({ initial }: Key, value: ReadValue): boolean {
  return Array.isArray(value) ? value.length === 0 : (value ?? 0) === (initial ?? 0)
}

/** Of a list or set that nobody wrote, it names one element. */
export function garbageOf(value: ReadValue): Problem {
  return Array.isArray(value) ? { name: 'garbage-read', value: value[0] } : { name: 'garbage-read' }
}

/** What increments must have added to a counter. Undefined if the value is out of their range. */
export function addedTo(key: Key, value: ReadValue): number | undefined {
  if (!Number.isSafeInteger(value ?? 0)) return undefined
  const added = Number(value) - Number(key.initial)
  return added < key.least || added > key.most ? undefined : added
}

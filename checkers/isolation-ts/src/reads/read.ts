/** Types and helpers for reads of what other transactions wrote. */
import type { BadRead } from '../decision.ts'
import type { ReadValue, Scalar } from '../history.ts'
import type { Key } from '../indexed/indexed-history.ts'

/** This pseudo-transaction stands for the writer of the initial value. */
export const INITIAL = -1
export const NONE: readonly never[] = []

export type ReadPlace = { readonly txn: number; readonly op: number; readonly key: Key }

/**
 * A read that saw the writes of the first `count` transactions in `sources`, the last of which is `from`. All reads of
 * a list share one `sources` array.
 */
export type Read = ReadPlace & { readonly sources: readonly number[]; readonly count: number; readonly from: number }

/**
 * A register or list read that still constrains the search for a commit order: the reader, the key, and the writer
 * whose version it saw.
 */
export type OpenRead = Pick<Read, 'txn' | 'key' | 'from'>

/**
 * A read whose value does not identify the writers that it saw. For a register, it saw one of the transactions in
 * `candidates`. For a counter, it saw some subset of them whose increments add up to `sum`.
 */
export type AmbiguousRead = ReadPlace & { readonly candidates: ReadonlySet<number>; readonly sum: number }

export type Problem = Omit<BadRead, 'txn' | 'op'>

export function readOf({ txn, op, key }: ReadPlace, sources: readonly number[], count = sources.length): Read {
  return { txn, op, key, sources, count, from: count === 0 ? INITIAL : (sources[count - 1] as number) }
}

/**
 * Returns the elements of a list or set, or undefined for any other value. Clients return null for a list or set that
 * does not exist yet.
 */
export function elementsOf(value: ReadValue): readonly Scalar[] | undefined {
  return typeof value === 'object' ? (value ?? NONE) : undefined
}

/**
 * Returns true if a read of a key that nobody writes can return this value. The key's object type is unknown, so the
 * empty value of any type is accepted.
 */
export function fitsUnwritten({ initial }: Key, value: ReadValue): boolean {
  return Array.isArray(value) ? value.length === 0 : (value ?? 0) === (initial ?? 0)
}

/** Reports a garbage read of a key that nobody wrote. For a list or set, it names the first element. */
export function garbageOf(value: ReadValue): Problem {
  return Array.isArray(value) ? { name: 'garbage-read', value: value[0] } : { name: 'garbage-read' }
}

/**
 * Returns a counter's value minus its initial value, or undefined if the value is no integer or lies outside the range
 * that the history's increments can reach.
 */
export function addedTo(key: Key, value: ReadValue): number | undefined {
  if (!Number.isSafeInteger(value ?? 0)) return undefined
  const added = Number(value) - Number(key.initial)
  return added < key.least || added > key.most ? undefined : added
}

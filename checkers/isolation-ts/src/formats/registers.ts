/** Helpers that the readers of register history formats share. */
import type { History, Initial } from '../history.ts'

/** A parsed register history. The caller should pass `initial` to the check as an option. */
export type RegisterFile = {
  readonly history: History
  readonly initial: Initial
  /** Sentences on how the file was read, which a person needs in order to follow an explanation. */
  readonly notes?: readonly string[]
}

/** Names a transaction as dbcop numbers it: sessions count from 1, and the transactions of a session from 0. */
export function dbcopName(session: number, place: number): string {
  return `T${session + 1}.${place}`
}

export const DBCOP_NAMES = 'T2.0 is the first transaction of the second session.'

/** Returns the integer as a number, or as a string of digits if a number would round it. */
export function exactInteger(digits: string | bigint): number | string {
  const number = Number(digits)
  return Number.isSafeInteger(number) ? number : String(BigInt(digits))
}

/**
 * Returns the history with the initial values of its keys, for formats with unique values. A key starts at `value`. If
 * a transaction that did not abort writes `value` to a key, that key starts at null instead.
 */
export function startingAt(value: number, history: History): RegisterFile {
  const ops = history.flatMap((transaction) => (transaction.status === 'aborted' ? [] : transaction.ops))
  const written = new Set(ops.filter((op) => op[0] === 'w' && op[2] === value).map((op) => op[1]))
  if (written.size === 0) return { history, initial: value }
  return { history, initial: Object.fromEntries(ops.map(([, key]) => [key, written.has(key) ? null : value])) }
}

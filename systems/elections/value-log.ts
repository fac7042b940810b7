/**
 * Stores a log of values as a linked list. Logs share their prefixes, so a message or a disk record can hold a whole
 * log at no cost.
 */
export type ValueLog = { readonly length: number; readonly last?: number | null; readonly before?: ValueLog }

export const EMPTY_LOG: ValueLog = { length: 0 }

/** Returns the log with one more value. The value null stands for a no-op. */
export function appended(before: ValueLog, last: number | null): ValueLog {
  return { length: before.length + 1, last, before }
}

export function longer(a: ValueLog, b: ValueLog): ValueLog {
  return b.length > a.length ? b : a
}

/**
 * A commit reports at most this many preceding values. A change of leader endangers only the last few positions, and
 * whole logs would make the size of a history quadratic.
 */
const PRECEDING_MAX = 8

/** Returns the last few values before a log position, for `Commit.preceding`. Positions count from 1. */
export function valuesBefore(log: ValueLog, position: number): readonly (number | null)[] {
  const values: (number | null)[] = []
  for (let rest = log; rest.before !== undefined && values.length < PRECEDING_MAX; rest = rest.before)
    if (rest.length < position) values.push(rest.last ?? null)
  return values.reverse()
}

/**
 * Compares two versions of a log, which changes only by truncating its end and appending. That takes O(1) if the log
 * only grew, and otherwise O(truncated entries).
 */
import type { EntryId } from '../../../harness/core/raft/message.ts'
import type { LogView } from '../../../harness/core/raft/view.ts'

/**
 * Returns the highest index up to which both logs agree. Entries that either log has compacted away count as agreeing.
 */
export function commonIndex(before: LogView, after: LogView): number {
  const least = Math.max(before.snapshot.index, after.snapshot.index)
  let index = Math.min(before.lastIndex, after.lastIndex)
  while (index > least && !isSameEntry(before, after, index)) index--
  return Math.max(index, least)
}

function isSameEntry(a: LogView, b: LogView, index: number): boolean {
  return a.termAt(index) === b.termAt(index) && a.commandAt(index) === b.commandAt(index)
}

/** Returns true if the log has this entry, or has compacted it away. */
export function holds(log: LogView, { term, index }: EntryId): boolean {
  return index < log.snapshot.index || log.termAt(index) === term
}

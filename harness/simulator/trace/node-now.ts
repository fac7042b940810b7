/** The state of a node when the recorder last observed it. */

import type { LogView, RaftView } from '../../core/raft/view.ts'
import type { InsideRole } from '../../core/results/inside-record.ts'

export type NodeNow = {
  readonly node: string
  readonly role: InsideRole | 'down'
  readonly paused: boolean
  readonly term: number
  readonly vote: string | undefined
  readonly commit: number
  readonly applied: number
  readonly log: LogView
  readonly voters: RaftView['voters']
}

export function seen(node: string, view: RaftView, paused: boolean): NodeNow {
  const { role, term, vote, commitIndex, appliedIndex, log, voters } = view
  return { node, role, paused, term, vote, commit: commitIndex, applied: appliedIndex, log, voters }
}

/**
 * Returns true if both logs have the same term and command at this index. If a log no longer holds the command, only
 * the terms are compared.
 */
export function sameEntry(a: LogView, b: LogView, index: number): boolean {
  return a.termAt(index) === b.termAt(index) && sameCommand(commandAt(a, index), commandAt(b, index))
}

function sameCommand(a: unknown, b: unknown): boolean {
  return a === b || a === undefined || b === undefined || JSON.stringify(a) === JSON.stringify(b)
}

/**
 * Returns the command of the log entry at this index, or undefined if the index is covered by the snapshot or lies
 * beyond the end of the log.
 */
export function commandAt(log: LogView, index: number): unknown {
  return index > log.snapshot.index && index <= log.lastIndex ? log.commandAt(index) : undefined
}

/**
 * Returns the first index at which the logs differ. If one is a prefix of the other, that is the index after the
 * shorter log.
 */
export function firstDifference(a: LogView, b: LogView): number {
  let index = Math.min(a.lastIndex, b.lastIndex)
  const least = Math.max(a.snapshot.index, b.snapshot.index)
  while (index > least && !sameEntry(a, b, index)) index--
  return index + 1
}

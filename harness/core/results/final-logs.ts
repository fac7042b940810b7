/** A summary of the Raft logs that real nodes left at the end of a run. Its size does not depend on the length of the run. */

import type { EntryId } from '../raft/message.ts'
import type { InsideEntry } from './inside-record.ts'

export type FinalLog = {
  readonly node: string
  /** Why the log is incomplete or unreadable. */
  readonly problem?: string
  readonly term: number
  readonly commit: number
  readonly lastIndex: number
  readonly snapshotIndex: number
  /** How many of its entries the node overwrote during the run. */
  readonly overwritten: number
  /** Its entries at the `indexes` of the summary. */
  readonly entries: readonly InsideEntry[]
}

/** What became of a write that the witness made or saw. */
export type WriteInLogs = {
  /** In the system's words, such as 'r/k3=17'. */
  readonly write: string
  /** Absent if no log has it. */
  readonly entry?: EntryId
  readonly keptBy: readonly string[]
  readonly overwrittenBy: readonly string[]
}

export type FinalLogs = {
  readonly logs: readonly FinalLog[]
  /** Ascending: those of the writes, or else the last ones. */
  readonly indexes: readonly number[]
  readonly writes: readonly WriteInLogs[]
}

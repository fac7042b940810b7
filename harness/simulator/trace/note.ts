/** The events that a recorder notes during a run, from which the few important ones are selected later. */

import type { EntryId } from '../../core/raft/message.ts'
import type { InsideEvent } from '../../core/results/inside-record.ts'

/**
 * The importance of a note:
 * - context: the event merely happened around the same time.
 * - relevant: the event concerns the witness or one of its log entries.
 * - odd: Raft allows the event, but it may have caused the violation.
 * - wrong: Raft forbids the event, or it explains why a client saw an impossible result.
 */
export type NoteWeight = 'context' | 'relevant' | 'odd' | 'wrong'

export type Note = Omit<InsideEvent, 'wrong'> & {
  readonly weight: NoteWeight
  /**
   * If this is set, the report may show all nodes' logs as they were at this event, under this title. It is absent if
   * the logs would show nothing of interest.
   */
  readonly moment?: string
  /** The Raft log entries that this recorded event concerns. */
  readonly entries: readonly EntryId[]
}

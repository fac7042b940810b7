/**
 * A read-only view of one Raft node's state, for the invariant monitors that inspect it after every simulated event.
 * Nothing is copied, so a view is valid only until the node handles its next event. The exception is `log`, which is
 * immutable. Names follow the Raft paper, and terms and indexes are integers below 2^53.
 */
import type { EntryId } from './message.ts'

export type RaftView = {
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader'
  readonly term: number
  /** The candidate that the node voted for in `term`. */
  readonly vote: string | undefined
  readonly commitIndex: number
  readonly appliedIndex: number
  readonly log: LogView
  /**
   * A hash of the applied state, which is equal for equal states. The node updates it incrementally, so reading it is
   * O(1).
   */
  readonly digest: number
  /** The voters of the latest configuration in the log. A joint configuration has two lists. */
  readonly voters: readonly (readonly string[])[]
}

/** An immutable view of a log. It remains the same object as long as the log does not change. */
export type LogView = {
  /** The last entry that a snapshot replaced, or (0, 0) if there is no snapshot. */
  readonly snapshot: EntryId
  readonly lastIndex: number
  /**
   * Returns the term at `index`. It is defined from the snapshot's last entry up to `lastIndex`, and undefined
   * elsewhere.
   */
  termAt(index: number): number | undefined
  /**
   * Returns the command at a log index after the snapshot. All nodes that hold the same entry return the identical
   * object, unless the command was modified.
   */
  commandAt(index: number): unknown
}

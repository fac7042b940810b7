/**
 * Describes how available the system was to clients during faults, and which errors they got. These figures never
 * affect the verdict.
 */

/** Counts the operations that were invoked in a time window, and how many of them ended ok. */
export type OkShare = { readonly ok: number; readonly all: number }

/**
 * The availability during one fault, from its first step until it was healed. Times are in ns since the run's
 * start.
 */
export type FaultAvailability = {
  /** The fault's number in the schedule. */
  readonly fault: number
  readonly type: string
  readonly fromNs: number
  /** The time at which the fault was healed, or the run's end if it never was. */
  readonly toNs: number
  readonly byFunction: { readonly [f: string]: OkShare }
  /** The unclipped length of the longest cluster, topic or queue outage that overlaps the fault, or 0. See also `RunRecord.service`. */
  readonly longestGapNs: number
  /**
   * For each client, the time from the heal to its first ok operation, or null if it had none. The list is empty if the
   * fault was never healed.
   */
  readonly recoveryNs: readonly (number | null)[]
}

/** A group of operations that ended with the same error code and the same completion type. */
export type ErrorClass = {
  readonly code: string
  readonly type: 'fail' | 'info'
  readonly count: number
  /** The first operation with the commonest message of this class. `op` is the index of its completion. */
  readonly example: { readonly op: number; readonly f: string; readonly message: string }
}

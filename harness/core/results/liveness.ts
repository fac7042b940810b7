/**
 * Records whether the system recovered after the last heal, and what the harness did to help. A restart keeps the
 * run from passing. Times are in ns since the run's start.
 */

/** A node that keeps the system from becoming available, with the evidence for that. */
export type StuckNode = { readonly node: string; readonly reason: string }

/** Records that the harness killed and restarted a hung server, as an operator would. */
export type RecoveryStep = StuckNode & { readonly do: 'restart'; readonly timeNs: number }

export type Liveness = {
  /** The time at which all faults were healed. */
  readonly healedNs: number
  /** How long ordeal waited for a sign of recovery before giving up, after the heal and after each restart. */
  readonly withinMs: number
  /**
   * The restarts of hung nodes, in order. The list is empty if the system recovered by itself or no hung node could be
   * identified.
   */
  readonly steps: readonly RecoveryStep[]
  /** The time at which the system was available again. It is absent if the system never recovered. */
  readonly backNs?: number
}

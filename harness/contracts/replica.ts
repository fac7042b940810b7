/** The state of one node's copy of a replicated log. */
export type Replica = {
  readonly node: string
  /** The log, such as 'queue k0', if the system has several. */
  readonly log?: string
  /** The name by which the servers call that log, such as 'k0'. If the replica stays behind, the result quotes their lines about it. */
  readonly key?: string | undefined
  /** The replica must reach the highest index among the replicas of its log. */
  readonly appliedIndex?: number
  /** Why the replica is not in sync, whatever its index is. It is a clause about the node: 'it is not in the ISR of k0'. */
  readonly problem?: string | undefined
}

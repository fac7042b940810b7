/**
 * The contract for administering a real cluster: changing its members, its leader or its version. The runtime orders
 * the calls and retries them. Each call must end within a few seconds. A call that rejects may still have taken effect.
 */

export type Member = {
  /** The member's id in the cluster. A node that rejoins gets a new id. */
  readonly id: string
  readonly node: string
  /** A learner receives the log but does not vote. */
  readonly isLearner: boolean
}

/** Runs a command in a node's container, for what a system offers only through its tools. It rejects if the node is down. */
export type Exec = (
  node: string,
  command: readonly string[],
) => Promise<{ readonly exitCode: number; readonly stdout: string; readonly stderr: string }>

/** Reads and changes the members of a cluster. Each change resolves with the members after the change. */
export interface Membership {
  /**
   * Set this if a membership change only adds or removes a replica of a queue or log on a running server. No server is
   * then stopped or replaced.
   */
  readonly keepsServers?: true
  /** Returns the members, reflecting every change that was committed before the call. */
  members(): Promise<readonly Member[]>
  remove(member: Member): Promise<readonly Member[]>
  addLearner(node: string): Promise<readonly Member[]>
  /**
   * Rejects while a member does not know the learner. Give this if a new server takes its identity from any peer, since one that lags
   * could give it the identity of a removed member.
   */
  confirmKnown?(learner: Member, members: readonly Member[]): Promise<void>
  /** Makes a learner a voting member. Rejects until the learner has caught up. */
  promote(member: Member): Promise<readonly Member[]>
  /** Resolves with the former leader once the given node leads. Rejects if that node was the leader already. */
  transferLeadership(node: string): Promise<string>
}

export interface Versioning {
  /** Returns the version that the node's server reports. The next node is restarted only after this has succeeded. */
  versionOf(node: string): Promise<string>
  /**
   * Prepares a cluster whose nodes all run version `from` for the first restart on version `to`. Rejects until that
   * restart is safe.
   */
  prepare(from: string, to: string): Promise<void>
  /**
   * Switches on what the new version offers, once all nodes run it, and resolves with a description of that. If this method is
   * present, the nodes never return to the first version.
   */
  finalize?(): Promise<string>
}

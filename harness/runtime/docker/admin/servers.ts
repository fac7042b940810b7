/** Defines the operations on a cluster's servers that membership changes and upgrades need. */

export type Replacement = {
  /** The version of the new server. By default a member keeps its own, and a node that joins gets the one that a node was last given. */
  readonly version?: string
  /**
   * The members that the new server joins, including itself. It is absent for a node that was a member from the start.
   */
  readonly joins?: readonly string[]
  readonly keepsData: boolean
}

export interface NodeServers {
  /** Returns true if a fault has killed or paused the node. Only that fault may start it again. */
  isDown(node: string): boolean
  isRunning(node: string): Promise<boolean>
  /** Returns the version of the node's server, or undefined if it has had no other than the cluster's first. */
  changedVersion(node: string): string | undefined
  /** Kills the server, unless a fault has already killed or paused it. */
  kill(node: string): Promise<void>
  /**
   * Stops the server with SIGTERM and starts a new one at its address. Does nothing and returns false if the node is
   * down.
   */
  replace(node: string, replacement: Replacement): Promise<boolean>
}

export type Timing = {
  /**
   * Returns how long the nemesis waits for a membership change or an upgrade to take effect. No other fault begins or
   * ends meanwhile.
   */
  timeoutMs(): number
  /** The delay between retries. */
  readonly retryMs: number
  /** A signal that is aborted when the run is over. */
  readonly signal: AbortSignal
}

/** Records what the disk faults of a run did to real nodes. It does not affect the verdict. */
import type { PowerLossOfNode } from '../faults/disk-faults.ts'

/** A server that exited by itself because of a slow, failing or full disk, and that was started again after that fault. */
export type DiskExit = { readonly node: string; readonly fault: number }

/** A node that did not serve after the last heal. */
export type DownNode = {
  readonly node: string
  /** The observed state of the node's server, such as 'dead, exit code 2'. */
  readonly state: string
  /** The last lines of the node's log, oldest first. */
  readonly lines: readonly string[]
}

export type DiskSummary = {
  /** What each power loss dropped on each node, oldest first. A fault that flaps has several entries for a node. */
  readonly powerLosses: readonly PowerLossOfNode[]
  readonly exits: readonly DiskExit[]
  readonly down: readonly DownNode[]
}

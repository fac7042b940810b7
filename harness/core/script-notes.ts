import type { FoundValue } from './found-value.ts'
import type { Holding, NodeBadge } from './sequence.ts'

/** A scene is the state of the cluster after one step of a script, for a report that has no logs to draw. */
export type Scene = {
  readonly nodes: readonly string[]
  readonly states: { readonly [node: string]: NodeBadge }
  /** Two nodes reach each other only if one of these groups has both. */
  readonly links: readonly (readonly string[])[]
  /** Whether each node holds the value that the script wrote. A node is left out if nothing shows that. */
  readonly write: { readonly [node: string]: Holding }
  /** The names of the client operations, and of the assertions (`facts`), that the report shows with this picture of the cluster. */
  readonly operations: readonly string[]
  readonly facts: readonly string[]
  /** The result of a search of the nodes' files in this step. */
  readonly found?: readonly FoundValue[]
}

/**
 * The notes that a script takes as it runs, stored under `story`. Facts are judged from these notes and the evidence
 * alone.
 */
export type ScriptNotes = {
  /**
   * The nodes that a scenario's script singled out, by label, such as L for the leader and F for the follower that got
   * the entry.
   */
  readonly roles: { readonly [role: string]: string }
  /** The terms and log indexes that the script noted, under names such as T and i. */
  readonly numbers: { readonly [name: string]: number }
  /** The operations that the script noted by name, each as the index of its invocation in the history. */
  readonly operations: { readonly [name: string]: number }
  /** The named steps of the script, such as 'killed L', in order and with their times in ns since the run's start. */
  readonly moments: readonly {
    readonly name: string
    readonly timeNs: number
    readonly sentence?: string
    readonly scene?: Scene
  }[]
}

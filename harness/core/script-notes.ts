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
  readonly moments: readonly { readonly name: string; readonly timeNs: number; readonly sentence?: string }[]
}

/** Traces how the nodes lost the log entry of a client's write. */
import type { CopyChange, InsideRecord } from '../../harness/core/results/inside-record.ts'

export type EntryCopies = {
  readonly index: number
  /** The number of nodes in the cluster. */
  readonly of: number
  /** The number of nodes that held the entry, at each time that it changed. The list is never empty. */
  readonly counts: readonly { readonly timeNs: number; readonly nodes: number }[]
  /** The first time that a node lost the entry and never got it back. */
  readonly loss: CopyChange
  /** All nodes that lost the entry permanently in the same way as in `loss`. */
  readonly losers: readonly string[]
}

/** Returns whether a write as it appears in a log ('r/k1=28') is this client write ('k1=28'). */
export function isWrite(logged: string, write: string): boolean {
  return logged === write || logged.endsWith(`/${write}`)
}

/** Returns the history of the write's log entry, or undefined if no node lost it permanently. */
export function entryCopies({ tracked = [], nodes }: InsideRecord, write: string): EntryCopies | undefined {
  const entry = tracked.findLast(({ what }) => isWrite(what, write))
  if (entry === undefined) return undefined
  const { index, changes } = entry
  const isLast = (change: CopyChange) => changes.findLast(({ node }) => node === change.node) === change
  const losses = changes.filter((change) => change.how !== 'appended' && isLast(change))
  const [loss] = losses
  if (loss === undefined) return undefined
  let holders = 0
  const counts = changes.map(({ timeNs, how }) => {
    holders += how === 'appended' ? 1 : -1
    return { timeNs, nodes: holders }
  })
  const losers = losses
    .filter(({ how, isDropped }) => how === loss.how && isDropped === loss.isDropped)
    .map(({ node }) => node)
  return { index, of: nodes.length, counts, loss, losers: losers.sort() }
}

/** How the nodes lost the log entry of a client's write. */
import type { CopyChange, InsideRecord } from '../../harness/core/results/inside-record.ts'

export type EntryCopies = {
  readonly index: number
  /** The number of nodes. */
  readonly of: number
  /** How many nodes had the entry from each time on; not empty. */
  readonly counts: readonly { readonly timeNs: number; readonly nodes: number }[]
  /** The first loss that lasted. */
  readonly loss: CopyChange
  /** All nodes that lost it in that way. */
  readonly losers: readonly string[]
}

/** Whether a write, as a log words it ('r/k1=28'), is this one ('k1=28'). */
export function isWrite(logged: string, write: string): boolean {
  return logged === write || logged.endsWith(`/${write}`)
}

/** Undefined if no node lost the entry for good. */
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
  const losers = losses.filter(({ how }) => how === loss.how).map(({ node }) => node)
  return { index, of: nodes.length, counts, loss, losers: losers.sort() }
}

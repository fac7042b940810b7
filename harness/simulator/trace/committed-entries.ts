/**
 * Remembers, for each index, the first entry that any node committed or applied there. A node that commits or applies a
 * different entry at that index is a contradiction, whichever of the two is right.
 */
import type { EntryId } from '../../core/raft/message.ts'
import { commandAt, type NodeNow, sameEntry } from './node-now.ts'

export type Committed = {
  readonly id: EntryId
  readonly by: NodeNow
  /** True if the node applied the entry without knowing that it was committed. */
  readonly onlyApplied: boolean
}

/** The number of indexes to remember. Lower ones are forgotten, because every node applied them long ago. */
const REMEMBERED_MAX = 20_000

export class CommittedEntries {
  readonly #first = new Map<number, Committed>()
  #highest = 0

  /** The highest index that any node has committed or applied. */
  get highest(): number {
    return this.#highest
  }

  at(index: number): Committed | undefined {
    return this.#first.get(index)
  }

  /**
   * Records that the node committed or applied its entries from `from` to `to`. Returns the first remembered entry that
   * they contradict.
   */
  take(node: NodeNow, from: number, to: number): Committed | undefined {
    let contradicted: Committed | undefined
    for (let index = Math.max(from, node.log.snapshot.index + 1); index <= to; index++) {
      const term = node.log.termAt(index)
      if (term === undefined) break
      const known = this.#first.get(index)
      if (known === undefined) this.#remember({ id: { term, index }, by: node, onlyApplied: index > node.commit })
      else if (!holds(node, known)) contradicted ??= known
      else if (known.onlyApplied && index <= node.commit) this.#remember({ ...known, by: node, onlyApplied: false })
    }
    return contradicted
  }

  /** Returns the first committed entry that the node's log lacks. Entries covered by its snapshot count as present. */
  missingIn(node: NodeNow): Committed | undefined {
    for (let index = node.log.snapshot.index + 1; index <= this.#highest; index++) {
      const known = this.#first.get(index)
      if (known !== undefined && !holds(node, known)) return known
    }
    return undefined
  }

  #remember(committed: Committed): void {
    const { index } = committed.id
    this.#first.set(index, committed)
    this.#highest = Math.max(this.#highest, index)
    this.#first.delete(index - REMEMBERED_MAX)
  }
}

/** Returns a phrase such as 'n1 had applied' or 'n1 had committed'. It uses 'it' if that node is `node` itself. */
export function whoCommitted({ by, onlyApplied }: Committed, node: string): string {
  return `${by.node === node ? 'it' : by.node} had ${onlyApplied ? 'applied' : 'committed'}`
}

/**
 * Returns true if the node's log contains the committed entry. If either log is compacted there, only the terms are
 * compared.
 */
export function holds({ log }: NodeNow, { id: { term, index }, by }: Committed): boolean {
  if (log.termAt(index) !== term) return false
  return commandAt(by.log, index) === undefined || sameEntry(log, by.log, index)
}

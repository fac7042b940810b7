/**
 * Records what transactions wrote, and what each node showed after the last heal. The final reads and their checker both use it, so they
 * agree on which reads are due.
 */
import type { Statement } from '../isolation.ts'
import type { TxnCall, TxnWrite } from './missing-writes.ts'

export type LedgerTxn = TxnCall & { readonly statements: readonly Statement[] }
export type TxnRead = TxnCall & { readonly value: Statement[2] }

/** The positions of a node's first and last successful transaction after the last heal. */
export type ServingSpan = { readonly first: number; readonly last: number }

export class CommitLedger {
  /** The writes of each key, whatever their outcome. */
  readonly writes = new Map<number, TxnWrite[]>()
  readonly spans = new Map<string, ServingSpan>()
  readonly #reads = new Map<number, TxnRead[]>()

  constructor(transactions: Iterable<LedgerTxn>, healedAt: number) {
    for (const { statements, node, start, end, outcome } of transactions) {
      const isServed = outcome === 'ok' && start > healedAt
      if (isServed) this.spans.set(node, servedAt(end, this.spans.get(node)))
      for (const [f, key, value] of statements) {
        if (f !== 'r') add(this.writes, key, { node, start, end, outcome, f, value })
        else if (isServed) add(this.#reads, key, { node, start, end, outcome, value })
      }
    }
  }

  /** Returns the reads of a key that began after the last heal and after its last write, oldest first. */
  lastReads(key: number): readonly TxnRead[] {
    const written = (this.writes.get(key) ?? []).reduce((last, { end }) => Math.max(last, end), -1)
    return (this.#reads.get(key) ?? []).filter(({ start }) => start > written).sort((a, b) => a.start - b.start)
  }
}

export function servedAt(
  position: number,
  { first = position, last = position }: Partial<ServingSpan> = {},
): ServingSpan {
  return { first: Math.min(first, position), last: Math.max(last, position) }
}

/** Some stores serve only through their leader. So a node no longer counts if it fell silent before another one began to serve. */
export function servingNodes(spans: ReadonlyMap<string, ServingSpan>): readonly string[] {
  const newest = Math.max(...[...spans.values()].map(({ first }) => first))
  return [...spans].flatMap(([node, { last }]) => (last >= newest ? [node] : []))
}

function add<Item>(lists: Map<number, Item[]>, key: number, item: Item): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else list.push(item)
}

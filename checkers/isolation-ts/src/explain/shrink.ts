/**
 * Reduces a history to some of its transactions, in order to find a minimal violation. Removing a transaction also
 * blanks out whatever others may have read from it, so a valid history stays valid. A violation in the reduced history
 * therefore proves one in the whole history.
 */
import type { Meter } from '../budget.ts'
import { Graph, group } from '../graph.ts'
import type { Operation, Scalar, Transaction } from '../history.ts'
import { IndexedHistory, type Key } from '../indexed/indexed-history.ts'
import { NO_WRITE } from '../indexed/writes.ts'

/** Returns the history reduced to `txns`, which must be in ascending order. Operations keep their indexes. */
export function partOf(whole: IndexedHistory, txns: readonly number[]): IndexedHistory {
  const kept = new Set(txns)
  const keepsWriters = (key: Key, value: Scalar) => {
    let write = whole.writes.find(key.id, value)
    while (write !== NO_WRITE && kept.has(whole.writes.txn(write))) write = whole.writes.repeats[write] as number
    return write === NO_WRITE
  }
  const isWhole = new Map<Key, boolean>()
  const restrict = (op: Operation): Operation => {
    const [f, name, value] = op
    if (f !== 'r' || value === undefined) return op
    const key = whole.keyNamed(name)
    if (Array.isArray(value)) return [f, name, value.filter((element) => keepsWriters(key, element))]
    if (key.kind !== 'counter') return keepsWriters(key, value as Scalar) ? op : [f, name]
    if (!isWhole.has(key))
      isWhole.set(
        key,
        whole.writersOf(key).every((txn) => kept.has(txn)),
      )
    return isWhole.get(key) === true ? op : [f, name]
  }
  const history = txns
    .map((txn) => whole.history[txn] as Transaction)
    .map((transaction) => ({ ...transaction, ops: transaction.ops.map(restrict) }))
  return new IndexedHistory(history, whole.initial)
}

/**
 * Returns all transactions, sorted by their distance along read and session edges from the ones suspected of the
 * violation.
 */
export function nearestFirst(whole: IndexedHistory, suspects: readonly number[], meter: Meter): number[] {
  const graph = new Graph(whole.history.length, meter)
  const latest = new Map<Transaction['session'], number>()
  whole.history.forEach(({ ops, session, status }, txn) => {
    if (status === 'aborted') return
    for (const [f, name, value] of ops) {
      if (f !== 'r') continue
      const key = whole.keyNamed(name)
      if (key.kind === 'counter') continue
      const write = whole.writes.find(key.id, Array.isArray(value) ? value.at(-1) : value)
      if (write !== NO_WRITE) graph.add(whole.writes.txn(write), txn)
    }
    graph.add(latest.get(session) ?? txn, txn)
    latest.set(session, txn)
  })
  const directions = [graph.predecessors(), graph.successors()]
  const ranked = new Set(suspects)
  for (const txn of ranked)
    for (const neighbours of directions) for (const next of group(neighbours, txn)) ranked.add(next)
  for (const txn of whole.history.keys()) ranked.add(txn)
  return [...ranked]
}

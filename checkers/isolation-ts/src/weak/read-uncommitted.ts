/**
 * Decides Adya's PL-1: writes form no cycle (G0). Only lists show an order of writes, and a read may return what any
 * transaction wrote. As in Elle, a transaction of unknown outcome takes part if a read shows one of its appends.
 */
import type { Meter } from '../budget.ts'
import { type Decision, isRefutation, refutedBy } from '../decision.ts'
import { Events } from '../events.ts'
import type { ReadValue, Scalar } from '../history.ts'
import { COMMITTED, READ, REGISTER } from '../indexed/columns.ts'
import type { IndexedHistory, Key } from '../indexed/indexed-history.ts'
import { NO_WRITE } from '../indexed/writes.ts'
import type { Guarantee } from '../levels.ts'
import { AppendOrder } from '../reads/append-order.ts'
import { addedTo, elementsOf, fitsUnwritten, garbageOf, type Problem } from '../reads/read.ts'

export function decideReadUncommitted(indexed: IndexedHistory, guarantee: Guarantee, meter: Meter): Decision {
  const { columns, writes, initialCodes } = indexed
  const { kinds, keys, codes, txns, statuses } = columns
  const possible = [...columns.committed, ...columns.unknown].sort((a, b) => a - b)
  const events = new Events(indexed, possible, guarantee, meter)
  const appends = new AppendOrder(indexed)
  /**
   * Returns the next read that needs the full validity check, or -1. It skips reads of registers that return an initial
   * or written value.
   */
  const nextAfter = (last: number): number => {
    for (let row = last + 1; row < kinds.length; row++) {
      if (kinds[row] !== READ || statuses[txns[row] as number] !== COMMITTED) continue
      const key = keys[row] as number
      if ((writes.kinds[key] as number) > REGISTER) return row
      if (codes[row] !== initialCodes[key] && writes.findCode(key, codes[row] as number) === NO_WRITE) return row
    }
    return -1
  }
  for (let row = nextAfter(0); row !== -1; row = nextAfter(row)) {
    const txn = txns[row] as number
    const key = indexed.key(keys[row] as number)
    const value = columns.operation(row)[2] as ReadValue
    const problem = problemOf(indexed, key, value)
    if (problem !== undefined) return refutedBy({ ...problem, txn, op: row - (columns.starts[txn] as number) })
    for (const { from, to } of appends.read(key, value)) events.graph.add(from, to)
  }
  for (const { from, to } of appends.unread()) events.graph.add(from, to)
  if (guarantee.realTime) events.addRealTime()
  const order = events.order()
  if (isRefutation(order)) return order
  return { order: events.witness(order).order.filter((txn) => statuses[txn] === COMMITTED || appends.unknown.has(txn)) }
}

function problemOf({ writes }: IndexedHistory, key: Key, read: ReadValue): Problem | undefined {
  if (key.kind === 'unwritten') return fitsUnwritten(key, read) ? undefined : garbageOf(read)
  if (key.kind === 'counter') return garbageUnless(addedTo(key, read) !== undefined)
  if (key.kind === 'register')
    return garbageUnless(read === key.initial || writes.find(key.id, read as Scalar) !== NO_WRITE)
  const elements = elementsOf(read)
  const seen = new Set<Scalar>()
  for (const value of elements ?? []) {
    if (writes.find(key.id, value) === NO_WRITE) return { name: 'garbage-read', value }
    if (seen.has(value)) return { name: 'duplicate-elements', value }
    seen.add(value)
  }
  return garbageUnless(elements !== undefined)
}

function garbageUnless(fits: boolean): Problem | undefined {
  return fits ? undefined : { name: 'garbage-read' }
}

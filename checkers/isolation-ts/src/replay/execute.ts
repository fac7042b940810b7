/** Executes the transactions of a witness, from read committed on. A transaction is known by its place in the order. */
import type { Arena } from '../arena.ts'
import type { Witness } from '../decision.ts'
import { type History, isCommitted, type Operation, type ReadValue, type Transaction } from '../history.ts'
import { isAtLeast, type Level } from '../levels.ts'
import { type Execution, forbiddenRead, Sources } from './stale-reads.ts'
import type { Store } from './store.ts'
import { WeakReads } from './weak-reads.ts'

export type Schedule = Pick<Execution, 'previous' | 'sessions'> & {
  readonly witness: Witness
  /** By transaction; -1 if it did not commit. */
  readonly places: Int32Array
  /** By place: how many commits it can see. */
  readonly snapshots: Int32Array
}

/** A read before the first write of its key, when the kind of the key is not yet known. */
type EarlyRead = { readonly place: number; readonly key: number; readonly value: ReadValue }

/** The place of a transaction with a wrong read, or -1. */
export function wrongReader(history: History, level: Level, schedule: Schedule, store: Store, arena: Arena): number {
  const { witness, places, snapshots, previous, sessions } = schedule
  const { keyIds, latest, writers, values } = store
  const firstWrites = arena.ints(snapshots.length + 1).fill(1)
  const firstSources = arena.ints(snapshots.length + 1)
  const sources = new Sources(arena.ints(writers.length))
  const execution = { store, firstWrites, sources, firstSources, previous, sessions }
  const weak = isAtLeast(level, 'prefix') ? undefined : new WeakReads(execution, level, witness, places)
  const namesSources = (witness.readsFrom ?? []).length > 0
  const early: EarlyRead[] = []
  const canRead = (place: number, op: number, key: number, value: ReadValue): boolean => {
    if (latest[key] === 0) return early.push({ place, key, value }) > 0
    if (writers[latest[key] as number] === place && values[latest[key] as number] === value) return true
    return weak?.canRead(place, op, key, value) ?? isInSnapshot(store, place, snapshots[place] as number, key, value)
  }
  const wrong = witness.order.findIndex((txn, place) => {
    const { ops } = history[txn] as Transaction
    for (let at = 0; at < ops.length; at++) {
      const op = ops[at] as Operation
      const key = keyIds.of(op[1])
      const value = op[2]
      const write = latest[key] as number
      if (op[0] !== 'r') store.write(place, key, op[0], op[2])
      else if (value === undefined) continue
      else if (values[write] === value && (writers[write] as number) < (snapshots[place] as number) && !namesSources)
        sources.push(writers[write] as number)
      else if (!canRead(place, at, key, value)) return true
    }
    firstWrites[place + 1] = store.count + 1
    // Below causal, sources matter only to the stale reads of their reader. Those of all lists would fill the memory.
    if (level !== 'causal' && weak?.lastStaleReader !== place) sources.count = firstSources[place] as number
    firstSources[place + 1] = sources.count
    return false
  })
  if (wrong !== -1) return wrong
  const stale = weak && forbiddenRead(weak.stale, level, execution)
  return stale?.reader ?? wrongEarlyReader(history, store, early)
}

function isInSnapshot(store: Store, place: number, snapshot: number, key: number, value: ReadValue): boolean {
  const object = store.object(key)
  const own = object.writesOf(place)
  const version = object.versionAt(snapshot)
  // A list with the reader's own appends is the beginning of the version that it commits.
  if (object.f === 'append' && own.length > 0 && version !== object.versionAt(place)) return false
  return object.returns(version, own, value)
}

function wrongEarlyReader(history: History, store: Store, early: readonly EarlyRead[]): number {
  if (early.length === 0) return -1
  for (const { ops } of history.filter((transaction) => !isCommitted(transaction)))
    for (const op of ops) if (op[0] !== 'r') store.object(store.keyIds.of(op[1])).setKind(op[0])
  return early.find(({ key, value }) => !store.object(key).returns(0, [], value))?.place ?? -1
}

/**
 * Executes the transactions in a claimed commit order and checks their reads, for read committed and all stronger
 * levels.
 */
import { type History, isCommitted, type Operation, type ReadValue, type Transaction } from '../history.ts'
import { isAtLeast, type Level } from '../levels.ts'
import { type Execution, type Resources, Sources } from './execution.ts'
import type { Schedule } from './schedule.ts'
import { forbiddenRead } from './stale-reads.ts'
import type { Store } from './store.ts'
import { WeakReads } from './weak-reads.ts'

/**
 * A read that comes before the first write of its key, when it is not yet known whether the key is a register, list,
 * set or counter.
 */
type EarlyRead = { readonly place: number; readonly key: number; readonly value: ReadValue }

export class Executor {
  readonly #history: History
  readonly #level: Level
  readonly #execution: Execution
  /** The checker of reads for the levels weaker than prefix consistency. It is undefined at the stronger levels. */
  readonly #weak: WeakReads | undefined
  readonly #namesSources: boolean
  readonly #early: EarlyRead[] = []

  constructor(history: History, level: Level, schedule: Schedule, store: Store, { arena, meter }: Resources) {
    const { order, readsFrom = [] } = schedule.witness
    this.#history = history
    this.#level = level
    this.#execution = {
      schedule,
      store,
      meter,
      firstWrites: arena.ints(order.length + 1).fill(1),
      sources: new Sources(arena.ints(store.writers.length)),
      firstSources: arena.ints(order.length + 1),
    }
    this.#weak = isAtLeast(level, 'prefix') ? undefined : new WeakReads(this.#execution, level)
    this.#namesSources = readsFrom.length > 0
  }

  /** Returns the commit position of a transaction with a wrong read, or -1. */
  wrongReader(): number {
    const wrong = this.#execution.schedule.witness.order.findIndex(this.#execute, this)
    if (wrong !== -1) return wrong
    const stale = this.#weak && forbiddenRead(this.#weak.stale, this.#level, this.#execution)
    return stale?.reader ?? this.#wrongEarlyReader()
  }

  /** Executes one transaction, and returns true if it has a wrong read. */
  #execute(txn: number, place: number): boolean {
    const { schedule, store, sources, firstWrites, firstSources } = this.#execution
    const { keyIds, latest, writers, values } = store
    const { ops } = this.#history[txn] as Transaction
    const snapshot = schedule.snapshots[place] as number
    for (let at = 0; at < ops.length; at++) {
      const op = ops[at] as Operation
      const key = keyIds.of(op[1])
      const value = op[2]
      const write = latest[key] as number
      if (op[0] !== 'r') store.write(place, key, op[0], op[2])
      else if (value === undefined) continue
      // This is the fast path for the common read, which returns the last write of a register.
      else if (values[write] === value && (writers[write] as number) < snapshot && !this.#namesSources)
        sources.push(writers[write] as number)
      else if (write === 0) this.#early.push({ place, key, value })
      else if (!this.#canRead(place, at, key, value)) return true
    }
    // Forget which writers this transaction read from, unless it had a stale read or the level is causal. Only the
    // later check of stale reads uses them, and keeping every writer of every list read would fill the memory.
    if (this.#level !== 'causal' && this.#weak?.lastStaleReader !== place) sources.count = firstSources[place] as number
    firstSources[place + 1] = sources.count
    firstWrites[place + 1] = store.count + 1
    return false
  }

  #canRead(place: number, op: number, key: number, value: ReadValue): boolean {
    const { store, schedule } = this.#execution
    const write = store.latest[key] as number
    const isOwnRegister = store.writers[write] === place && store.isRegister(key)
    if (isOwnRegister) return store.values[write] === value
    if (this.#weak !== undefined) return this.#weak.canRead(place, op, key, value)
    const object = store.object(key)
    const own = object.writesOf(place)
    const version = object.versionAt(schedule.snapshots[place] as number)
    // Reject a read of a list that includes the reader's own appends, if another writer committed to the list after the
    // reader's snapshot. The list read must be a prefix of the version that the reader commits.
    if (object.f === 'append' && own.length > 0 && version !== object.versionAt(place)) return false
    return object.returns(version, own, value)
  }

  #wrongEarlyReader(): number {
    if (this.#early.length === 0) return -1
    const { store } = this.#execution
    for (const { ops } of this.#history.filter((transaction) => !isCommitted(transaction)))
      for (const op of ops) if (op[0] !== 'r') store.object(store.keyIds.of(op[1])).setKind(op[0])
    return this.#early.find(({ key, value }) => !store.object(key).returns(0, [], value))?.place ?? -1
  }
}

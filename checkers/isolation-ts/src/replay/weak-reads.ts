/**
 * Checks reads for the levels from read committed to causal, where a read must return committed writes. It records
 * which writers each read saw and missed.
 */
import type { ReadFrom } from '../decision.ts'
import type { ReadValue } from '../history.ts'
import type { Level } from '../levels.ts'
import type { Execution, StaleRead } from './execution.ts'

export class WeakReads {
  /**
   * The reads that missed a write which committed before their transaction. None are recorded at read committed, which
   * allows all of them.
   */
  readonly stale: StaleRead[] = []
  lastStaleReader = -1
  readonly #level: Level
  readonly #execution: Execution
  /**
   * For reads whose value has several possible writers, the writers that the witness claims they saw. They are grouped
   * by the reader's position in the commit order.
   */
  readonly #named: ReadonlyMap<number | undefined, readonly ReadFrom[]>

  constructor(execution: Execution, level: Level) {
    const { witness, places } = execution.schedule
    this.#execution = execution
    this.#level = level
    this.#named = Map.groupBy(witness.readsFrom ?? [], ({ txn }) => places[txn])
  }

  /** Returns true if the read can return `value`. Do not call it for a register that the reader has written. */
  canRead(place: number, op: number, key: number, value: ReadValue): boolean {
    const { store, sources } = this.#execution
    const missed = !store.isRegister(key) || this.#named.size > 0 ? 0 : store.writeAfter(key, value)
    if (missed === 0) return this.#readObject(place, op, key, value)
    this.#miss(place, key, store.writers[missed] as number)
    sources.push(store.writers[store.earlier[missed] as number] as number)
    return true
  }

  #readObject(place: number, op: number, key: number, value: ReadValue): boolean {
    const { store, sources } = this.#execution
    const object = store.object(key)
    const { f } = object
    const own = object.writesOf(place)
    const given = this.#named.get(place)?.find((read) => read.op === op)
    const writers = given?.sources.map((txn) => this.#execution.schedule.places[txn] as number)
    const named = writers?.map((writer) => object.versionAt(writer + 1))
    if (named?.some((version, at) => object.writer(version) !== writers?.[at])) return false
    if (f === 'add' || f === 'inc') return this.#readUnordered(place, key, value, named)
    const latest = object.versionAt(place)
    const state = f === 'w' ? value : Array.isArray(value) ? value.length : 0
    const version = own.length > 0 ? latest : named === undefined ? object.versionWith(state) : (named[0] ?? 0)
    if (version === -1 || version > latest || !object.returns(version, own, value)) return false
    if (version < latest) this.#miss(place, key, object.writer(version + 1))
    for (let seen = f === 'w' ? version : 1; seen <= version; seen++) sources.push(object.writer(seen))
    return true
  }

  /**
   * Checks a read of a set or counter, which may see any subset of the earlier writers, and records which of them it
   * saw and missed.
   */
  #readUnordered(place: number, key: number, value: ReadValue, named: readonly number[] | undefined): boolean {
    const { store, sources } = this.#execution
    const object = store.object(key)
    const latest = object.versionAt(place)
    const claimed = named ?? (Array.isArray(value) ? value : []).map((element) => object.versionThatAdded(element))
    const versions = new Set(claimed)
    const seen = [...versions].filter((version) => version > 0 && version <= latest)
    if (!object.returnsOnly(seen, object.writesOf(place), value)) return false
    const missed = () => object.writersExcept(new Set(seen), latest)
    let first = 1
    while (versions.has(first)) first++
    if (first <= latest) this.#miss(place, key, object.writer(first), missed)
    for (const version of seen) sources.push(object.writer(version))
    return true
  }

  #miss(reader: number, key: number, firstMissed: number, missed?: StaleRead['missed']): void {
    if (this.#level === 'read-committed') return
    this.lastStaleReader = reader
    this.stale.push({ reader, key, firstMissed, missed, sourcesEnd: this.#execution.sources.count })
  }
}

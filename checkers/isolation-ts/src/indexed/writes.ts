/** An index of all writes of a history by key and value. A write is identified by its row number. */
import { type Groups, runningSums } from '../graph.ts'
import type { History, Scalar, Transaction } from '../history.ts'
import { type Columns, READ, SET, UNANSWERED } from './columns.ts'

export const NO_WRITE = 0

export class Writes {
  /** For each operation, read or write, the previous write of the same transaction to the same key. */
  readonly previous: Int32Array
  /** For each write, 1 if its transaction writes the same key again later. */
  readonly isReplaced: Uint8Array
  /** For each write, the previous write of the same value to the same key. */
  readonly repeats: Int32Array
  /** For each transaction, the ids of the keys that it writes. */
  readonly written: Groups
  readonly count: number
  /** For each key, the number of writes to it and to all keys with lower ids. */
  readonly countsUpTo: Int32Array
  /**
   * For each key, the type of object that its first write implies (register, list, set or counter), or READ if it is
   * never written.
   */
  readonly kinds: Uint8Array
  readonly #columns: Columns
  /** The latest write to each key so far. */
  readonly #latest: Int32Array
  /**
   * One hash table for each key, stored back to back, each less than half full. A slot holds a write and the code of
   * its value.
   */
  readonly #slots: Int32Array

  constructor(history: History, columns: Columns) {
    const rows = columns.kinds.length
    const keys = columns.keyIds.names.length
    const { arena } = columns
    this.#columns = columns
    this.countsUpTo = runningSums(columns.writeCounts.slice(0, keys))
    this.count = this.countsUpTo.at(-1) ?? 0
    this.previous = arena.ints(rows)
    this.isReplaced = new Uint8Array(rows)
    this.repeats = arena.ints(rows)
    this.written = { starts: arena.ints(columns.starts.length), items: arena.ints(this.count) }
    this.kinds = new Uint8Array(keys)
    this.#latest = arena.ints(keys)
    // Fill the table before using it, although it is already zero. A fresh memory page costs two page faults if it is
    // read first, and only one if it is written first.
    this.#slots = arena.ints(2 * (2 * this.count + keys)).fill(NO_WRITE)
    history.forEach(this.#addTransaction, this)
  }

  /** Returns the latest write of a value to a key, or NO_WRITE. */
  find(key: number, value: Scalar): number {
    return this.findCode(key, this.#columns.codeOf(value))
  }

  findCode(key: number, code: number): number {
    return this.#slots[this.#slotOf(key, code)] as number
  }

  txn(write: number): number {
    return this.#columns.txns[write] as number
  }

  /** Returns true if this is its transaction's last write to the key. */
  isLast(write: number): boolean {
    return this.isReplaced[write] === 0
  }

  /**
   * Returns true if the key is a set or counter, so that the order of its writes makes no difference. A read of such a
   * key sees a set of writers, not a version.
   */
  commute(key: number): boolean {
    return (this.kinds[key] as number) >= SET
  }

  #addTransaction(_: Transaction, txn: number): void {
    const { kinds, keys, codes, starts } = this.#columns
    const first = starts[txn] as number
    let item = this.written.starts[txn] as number
    for (let row = first, end = starts[txn + 1] as number; row < end; row++) {
      const kind = kinds[row] as number
      const key = keys[row] as number
      const latest = this.#latest[key] as number
      const previous = latest < first ? NO_WRITE : latest
      this.previous[row] = previous
      if (kind === READ || kind === UNANSWERED) continue
      this.#latest[key] = row
      this.isReplaced[previous] = 1
      if (latest === NO_WRITE) this.kinds[key] = kind
      if (previous === NO_WRITE) this.written.items[item++] = key
      const slot = this.#slotOf(key, codes[row] as number)
      this.repeats[row] = this.#slots[slot] as number
      this.#slots[slot] = row
      this.#slots[slot + 1] = codes[row] as number
    }
    this.written.starts[txn + 1] = item
  }

  #slotOf(key: number, code: number): number {
    const slots = this.#slots
    const size = 2 * (this.#columns.writeCounts[key] as number) + 1
    const last = 2 * (this.countsUpTo[key] as number) + key
    const hash = Math.imul(code, 0x61c88647)
    // The XOR with the sign-extending shift clears the hash's sign bit, so the table position `at` is never negative.
    for (let at = hash ^ (hash >> 15); ; at++) {
      at %= size
      const slot = 2 * (last - at)
      if (slots[slot + 1] === code || slots[slot] === NO_WRITE) return slot
    }
  }
}

/** All writes of a history, found by key and value in one hash table. A write is its row. */
import type { Groups } from '../graph.ts'
import type { Scalar } from '../history.ts'
import { type Columns, READ, SET, UNANSWERED } from './columns.ts'

export const NO_WRITE = 0

export class Writes {
  /** By row, also of a read: the last write of the same transaction to the same key before it. */
  readonly previous: Int32Array
  /** By row: 1 if its transaction writes the key again. */
  readonly isReplaced: Uint8Array
  /** By row: the write of the same value to the same key before this one. */
  readonly repeats: Int32Array
  /** By transaction: the ids of the keys that it writes. */
  readonly written: Groups
  /** By key: how many transactions write it. */
  readonly writerCounts: Int32Array
  /** By key: the kind of its first write; READ if it has none. */
  readonly kinds: Uint8Array
  readonly #columns: Columns
  /** By key. */
  readonly #latest: Int32Array
  /** Open addressing; at most half full. */
  readonly #slots: Int32Array

  constructor(columns: Columns) {
    const rows = columns.kinds.length
    const keys = columns.keyIds.names.length
    this.#columns = columns
    this.previous = new Int32Array(rows)
    this.isReplaced = new Uint8Array(rows)
    this.repeats = new Int32Array(rows)
    this.written = { starts: new Int32Array(columns.starts.length), items: new Int32Array(columns.writeCount) }
    this.writerCounts = new Int32Array(keys)
    this.kinds = new Uint8Array(keys)
    this.#latest = new Int32Array(keys)
    // A page that is read before it is written takes two page faults, so the table is filled first.
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(2 * columns.writeCount + 1))).fill(NO_WRITE)
    columns.statuses.forEach(this.#addTransaction, this)
  }

  /** The latest write of a value to a key. */
  find(key: number, value: Scalar): number {
    return this.findCode(key, this.#columns.codeOf(value))
  }

  findCode(key: number, code: number): number {
    return this.#slots[this.#slotOf(key, code)] as number
  }

  txn(write: number): number {
    return this.#columns.txns[write] as number
  }

  /** Whether its transaction writes the key no more. */
  isLast(write: number): boolean {
    return this.isReplaced[write] === 0
  }

  /** Whether the order of the writes of a key makes no difference. A read of it sees a set of writers, not a version. */
  commute(key: number): boolean {
    return (this.kinds[key] as number) >= SET
  }

  #addTransaction(_: number, txn: number): void {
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
      if (previous === NO_WRITE) {
        this.written.items[item++] = key
        this.writerCounts[key] = (this.writerCounts[key] as number) + 1
      }
      const slot = this.#slotOf(key, codes[row] as number)
      this.repeats[row] = this.#slots[slot] as number
      this.#slots[slot] = row
    }
    this.written.starts[txn + 1] = item
  }

  #slotOf(key: number, code: number): number {
    const { keys, codes } = this.#columns
    const slots = this.#slots
    const mask = slots.length - 1
    const hash = Math.imul(Math.imul(key, 0x61c88647) ^ code ^ (code >> 16), 0x7a143595)
    for (let slot = hash ^ (hash >> 15); ; ) {
      slot = (slot + 1) & mask
      const write = slots[slot] as number
      if ((((keys[write] as number) ^ key) | ((codes[write] as number) ^ code)) === 0 || write === NO_WRITE) return slot
    }
  }
}

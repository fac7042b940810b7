/** The sources of the reads whose sources are known. A read is its row. */
import type { IndexedHistory } from '../indexed/indexed-history.ts'
import { INITIAL, NONE, type Read } from './read.ts'

/** In place of a source: the row is a write, or a read whose sources are not known or do not matter. */
export const NO_READ = -2

export class Reads {
  /** By row: the last source, INITIAL or NO_READ. For a read of a register it suffices to set this. */
  readonly from: Int32Array
  /** By row: how many sources it has before the last one. */
  readonly earlierCounts: Int32Array
  /** By row: where its sources stand in `#lists`. */
  readonly #listOf: Int32Array
  readonly #lists: (readonly number[])[]
  readonly #indexed: IndexedHistory

  /** It starts with a copy of the `known` reads. */
  constructor(indexed: IndexedHistory, known?: Reads) {
    const { arena } = indexed.columns
    const rows = indexed.columns.kinds.length
    this.#indexed = indexed
    this.from = known ? known.from.slice() : arena.ints(rows).fill(NO_READ)
    this.earlierCounts = known ? known.earlierCounts.slice() : arena.ints(rows)
    this.#listOf = known ? known.#listOf.slice() : arena.ints(rows)
    this.#lists = known ? known.#lists.slice() : []
  }

  add({ txn, op, from, sources, count }: Read): void {
    const row = (this.#indexed.columns.starts[txn] as number) + op
    this.from[row] = from
    if (count < 2) return
    this.earlierCounts[row] = count - 1
    this.#listOf[row] = this.#lists.push(sources) - 1
  }

  get hasSeveralSources(): boolean {
    return this.#lists.length > 0
  }

  /** One of the sources before the last one. */
  earlierSource(row: number, at: number): number {
    return this.#sourceList(row)[at] as number
  }

  get(row: number): Read {
    const { txns, starts, keys } = this.#indexed.columns
    const txn = txns[row] as number
    const from = this.from[row] as number
    const count = from === INITIAL ? 0 : (this.earlierCounts[row] as number) + 1
    const sources = count === 0 ? NONE : count === 1 ? [from] : this.#sourceList(row)
    return { txn, op: row - (starts[txn] as number), key: this.#indexed.key(keys[row] as number), sources, count, from }
  }

  all(): Read[] {
    return [...this.from.keys()].filter((row) => this.from[row] !== NO_READ).map((row) => this.get(row))
  }

  #sourceList(row: number): readonly number[] {
    return this.#lists[this.#listOf[row] as number] as readonly number[]
  }
}

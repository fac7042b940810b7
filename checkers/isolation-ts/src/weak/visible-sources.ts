/**
 * Enforces the rule that once a read has seen a transaction, the reader's other reads must see that transaction's
 * writes too: the later reads under monotonic read committed, and all reads under read atomic.
 */
import type { Meter } from '../budget.ts'
import { firstIndex } from '../first-index.ts'
import type { Observation } from '../reads/observe.ts'
import { NO_READ } from '../reads/reads.ts'
import type { Demands } from './demands.ts'

/**
 * One binary search among the writers of a key costs about as much as iterating over this many keys that a transaction
 * wrote. The ratio decides which of the two is used.
 */
const SEARCH_COST = 8

export class VisibleSources {
  readonly #observation: Observation
  readonly #toAllReads: boolean
  readonly #demands: Demands
  readonly #meter: Meter
  /** For each writer, the last transaction that saw it. */
  readonly #seenBy: Int32Array
  /**
   * The reads processed so far, as one linked list for each key: start at `#latestRead[key]`, then follow
   * `#earlierRead[read]`.
   */
  readonly #latestRead: Int32Array
  readonly #earlierRead: Int32Array

  constructor(observation: Observation, to: 'all reads' | 'later reads', demands: Demands, meter: Meter) {
    this.#observation = observation
    this.#toAllReads = to === 'all reads'
    this.#demands = demands
    this.#meter = meter
    this.#seenBy = new Int32Array(observation.indexed.history.length).fill(-1)
    this.#latestRead = new Int32Array(observation.indexed.keyCount)
    this.#earlierRead = new Int32Array(observation.reads.from.length)
  }

  showAll(): void {
    this.#observation.participants.forEach(this.#showTo, this)
  }

  #showTo(txn: number): void {
    const { indexed, reads } = this.#observation
    const { keys, starts } = indexed.columns
    const first = starts[txn] as number
    const end = starts[txn + 1] as number
    for (let read = first; read < end; read++) {
      if (reads.from[read] === NO_READ) continue
      this.#earlierRead[read] = this.#latestRead[keys[read] as number] as number
      this.#latestRead[keys[read] as number] = read
    }
    for (let read = first; read < end; read++) {
      for (let left = reads.earlierCounts[read] as number; left >= 0; left--) {
        const writer = left === 0 ? (reads.from[read] as number) : reads.earlierSource(read, left - 1)
        if (writer < 0 || this.#seenBy[writer] === txn) continue
        this.#seenBy[writer] = txn
        this.#meter.spend(this.#show(writer, this.#toAllReads ? first : read, end, read))
      }
    }
  }

  /**
   * Requires a transaction's reads from operation `first` up to, but not including, `end` to see what `writer` wrote to
   * their keys. The read `seenAt` already saw that writer, and may be skipped. Returns the cost in budget steps.
   */
  #show(writer: number, first: number, end: number, seenAt: number): number {
    const { starts, items } = this.#observation.indexed.writes.written
    const itemsEnd = starts[writer + 1] as number
    const size = itemsEnd - (starts[writer] as number)
    // If the writer wrote far more keys than the reader reads, iterate over the reads instead, and check whether the
    // writer wrote each one's key. A transaction that fills the whole database must not be scanned once for each
    // reader.
    if (size > SEARCH_COST * (end - first)) return this.#showBySearch(writer, first, end)
    let cost = size
    for (let item = itemsEnd - size; item < itemsEnd; item++) {
      let read = this.#latestRead[items[item] as number] as number
      for (; read >= first; read = this.#earlierRead[read] as number, cost++)
        if (read !== seenAt) this.#demands.mustSee(read, writer)
    }
    return cost
  }

  #showBySearch(writer: number, first: number, end: number): number {
    const { indexed, reads, writersOf } = this.#observation
    for (let read = first; read < end; read++) {
      if (reads.from[read] === NO_READ) continue
      const { all } = writersOf(indexed.key(indexed.columns.keys[read] as number))
      if (all[firstIndex(0, all.length, (at) => (all[at] as number) >= writer)] === writer)
        this.#demands.mustSee(read, writer)
    }
    return end - first
  }
}

/**
 * Derives the constraints of causal consistency, where a read must see the writes of all causal ancestors of its
 * transaction. The transactions are split into chains (paths of the dependency graph), and a vector clock says how much
 * of each chain precedes a transaction. Without sessions there can be thousands of chains, so one pass handles only
 * some of them.
 */
import type { Meter } from '../budget.ts'
import { firstIndex } from '../first-index.ts'
import { type Graph, type Links, marked, NO_EDGE, type Paths } from '../graph.ts'
import type { Observation } from '../reads/observe.ts'
import { INITIAL } from '../reads/read.ts'
import { NO_READ } from '../reads/reads.ts'
import type { Demands } from './demands.ts'

const PATHS_PER_PASS = 32

/**
 * Adds the constraints that follow because each read must see the writes of all causal ancestors of its transaction.
 * `order` is a topological order of the graph.
 */
export function showAncestors(
  observation: Observation,
  graph: Graph,
  order: Int32Array,
  demands: Demands,
  meter: Meter,
): void {
  const { starts } = observation.indexed.writes.written
  // Take a snapshot of the edges now, while the graph holds only session and read-from edges. The edges between writers
  // that are added below constrain the commit order, but must not count as causality.
  const causes = graph.links()
  const cost = graph.nodes + graph.edges + observation.indexed.readCount
  const ancestors = marked(causes.from.subarray(0, graph.edges), graph.nodes)
  const writes = (txn: number) => starts[txn] !== starts[txn + 1]
  const paths = graph
    .paths(ancestors)
    .map((path) => path.filter(writes))
    .filter((path) => path.length > 0)
  for (let first = 0; first < paths.length; first += PATHS_PER_PASS) {
    const some = paths.slice(first, first + PATHS_PER_PASS)
    meter.spend(some.length * cost)
    new Pass(observation, causes, some, demands, meter).run(order)
  }
}

/**
 * Makes each read see its causal ancestors, considering only the writers on a few chains (paths of the dependency
 * graph). Those writers are numbered from 1, chain by chain and in causal order. That number is a writer's rank.
 */
class Pass {
  readonly #observation: Observation
  readonly #causes: Links
  readonly #demands: Demands
  readonly #meter: Meter
  readonly #width: number
  /**
   * Writers are numbered from 1 in this pass. `#writers` maps such a number to the transaction's index in the history,
   * and `#pathOf` to the vector clock entry of the chain of transactions that it belongs to.
   */
  readonly #writers = [INITIAL]
  readonly #pathOf: Uint8Array
  /**
   * Maps a transaction's index in the history to its index in `#writers` (its rank), or to 0 if this pass does not
   * handle it as a writer.
   */
  readonly #rankOf: Int32Array
  /**
   * The vector clocks, one for each transaction, with one entry for each chain of writers. An entry holds the index in
   * `#writers` of the chain's last writer that causally precedes the transaction. The clock of transaction `t` is in
   * row `t + 1`, and row 0 is for INITIAL.
   */
  readonly #clocks: Int32Array
  /**
   * The writers of each key, as indexes into `#writers`, in descending order. Those of a key run from `#firsts[key]` up
   * to, but not including, `#ends[key]`.
   */
  readonly #ranks: Int32Array
  readonly #firsts: Int32Array
  readonly #ends: Int32Array
  /**
   * In `#ranks`, the writers of one key that belong to the same chain of transactions are adjacent. For each entry,
   * this holds the index at which its group ends, so that a loop can skip the group.
   */
  readonly #pathEnds: Int32Array

  constructor(observation: Observation, causes: Links, paths: Paths, demands: Demands, meter: Meter) {
    const { history, writes } = observation.indexed
    this.#observation = observation
    this.#causes = causes
    this.#demands = demands
    this.#meter = meter
    this.#width = paths.length
    this.#pathOf = new Uint8Array(history.length + 1)
    this.#rankOf = new Int32Array(history.length)
    // Fill the clocks before using them, although they are already zero. A fresh memory page costs two page faults if
    // it is read first, and only one if it is written first.
    this.#clocks = new Int32Array((history.length + 1) * paths.length).fill(0)
    this.#ranks = new Int32Array(writes.count)
    this.#pathEnds = new Int32Array(writes.count)
    this.#ends = writes.countsUpTo
    this.#firsts = this.#ends.slice()
    for (const [path, writers] of paths.entries()) {
      this.#pathOf.fill(path, this.#writers.length)
      writers.forEach(this.#addWriter, this)
    }
  }

  run(order: Int32Array): void {
    order.forEach(this.#setClock, this)
    this.#observation.participants.forEach(this.#show, this)
  }

  #addWriter(txn: number, placeOnPath: number): void {
    const { starts, items } = this.#observation.indexed.writes.written
    const rank = this.#writers.push(txn) - 1
    this.#rankOf[txn] = rank
    for (let item = starts[txn] as number; item < (starts[txn + 1] as number); item++) {
      const key = items[item] as number
      const next = (this.#firsts[key] as number)--
      const isOnPath = next !== this.#ends[key] && (this.#ranks[next] as number) >= rank - placeOnPath
      this.#ranks[next - 1] = rank
      this.#pathEnds[next - 1] = isOnPath ? (this.#pathEnds[next] as number) : next
    }
  }

  /** Computes the vector clock of a transaction. The clocks of its direct predecessors must already be set. */
  #setClock(txn: number): void {
    const { latest, earlier, from } = this.#causes
    const clocks = this.#clocks
    const width = this.#width
    const own = (txn + 1) * width
    for (let edge = latest[txn] as number; edge !== NO_EDGE; edge = earlier[edge] as number) {
      const cause = from[edge] as number
      const rank = this.#rankOf[cause] as number
      const entry = own + (this.#pathOf[rank] as number)
      if (rank !== 0 && rank <= (clocks[entry] as number)) continue
      if (rank !== 0) clocks[entry] = rank
      for (let at = own, other = (cause + 1) * width; at < own + width; at++, other++) {
        // This takes the maximum without a branch. Math.max branches, and the processor cannot predict that branch
        // here.
        const lead = (clocks[at] as number) - (clocks[other] as number)
        clocks[at] = (clocks[at] as number) - (lead & (lead >> 31))
      }
    }
  }

  #show(txn: number): void {
    const { indexed, reads } = this.#observation
    const { starts, keys } = indexed.columns
    const clocks = this.#clocks
    const ranks = this.#ranks
    const pathEnds = this.#pathEnds
    const pathOf = this.#pathOf
    const reader = (txn + 1) * this.#width
    for (let read = starts[txn] as number; read < (starts[txn + 1] as number); read++) {
      const from = reads.from[read] as number
      if (from === NO_READ) continue
      const key = keys[read] as number
      const source = indexed.writes.commute(key) ? 0 : (from + 1) * this.#width
      const sourceRank = source === 0 ? 0 : (this.#rankOf[from] as number)
      for (
        let first = this.#firsts[key] as number, last = this.#ends[key] as number;
        first < last;
        first = pathEnds[first] as number
      ) {
        const highest = ranks[first] as number
        const lowest = ranks[(pathEnds[first] as number) - 1] as number
        const visible = clocks[reader + (pathOf[highest] as number)] as number
        // This is the last writer in this chain of transactions that causally precedes the writer whose value was read.
        // It and its predecessors are already ordered before that writer, so they need no new edge.
        const replaced = clocks[source + (pathOf[highest] as number)] as number
        // Skip this chain's writers of the key if they all causally precede the writer whose value was read, or if none
        // precedes the reader. That is nearly always so, and one test of two sign bits covers both cases.
        if (((highest - replaced - 1) | (visible - lowest)) >= 0 && highest !== sourceRank)
          this.#showOfPath(read, first, replaced, visible)
      }
    }
  }

  /**
   * Requires the read to see the latest writer of its key in one chain of transactions, among those that causally
   * precede the reader (rank at most `visible`) but not the writer that it read from (rank above `replaced`). A read of
   * a set or counter must see all of them.
   */
  #showOfPath(read: number, first: number, replaced: number, visible: number): void {
    const { columns, writes } = this.#observation.indexed
    const ranks = this.#ranks
    const end = this.#pathEnds[first] as number
    const highestVisible = firstIndex(first, end, (at) => (ranks[at] as number) <= visible)
    for (let at = highestVisible; at < end && (ranks[at] as number) > replaced; at++) {
      this.#demands.mustSee(read, this.#writers[ranks[at] as number] as number)
      if (!writes.commute(columns.keys[read] as number)) return
      this.#meter.spend(1)
    }
  }
}

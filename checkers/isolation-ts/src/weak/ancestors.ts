/**
 * Derives the constraints of causal consistency, where a read must see the writes of all ancestors of its transaction.
 * The graph is covered with paths, and a vector clock says how much of each path precedes a transaction. Without
 * sessions there can be thousands of paths, so one pass handles only some of them.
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
  // Take a snapshot of the causal edges now. The edges that `demands` adds later only order the commits, and must not
  // count as causality.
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
 * Applies the causal visibility rule for the writers on a batch of the graph's paths. It numbers those writers path by
 * path, from 1, and that number is a writer's rank.
 */
class Pass {
  readonly #observation: Observation
  readonly #causes: Links
  readonly #demands: Demands
  readonly #meter: Meter
  readonly #width: number
  /**
   * These two arrays are indexed by a writer's number in this pass (its rank): its transaction, and the graph path that
   * it lies on.
   */
  readonly #writers = [INITIAL]
  readonly #pathOf: Uint8Array
  /**
   * For each transaction, its number among the writers on the graph paths that this pass handles, or 0 if it is not one
   * of them.
   */
  readonly #rankOf: Int32Array
  /**
   * The vector clocks: for each transaction and graph path, the number (rank) of the last writer on that path that is
   * an ancestor of the transaction. They are indexed by transaction plus 1, so that INITIAL has the first clock.
   */
  readonly #clocks: Int32Array
  /**
   * The numbers (ranks) of the writers of each key, in descending order. Those of a key run from `#firsts[key]` up to,
   * but not including, `#ends[key]`.
   */
  readonly #ranks: Int32Array
  readonly #firsts: Int32Array
  readonly #ends: Int32Array
  /**
   * For each entry in the list of writers by key (`#ranks`), the index of the next entry that belongs to another graph
   * path or key.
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
    // A page that is read before it is written takes two page faults, so the clocks are filled first.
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
        // This is the last writer on the path that is an ancestor of the writer whose value was read. Writers up to it
        // already precede that writer, so they need no new edge.
        const replaced = clocks[source + (pathOf[highest] as number)] as number
        // Skip the path if its writers all precede the version that was read, or if none is an ancestor of the reader.
        // That is nearly always so, and one test of two sign bits covers both cases.
        if (((highest - replaced - 1) | (visible - lowest)) >= 0 && highest !== sourceRank)
          this.#showOfPath(read, first, replaced, visible)
      }
    }
  }

  /**
   * Requires the read to see the last writer on one path whose number is above `replaced` and at most `visible`. For a
   * set or counter, it must see all writers in that range.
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

/**
 * Under causal consistency, all ancestors of the reader are visible. The graph is covered with paths, and a vector
 * clock says how much of each path precedes a transaction. Without sessions there can be thousands of paths, so one
 * pass handles only some of them.
 */
import type { Meter } from '../budget.ts'
import { firstIndex } from '../first-index.ts'
import { type Graph, type Links, marked, NO_EDGE, type Paths } from '../graph.ts'
import type { Observation } from '../reads/observe.ts'
import { INITIAL } from '../reads/read.ts'
import { NO_READ } from '../reads/reads.ts'
import type { Demands } from './demands.ts'

const PATHS_PER_PASS = 32

/** Makes the ancestors of each reader visible to its reads. `order` is a topological order of the graph. */
export function showAncestors(
  observation: Observation,
  graph: Graph,
  order: Int32Array,
  demands: Demands,
  meter: Meter,
): void {
  const { starts } = observation.indexed.writes.written
  // The edges are copied now, because those that `demands` adds later order the commits but make nothing visible.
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

/** One pass over some paths. It numbers their writers path by path, from 1, and that number is a writer's rank. */
class Pass {
  readonly #observation: Observation
  readonly #causes: Links
  readonly #demands: Demands
  readonly #meter: Meter
  readonly #width: number
  /** These two arrays are indexed by rank: the writer's transaction, and its path. */
  readonly #writers = [INITIAL]
  readonly #pathOf: Uint8Array
  /** The rank of each transaction, or 0 if it is on none of this pass's paths. */
  readonly #rankOf: Int32Array
  /**
   * The vector clocks: for each transaction and path, the highest rank among the transaction's ancestors. They are
   * indexed by transaction plus 1, so that INITIAL has the first clock.
   */
  readonly #clocks: Int32Array
  /**
   * The ranks of the writers of each key, in descending order. Those of a key run from `#firsts[key]` up to, but not
   * including, `#ends[key]`.
   */
  readonly #ranks: Int32Array
  readonly #firsts: Int32Array
  readonly #ends: Int32Array
  /** For each item of `#ranks`, the index of the next item that belongs to another path or key. */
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
        // An ancestor of the read's source already precedes that source, so it needs no new edge.
        const replaced = clocks[source + (pathOf[highest] as number)] as number
        // Nearly always the path's writers are all replaced or all invisible. One test of two sign bits skips both
        // cases.
        if (((highest - replaced - 1) | (visible - lowest)) >= 0 && highest !== sourceRank)
          this.#showOfPath(read, first, replaced, visible)
      }
    }
  }

  /**
   * Makes the highest rank above `replaced` and up to `visible` visible to the read, or all those ranks if the key's
   * writes commute.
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

/**
 * Adds edges that every valid order has. If R read the version of A, another writer B of the key comes before A or after R:
 * where the graph rules out one, the other becomes an edge. This only saves the search work, so it need not find every such
 * edge, and looks at the writers near A and R alone.
 */
import type { Meter } from '../budget.ts'
import { isRefutation, type Refutation } from '../decision.ts'
import type { Events } from '../events.ts'
import { firstIndex } from '../first-index.ts'
import { type Groups, placesIn } from '../graph.ts'
import type { Observation } from '../reads/observe.ts'
import { INITIAL, type OpenRead } from '../reads/read.ts'
import { Reachability } from './reachability.ts'

const PASSES_MAX = 40
/** A scan of writers ends after so many, or after so many in a row whose place is already known. */
const SCAN_MAX = 64
const KNOWN_IN_A_ROW = 4
/** A pass that adds fewer edges than this for each event is the last one. */
const PROGRESS_MIN = 0.001

export type Saturated = { readonly order: Int32Array; readonly reachability: Reachability }

export function saturate(
  events: Events,
  { indexed, writersOf }: Observation,
  open: readonly OpenRead[],
  meter: Meter,
): Saturated | Refutation {
  const { graph } = events
  const readsOfKey = Map.groupBy(open, ({ key }) => key.id)
  const writersOfKey = indexed.keys().map((key) => [...writersOf(key).all])
  let reachability: Reachability | undefined
  for (let pass = 0, added = Number.POSITIVE_INFINITY; ; pass++) {
    const predecessors = graph.predecessors()
    const order = events.likelyOrder(predecessors)
    if (isRefutation(order)) return order
    reachability ??= new Reachability(graph, meter)
    reachability.update(predecessors, order)
    if (pass === PASSES_MAX || added <= PROGRESS_MIN * graph.nodes) return { order, reachability }
    const rules = new Rules(events, reachability, placesIn(order))
    const before = graph.edges
    sortByCommit(writersOfKey, indexed.writes.written, events.witness(order).order)
    writersOfKey.forEach((ofKey, key) => {
      const reads = readsOfKey.get(key) ?? []
      meter.spend(KNOWN_IN_A_ROW * (ofKey.length + reads.length))
      rules.apply(ofKey, reads)
    })
    added = graph.edges - before
  }
}

function sortByCommit(writersOfKey: readonly number[][], { starts, items }: Groups, commits: readonly number[]): void {
  const filled = new Int32Array(writersOfKey.length)
  for (const txn of commits) {
    for (let at = starts[txn] as number; at < (starts[txn + 1] as number); at++) {
      const key = items[at] as number
      const writers = writersOfKey[key] as number[]
      writers[(filled[key] as number)++] = txn
    }
  }
}

class Rules {
  readonly #events: Events
  readonly #reachability: Reachability
  readonly #places: Int32Array

  constructor(events: Events, reachability: Reachability, places: Int32Array) {
    this.#events = events
    this.#reachability = reachability
    this.#places = places
  }

  /** `writers`: of one key, by their commits. Keeps only the reads that may give more edges in a later pass. */
  apply(writers: readonly number[], reads: OpenRead[]): void {
    if (this.#events.excludesWriters) for (let at = 1; at < writers.length; at++) this.#separate(writers, at)
    let kept = 0
    for (const read of reads) if (this.#applyToRead(read, writers)) reads[kept++] = read
    reads.length = kept
  }

  #applyToRead(read: OpenRead, writers: readonly number[]): boolean {
    if (read.from === INITIAL) return this.#laterWriters(read, writers, 0)
    const isOpen = this.#earlierWriters(read, writers, this.#countBefore(writers, this.#events.begin(read.txn)))
    return this.#laterWriters(read, writers, this.#countBefore(writers, this.#events.commit(read.from)) + 1) || isOpen
  }

  #countBefore(writers: readonly number[], event: number): number {
    const place = this.#places[event] as number
    return firstIndex(
      0,
      writers.length,
      (at) => (this.#places[this.#events.commit(writers[at] as number)] as number) >= place,
    )
  }

  /** A writer that precedes the reader precedes the source. Returns whether some writer is still undecided. */
  #earlierWriters({ txn, from }: OpenRead, writers: readonly number[], end: number): boolean {
    const events = this.#events
    const graph = this.#reachability
    const source = events.overwrite(from)
    let added = source
    let isOpen = false
    for (let at = end - 1, known = 0; at >= Math.max(0, end - SCAN_MAX) && known < KNOWN_IN_A_ROW; at--) {
      const commit = events.commit(writers[at] as number)
      if (writers[at] === from) continue
      known = graph.reaches(commit, source) || graph.reaches(commit, added) ? known + 1 : 0
      if (known > 0) continue
      if (graph.reaches(commit, events.begin(txn))) {
        events.graph.add(commit, source)
        added = commit
      } else isOpen = true
    }
    return isOpen
  }

  /** A writer that follows the source follows the reader. Returns whether some writer is still undecided. */
  #laterWriters({ txn, from }: OpenRead, writers: readonly number[], start: number): boolean {
    const events = this.#events
    const graph = this.#reachability
    const reader = events.begin(txn)
    // Otherwise every pass would add the same edges again.
    if (!graph.knows(reader)) return false
    let added = reader
    let isOpen = false
    for (let at = start, known = 0; at < Math.min(writers.length, start + SCAN_MAX) && known < KNOWN_IN_A_ROW; at++) {
      const commit = events.commit(writers[at] as number)
      known = graph.reaches(reader, commit) || graph.reaches(added, commit) ? known + 1 : 0
      if (known > 0) continue
      if (from === INITIAL || graph.reaches(events.overwrite(from), commit)) {
        events.graph.add(reader, commit)
        if (added === reader) added = commit
      } else isOpen = true
    }
    return isOpen
  }

  /** Snapshot isolation: a writer that begins before another one commits also commits before that one begins. */
  #separate(writers: readonly number[], later: number): void {
    const events = this.#events
    const graph = this.#reachability
    const txn = writers[later] as number
    for (let at = later - 1, known = 0; at >= Math.max(0, later - SCAN_MAX) && known < KNOWN_IN_A_ROW; at--) {
      const other = writers[at] as number
      known = graph.reaches(events.commit(other), events.begin(txn)) ? known + 1 : 0
      if (known > 0) continue
      if (graph.reaches(events.begin(other), events.commit(txn)))
        events.graph.add(events.commit(other), events.begin(txn))
      if (graph.reaches(events.begin(txn), events.commit(other)))
        events.graph.add(events.commit(txn), events.begin(other))
    }
  }
}

/**
 * Checks stale reads for the levels from monotonic read committed to causal. A read may miss a committed write only if
 * the writer is not visible to it. A read-only session may lag far behind the others in the order, so the missed writes
 * of a register or list are never listed.
 */
import type { Level } from '../levels.ts'
import type { Execution, StaleRead } from './execution.ts'

/** One lookup in a Set costs about as much as scanning this many writes. */
const LOOKUP_COST = 32

/**
 * Returns a stale read that the level forbids, because it missed a writer that its transaction was required to see.
 * `reads` must be in execution order.
 */
export function forbiddenRead(reads: readonly StaleRead[], level: Level, execution: Execution): StaleRead | undefined {
  if (reads.length === 0) return undefined
  const view = new View(execution, level)
  let wrong: StaleRead | undefined
  if (level === 'causal') for (const some of byChain(reads, execution)) wrong ??= view.againstAncestors(some)
  else for (const some of Map.groupBy(reads, ({ reader }) => reader).values()) wrong ??= view.againstSources(some)
  if (level === 'read-atomic') for (const some of bySession(reads, execution)) wrong ??= view.againstAncestors(some)
  return wrong
}

/**
 * Groups the reads by session. Each group is sorted by position in the session, because a transaction of unknown
 * outcome may commit after later ones.
 */
function bySession(
  reads: readonly StaleRead[],
  { schedule: { previous, sessions } }: Execution,
): Iterable<StaleRead[]> {
  const before = ({ reader }: StaleRead) => previous[reader] as number
  const groups = Map.groupBy(
    reads.filter((read) => before(read) !== -1),
    (read) => sessions[before(read)],
  )
  return [...groups.values()].map((some) => some.sort((a, b) => before(a) - before(b)))
}

/**
 * Groups the reads into chains, in which each transaction is an ancestor of the next. A session continues a chain if
 * its first transaction saw the end of that chain.
 */
function byChain(reads: readonly StaleRead[], { schedule, sources, firstSources }: Execution): Iterable<StaleRead[]> {
  const { previous, sessions } = schedule
  const isContinued = schedule.isContinued.slice()
  const joined = new Map<number, number>()
  const chainOf = (place: number) => joined.get(sessions[place] as number) ?? (sessions[place] as number)
  for (let first = previous.indexOf(-1); first !== -1; first = previous.indexOf(-1, first + 1)) {
    const seen = sources.places.subarray(firstSources[first], firstSources[first + 1])
    const end = seen.reduce((latest, source) => (source > latest && isContinued[source] === 0 ? source : latest), -1)
    if (end === -1) continue
    isContinued[end] = 1
    joined.set(first, chainOf(end))
  }
  return Map.groupBy(reads, ({ reader }) => chainOf(reader)).values()
}

/**
 * The set of transactions whose writes a reader is required to see. It leaves out those that committed before all
 * writers that were missed. The set is reused, and is emptied by incrementing a round counter.
 */
class View {
  readonly #execution: Execution
  readonly #level: Level
  #round = 0
  #reads: readonly StaleRead[] = []
  /**
   * For each position in the commit order, the last round in which that transaction was in the visible set.
   * Incrementing the round therefore empties the set.
   */
  readonly #roundOf: Int32Array
  /**
   * For each key, the last round (one use of the visible set) in which the set held a writer of that key, and the
   * latest of those writers.
   */
  readonly #roundOfKey: Int32Array
  readonly #latestWriter: Int32Array
  /** A cache of the keys written by each transaction with many writes. */
  readonly #keysOf = new Map<number, ReadonlySet<number>>()

  constructor(execution: Execution, level: Level) {
    this.#execution = execution
    this.#level = level
    this.#roundOf = new Int32Array(execution.schedule.previous.length)
    this.#roundOfKey = new Int32Array(execution.store.keyIds.names.length)
    this.#latestWriter = new Int32Array(this.#roundOfKey.length)
  }

  /**
   * Returns a read that missed a writer which other reads of its transaction saw. All `reads` belong to one
   * transaction.
   */
  againstSources(reads: readonly StaleRead[]): StaleRead | undefined {
    const { sources, firstSources } = this.#execution
    const { reader } = reads[0] as StaleRead
    const oldest = reads.reduce((place, { firstMissed }) => Math.min(place, firstMissed), reader)
    let at = firstSources[reader] as number
    this.#startRound(reads)
    return reads.find((read) => {
      const end = this.#level === 'read-atomic' ? (firstSources[reader + 1] as number) : read.sourcesEnd
      for (; at < end; at++) if ((sources.places[at] as number) >= oldest) this.#add(sources.places[at] as number)
      return this.#forbids(read)
    })
  }

  /**
   * Returns a read that missed a write by a causal ancestor of its transaction. All `reads` belong to one session or
   * chain of sessions, so the set of ancestors only grows. At read atomic, only the earlier transactions of the session
   * count as ancestors.
   */
  againstAncestors(reads: readonly StaleRead[]): StaleRead | undefined {
    const oldest = reads.map(({ firstMissed }) => firstMissed)
    for (let at = reads.length - 1; at > 0; at--)
      oldest[at - 1] = Math.min(oldest[at - 1] as number, oldest[at] as number)
    this.#startRound(reads)
    return reads.find((read, at) => {
      if (at === 0 || read.reader !== reads[at - 1]?.reader) this.#addAncestors(read.reader, oldest[at] as number)
      return this.#forbids(read)
    })
  }

  #startRound(reads: readonly StaleRead[]): void {
    this.#round++
    this.#reads = reads
  }

  #addAncestors(reader: number, oldest: number): void {
    const { sources, firstSources } = this.#execution
    const { previous } = this.#execution.schedule
    let steps = 0
    for (const stack = [reader]; stack.length > 0; steps++) {
      const place = stack.pop() as number
      if (place !== reader && !this.#add(place)) continue
      if ((previous[place] as number) >= oldest) stack.push(previous[place] as number)
      if (this.#level !== 'causal') continue
      for (let at = firstSources[place] as number; at < (firstSources[place + 1] as number); at++, steps++)
        if ((sources.places[at] as number) >= oldest) stack.push(sources.places[at] as number)
    }
    this.#execution.meter.spend(steps)
  }

  /** Adds a transaction to the set of those that the reader must see. Returns false if it was in the set already. */
  #add(place: number): boolean {
    if (this.#roundOf[place] === this.#round) return false
    this.#roundOf[place] = this.#round
    const { store, firstWrites } = this.#execution
    const first = firstWrites[place] as number
    const end = firstWrites[place + 1] as number
    this.#execution.meter.spend(Math.min(end - first, LOOKUP_COST * this.#reads.length))
    if (end - first > LOOKUP_COST * this.#reads.length) this.#addLarge(place, store.keys.subarray(first, end))
    else for (let write = first; write < end; write++) this.#addWrite(place, store.keys[write] as number)
    return true
  }

  /**
   * Records the writes of a very large transaction as visible, by looking up only the keys that were read. So a
   * transaction that fills the whole database is not scanned once for each reader.
   */
  #addLarge(place: number, written: Int32Array): void {
    const keys = this.#keysOf.get(place) ?? new Set(written)
    this.#keysOf.set(place, keys)
    for (const { key } of this.#reads) if (keys.has(key)) this.#addWrite(place, key)
  }

  #addWrite(place: number, key: number): void {
    if ((this.#latestWriter[key] as number) < place || this.#roundOfKey[key] !== this.#round)
      this.#latestWriter[key] = place
    this.#roundOfKey[key] = this.#round
  }

  #forbids({ key, firstMissed, missed }: StaleRead): boolean {
    if (this.#roundOfKey[key] !== this.#round || (this.#latestWriter[key] as number) < firstMissed) return false
    return missed === undefined || missed().some((writer) => this.#roundOf[writer] === this.#round)
  }
}

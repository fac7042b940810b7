/**
 * Checks stale reads for the levels from monotonic read committed to causal. A read may miss a committed write only if
 * the level does not require it to see that writer. For a register or list, only the first missed write is stored,
 * because a lagging read-only session may miss very many.
 */
import type { Level } from '../levels.ts'
import type { Execution, StaleRead } from './execution.ts'

/**
 * Looking up a key in a Set costs about as much as iterating over this many writes of a transaction. The ratio decides
 * which of the two is used.
 */
const LOOKUP_COST = 32

/**
 * Returns a stale read that the level forbids, because it missed a writer that its transaction was required to see.
 * `reads` must be sorted by the commit order of their transactions, and within a transaction by operation.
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
 * Groups the reads so that, within a group, each reading transaction causally precedes the next. Each session is such a
 * group. It is appended to another group if its first transaction read from that group's last one.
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
 * The set of transactions whose writes a reader is required to see. Transactions older than every missed write cannot
 * make a read wrong, and are left out. One instance serves many readers, and is emptied by incrementing a round
 * counter.
 */
class View {
  readonly #execution: Execution
  readonly #level: Level
  #round = 0
  #reads: readonly StaleRead[] = []
  /**
   * Stores the set of transactions that the reader must see. A transaction is in the set if the entry at its commit
   * position equals `#round`, so incrementing `#round` empties the set.
   */
  readonly #roundOf: Int32Array
  /**
   * For each key, `#latestWriter` is its last writer among the transactions that the reader must see. That entry is
   * valid only while the key's entry in `#roundOfKey` equals `#round`.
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
   * Records which of the keys that were read a very large transaction wrote. It looks those keys up in a cached Set, so
   * that a transaction that fills the whole database is not scanned once for each reader.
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

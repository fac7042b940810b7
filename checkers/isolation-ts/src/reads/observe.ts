/**
 * Finds the transactions whose writes each read returned, and thereby the transactions of unknown outcome that must
 * have committed. The pass stops at a read that read committed forbids in every order.
 */
import { type Refutation, refutedBy } from '../decision.ts'
import type { ReadValue, Scalar } from '../history.ts'
import { ABORTED, COMMITTED, READ, REGISTER, UNKNOWN } from '../indexed/columns.ts'
import type { IndexedHistory, Key } from '../indexed/indexed-history.ts'
import { NO_WRITE } from '../indexed/writes.ts'
import { ListVersions } from './list-versions.ts'
import {
  type AmbiguousRead,
  addedTo,
  elementsOf,
  fitsUnwritten,
  garbageOf,
  INITIAL,
  NONE,
  type Problem,
  type Read,
  type ReadPlace,
  readOf,
} from './read.ts'
import { Reads } from './reads.ts'

/** The writers of a key, limited to the transactions that committed or may have committed. */
export type Writers = {
  /** All these writers, in ascending order of their index. */
  readonly all: readonly number[]
  /** The writers that reads of a list show, in the order of the list. */
  readonly ordered: readonly number[]
  /** The writers that no read of a list shows. They come after the ordered ones. */
  readonly unordered: readonly number[]
}

export type Observation = {
  readonly indexed: IndexedHistory
  readonly writersOf: (key: Key) => Writers
  readonly reads: Reads
  readonly ambiguous: readonly AmbiguousRead[]
  /**
   * The transactions that must be ordered, by ascending index: the committed ones, and those of unknown outcome that a
   * read may have seen.
   */
  readonly participants: readonly number[]
  /**
   * The transactions of unknown outcome that a read may have seen, although no read proves it, because other writers
   * could explain the value too. Their own reads are not checked here. They need not be decided as aborted, since
   * committing after all other transactions has the same effect.
   */
  readonly optional: readonly number[]
}

/** The assumed outcomes of some transactions of unknown outcome: true for committed, false for aborted. */
export type Assumptions = ReadonlyMap<number, boolean>

/**
 * An extra status code, for a transaction of unknown outcome that is one of several possible writers of a value that
 * was read.
 */
const OPTIONAL = 3

/**
 * The result of examining one read: the writers that it saw, the writers that it may have seen, or an anomaly. It is
 * undefined for a valid read that depends on no other transaction.
 */
type Found = Read | AmbiguousRead | Problem | undefined

export function observe(indexed: IndexedHistory, assumed: Assumptions = new Map()): Observation | Refutation {
  return new Observer(indexed, assumed).run()
}

class Observer {
  readonly #indexed: IndexedHistory
  readonly #status: Uint8Array
  /** The transactions of unknown outcome that are proven to have committed. The list grows while it is iterated. */
  readonly #proven: number[] = []
  #refutation: Refutation | undefined
  readonly #reads: Reads
  readonly #ambiguous: AmbiguousRead[] = []
  readonly #lists: (ListVersions | undefined)[]
  /** For each write, 1 if a read of its list has shown it. */
  readonly #isListed: Uint8Array
  /**
   * Caches the possible writers of reads whose value does not identify its writer. There is one set for each counter,
   * and one for each value that was written to a register more than once.
   */
  readonly #candidates = new Map<Key | number, ReadonlySet<number>>()

  constructor(indexed: IndexedHistory, assumed: Assumptions) {
    this.#indexed = indexed
    this.#status = indexed.columns.statuses.slice()
    this.#lists = new Array(indexed.keyCount)
    this.#reads = new Reads(indexed)
    this.#isListed = new Uint8Array(indexed.opCount + 1)
    for (const txn of indexed.columns.unknown) {
      if (assumed.get(txn) === true) this.#commit(txn)
      else if (assumed.has(txn)) this.#status[txn] = ABORTED
    }
  }

  run(): Observation | Refutation {
    if (this.#indexed.columns.committed.every(this.#execute, this))
      for (const txn of this.#proven) if (!this.#execute(txn)) break
    return this.#refutation ?? this.#observation()
  }

  /**
   * Finds the writers that each read of a transaction saw, and returns false at a wrong read. The common case is
   * handled inline: a read of a register whose value has one possible writer.
   */
  #execute(txn: number): boolean {
    const { columns, writes, initialCodes } = this.#indexed
    const { kinds, keys, codes, txns, starts } = columns
    const { from } = this.#reads
    for (let row = starts[txn] as number, end = starts[txn + 1] as number; row < end; row++) {
      if (kinds[row] !== READ) continue
      const key = keys[row] as number
      if ((writes.kinds[key] as number) <= REGISTER && writes.previous[row] === NO_WRITE) {
        const write = writes.findCode(key, codes[row] as number)
        const writer = txns[write] as number
        const isInitial = codes[row] === initialCodes[key]
        const isSole = writes.repeats[write] === NO_WRITE && writes.isReplaced[write] === 0 && !isInitial
        if (write === NO_WRITE ? isInitial : isSole && writer !== txn && this.#status[writer] === COMMITTED) {
          from[row] = isInitial ? INITIAL : writer
          continue
        }
      }
      if (!this.#executeRead(txn, row)) return false
    }
    return true
  }

  #executeRead(txn: number, row: number): boolean {
    const { columns } = this.#indexed
    const op = row - (columns.starts[txn] as number)
    const key = this.#indexed.key(columns.keys[row] as number)
    const found = this.#read({ txn, op, key }, columns.operation(row)[2] as ReadValue, this.#ownWrites(row, key))
    if (found === undefined) return true
    if ('sources' in found) this.#reads.add(found)
    else if ('candidates' in found) this.#ambiguous.push(found)
    else this.#refutation = refutedBy({ ...found, txn, op })
    return this.#refutation === undefined
  }

  /** Returns what the reader has written to the key so far. For a register, that is only the last value. */
  #ownWrites(read: number, key: Key): readonly Scalar[] {
    const { columns, writes } = this.#indexed
    if (writes.previous[read] === NO_WRITE) return NONE
    const values: Scalar[] = []
    for (let write = writes.previous[read] as number; write !== NO_WRITE; write = writes.previous[write] as number) {
      values.push(columns.operation(write)[2] as Scalar)
      if (key.kind === 'register') break
    }
    return values.reverse()
  }

  #observation(): Observation {
    const indexed = this.#indexed
    const { committed, unknown } = indexed.columns
    const others = unknown.filter((txn) => this.#takesPart(txn))
    const writers = new Array<Writers | undefined>(indexed.keyCount)
    return {
      indexed,
      writersOf: (key) => (writers[key.id] ??= this.#writersOf(key)),
      reads: this.#reads,
      ambiguous: this.#ambiguous,
      participants: others.length === 0 ? committed : committed.concat(others).sort((a, b) => a - b),
      optional: others.filter((txn) => this.#status[txn] === OPTIONAL),
    }
  }

  #takesPart(txn: number): boolean {
    return this.#status[txn] === COMMITTED || this.#status[txn] === OPTIONAL
  }

  #writersOf(key: Key): Writers {
    const all: number[] = []
    for (const txn of this.#indexed.writersOf(key)) if (this.#takesPart(txn)) all.push(txn)
    const ordered = this.#lists[key.id]?.writers ?? NONE
    if (ordered.length === 0) return { all, ordered, unordered: all }
    const isOrdered = new Set(ordered)
    return { all, ordered, unordered: all.filter((txn) => !isOrdered.has(txn)) }
  }

  #read(place: ReadPlace, value: ReadValue, own: readonly Scalar[]): Found {
    const { key } = place
    if (key.kind === 'unwritten') return fitsUnwritten(key, value) ? undefined : garbageOf(value)
    if (key.kind === 'counter') return this.#readCounter(place, value, own)
    if (key.kind === 'register') {
      if (own.length === 0) return this.#readRegister(place, value as Scalar)
      return own.at(-1) === value ? undefined : { name: 'internal' }
    }
    const elements = elementsOf(value)
    if (elements === undefined) return { name: 'garbage-read' }
    if (key.kind === 'set') return this.#readSet(place, elements, own)
    const list = this.#lists[key.id] ?? new ListVersions(this.#indexed.writes, this.#acceptElement)
    this.#lists[key.id] = list
    return list.read(place, elements, own)
  }

  #readRegister(place: ReadPlace, value: Scalar): Found {
    const { key, txn } = place
    const isInitial = value === key.initial
    const { writes } = this.#indexed
    const write = writes.find(key.id, value)
    if (write === NO_WRITE) return isInitial ? readOf(place, NONE) : { name: 'garbage-read' }
    if (isInitial || writes.repeats[write] !== NO_WRITE) {
      const candidates = this.#writersOfValue(write, isInitial)
      if (candidates.size > 1) return { ...place, candidates, sum: 0 }
      if (isInitial) return readOf(place, NONE)
      const [only = txn] = candidates
      if (only !== txn) return this.#see(only, value) ?? readOf(place, [only])
    }
    const other = writes.txn(write)
    if (other === txn) return { name: 'internal' }
    return this.#see(other, value) ?? (writes.isLast(write) ? readOf(place, [other]) : { name: 'G1b', other })
  }

  #writersOfValue(write: number, isInitial: boolean): ReadonlySet<number> {
    const { writes } = this.#indexed
    return this.#candidatesOf(write, () => {
      const writers = isInitial ? [INITIAL] : []
      for (let each = write; each !== NO_WRITE; each = writes.repeats[each] as number)
        if (writes.isLast(each)) writers.push(writes.txn(each))
      return writers
    })
  }

  #readCounter(place: ReadPlace, value: ReadValue, own: readonly Scalar[]): Found {
    const added = addedTo(place.key, value)
    if (added === undefined) return { name: 'garbage-read' }
    const sum = own.reduce<number>((rest, amount) => rest - Number(amount), added)
    return { ...place, candidates: this.#candidatesOf(place.key, () => [...this.#indexed.writersOf(place.key)]), sum }
  }

  #readSet(place: ReadPlace, elements: readonly Scalar[], own: readonly Scalar[]): Found {
    const { key, txn } = place
    const { writes } = this.#indexed
    const seen = new Set<number>()
    for (const value of elements) {
      const write = writes.find(key.id, value)
      if (write === NO_WRITE) return { name: 'garbage-read', value }
      if (seen.has(write)) return { name: 'duplicate-elements', value }
      const problem = this.#see(writes.txn(write), value)
      if (problem !== undefined) return problem
      seen.add(write)
    }
    if (!own.every((value) => seen.delete(writes.find(key.id, value)))) return { name: 'internal' }
    const sources = new Set<number>()
    for (const write of seen) if (writes.isLast(write)) sources.add(writes.txn(write))
    for (const write of seen) {
      const other = writes.txn(write)
      const previous = writes.previous[write] as number
      if (other === txn) return { name: 'internal' }
      if (!sources.has(other) || (previous !== NO_WRITE && !seen.has(previous))) return { name: 'G1b', other }
    }
    return readOf(place, [...sources])
  }

  readonly #acceptElement = (write: number, value: Scalar): Problem | undefined => {
    if (this.#isListed[write] === 1) return { name: 'duplicate-elements', value }
    this.#isListed[write] = 1
    return this.#see(this.#indexed.writes.txn(write), value)
  }

  #candidatesOf(shared: Key | number, writers: () => readonly number[]): ReadonlySet<number> {
    const known = this.#candidates.get(shared)
    if (known !== undefined) return known
    const candidates = new Set(writers().filter((txn) => this.#status[txn] !== ABORTED))
    for (const txn of candidates) if (this.#status[txn] === UNKNOWN) this.#status[txn] = OPTIONAL
    this.#candidates.set(shared, candidates)
    return candidates
  }

  /** Records that a committed transaction saw a write of `writer`, which must therefore have committed too. */
  #see(writer: number, value: Scalar): Problem | undefined {
    if (this.#status[writer] === ABORTED) return { name: 'G1a', other: writer, value }
    if (this.#status[writer] !== COMMITTED) this.#commit(writer)
    return undefined
  }

  #commit(txn: number): void {
    this.#status[txn] = COMMITTED
    this.#proven.push(txn)
  }
}

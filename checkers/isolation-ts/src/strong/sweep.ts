/**
 * Simulates the search's current order of transaction begins and commits, up to the first wrong read or, under snapshot
 * isolation, the first overlap of two writers. It then proposes reorderings that could repair that. After a reordering,
 * the simulation rewinds only to the first position that changed.
 */
import type { Meter } from '../budget.ts'
import type { Events } from '../events.ts'
import { Graph, type Groups, group } from '../graph.ts'
import type { Key } from '../indexed/indexed-history.ts'
import type { Observation } from '../reads/observe.ts'
import { type AmbiguousRead, INITIAL, NONE, type OpenRead } from '../reads/read.ts'
import type { EventOrder } from './event-order.ts'
import type { Reachability } from './reachability.ts'
import type { Precedence } from './search.ts'

type KeyState = {
  readonly amounts: Key['amounts']
  /** The transaction that last committed a write to this key, at the current point of the simulation. */
  last: number
  sum: number
  /** Under snapshot isolation, the writer of the key that has begun but not yet committed. */
  writing: number | undefined
}

export class Sweep {
  /**
   * The begins and commits of transactions that were involved in the most recent violation. They are reported if no
   * valid order exists.
   */
  lastBroken: readonly number[] = []
  readonly #events: Events
  readonly #order: EventOrder
  readonly #reachability: Reachability | undefined
  readonly #meter: Meter
  readonly #states: readonly KeyState[]
  readonly #reads: readonly (OpenRead | AmbiguousRead)[]
  /**
   * For each transaction, the indexes of its reads in `#reads` and the ids of the keys that it writes. A write is left
   * out if its position in the order cannot cause a violation.
   */
  readonly #readsOf: Groups
  readonly #writesOf: Groups
  /** For each write in `#writesOf`, the key's previous writer, which is restored when the commit is undone. */
  readonly #replaced: Int32Array
  /** The number of begins and commits, from the start of the current order, that have been simulated so far. */
  #place = 0

  constructor(
    open: Omit<Observation, 'reads'> & { readonly reads: readonly OpenRead[] },
    events: Events,
    order: EventOrder,
    reachability: Reachability | undefined,
    meter: Meter,
  ) {
    this.#events = events
    this.#order = order
    this.#reachability = reachability
    this.#meter = meter
    const keys = open.indexed.keys()
    this.#states = keys.map(({ amounts }) => ({ amounts, last: INITIAL, sum: 0, writing: undefined }))
    this.#reads = [...open.reads, ...open.ambiguous]
    // These two Graph objects are no dependency graphs. They only serve to build the lists of each transaction's reads
    // and written keys.
    const reads = new Graph(open.indexed.history.length, meter)
    const writes = new Graph(open.indexed.history.length, meter)
    const isRead = new Uint8Array(open.indexed.keyCount)
    this.#reads.forEach(({ txn, key }, read) => {
      reads.add(read, txn)
      isRead[key.id] = 1
    })
    keys.map(open.writersOf).forEach(({ all, unordered }, key) => {
      const watched = isRead[key] === 1 ? all : events.excludesWriters ? unordered : NONE
      for (const txn of watched) writes.add(key, txn)
    })
    this.#readsOf = reads.predecessors()
    this.#writesOf = writes.predecessors()
    this.#replaced = new Int32Array(writes.edges)
    order.beforeMove = (place) => {
      while (this.#place > place) this.#execute(order.events[--this.#place] as number, -1)
    }
  }

  /**
   * Executes the order up to its first violation, and returns the possible repairs, nearest first. Each is a pair of
   * events to put in the opposite order, and every valid order has at least one of them. Returns undefined if the
   * current order is valid.
   */
  nextRepairs(): readonly Precedence[] | undefined {
    const { events } = this.#order
    for (; this.#place < events.length; this.#place++) {
      const event = events[this.#place] as number
      const txn = this.#events.txnOf(event)
      const repairs = txn !== undefined && event === this.#events.begin(txn) ? this.#repairsOfBegin(txn) : undefined
      if (repairs !== undefined) {
        this.lastBroken = [event, ...(repairs[0] ?? NONE)]
        return repairs
      }
      this.#execute(event, 1)
    }
    return undefined
  }

  /**
   * Applies a transaction's begin or commit to the state of the keys that it writes, or undoes that if `direction` is
   * -1.
   */
  #execute(event: number, direction: 1 | -1): void {
    const txn = this.#events.txnOf(event)
    if (txn === undefined) return
    const commits = event === this.#events.commit(txn)
    const { starts, items } = this.#writesOf
    const end = starts[txn + 1] as number
    this.#meter.spend(1 + end - (starts[txn] as number))
    for (let write = starts[txn] as number; write < end; write++) {
      const state = this.#states[items[write] as number] as KeyState
      if (this.#events.excludesWriters) state.writing = commits === (direction === 1) ? undefined : txn
      if (!commits) continue
      if (direction === 1) this.#replaced[write] = state.last
      state.last = direction === 1 ? txn : (this.#replaced[write] as number)
      if (state.amounts !== undefined) state.sum += direction * (state.amounts.get(txn) as number)
    }
  }

  #repairsOfBegin(txn: number): readonly Precedence[] | undefined {
    const events = this.#events
    const { starts, items } = this.#readsOf
    for (let at = starts[txn] as number; at < (starts[txn + 1] as number); at++) {
      const read = this.#reads[items[at] as number] as OpenRead | AmbiguousRead
      const { last, sum, amounts } = this.#states[read.key.id] as KeyState
      if ('from' in read) {
        if (last !== read.from) return this.#repairsOfVersion(txn, last, [read.from])
      } else if (amounts !== undefined) {
        if (sum !== read.sum) return this.#repairsOfSum(read, read.sum - sum, amounts)
      } else if (!read.candidates.has(last)) return this.#repairsOfVersion(txn, last, read.candidates)
    }
    if (!events.excludesWriters) return undefined
    for (const key of group(this.#writesOf, txn)) {
      const { writing } = this.#states[key] as KeyState
      if (writing === undefined) continue
      return this.#nearestFirst([
        [events.commit(writing), events.begin(txn)],
        [events.commit(txn), events.begin(writing)],
      ])
    }
    return undefined
  }

  /**
   * Lists the reorderings that could fix a read which, in the current order, would see the writer `wrong` and not one
   * of the writers `right`. Either the reader moves before `wrong`, or a right writer moves between the two.
   */
  #repairsOfVersion(txn: number, wrong: number, right: Iterable<number>): readonly Precedence[] {
    const events = this.#events
    const repairs: Precedence[] = wrong === INITIAL ? [] : [[events.begin(txn), events.commit(wrong)]]
    for (const writer of right) {
      if (writer === INITIAL || writer === txn) continue
      if (this.#hasCommitted(writer)) repairs.push([events.commit(wrong), events.overwrite(writer)])
      else repairs.push([events.commit(writer), events.begin(txn)])
    }
    return this.#nearestFirst(repairs)
  }

  /**
   * Lists the reorderings that could fix a counter read whose value differs by `missing` from the sum in the current
   * order. Each one moves an incrementing transaction to the other side of the reader, in the direction that reduces
   * that difference.
   */
  #repairsOfSum(
    { txn, candidates }: AmbiguousRead,
    missing: number,
    amounts: ReadonlyMap<number, number>,
  ): readonly Precedence[] {
    const reader = this.#events.begin(txn)
    const gains = new Map<Precedence, number>()
    this.#meter.spend(candidates.size)
    for (const writer of candidates) {
      const commit = this.#events.commit(writer)
      const isSeen = this.#hasCommitted(writer)
      const repair: Precedence = isSeen ? [reader, commit] : [commit, reader]
      if (writer === txn || !this.#isPossible(repair)) continue
      const gain = (amounts.get(writer) as number) * Math.sign(isSeen ? -missing : missing)
      if (gain > 0) gains.set(repair, gain)
    }
    // Drop the increments farthest from the reader, as long as moving all the dropped ones would still not correct the
    // counter's value. Every valid order must then move one of those that remain.
    const repairs = this.#nearestFirst([...gains.keys()])
    for (let rest = Math.abs(missing); repairs.length > 0; repairs.pop()) {
      rest -= gains.get(repairs.at(-1) as Precedence) as number
      if (rest <= 0) break
    }
    return repairs
  }

  #hasCommitted(txn: number): boolean {
    return (this.#order.places[this.#events.commit(txn)] as number) < this.#place
  }

  #isPossible(repair: Precedence): boolean {
    return this.#reachability?.reaches(repair[1], repair[0]) !== true
  }

  #nearestFirst(repairs: readonly Precedence[]): Precedence[] {
    const { places } = this.#order
    const distance = (repair: Precedence) => (places[repair[0]] as number) - (places[repair[1]] as number)
    this.#meter.spend(repairs.length)
    return repairs.filter((repair) => this.#isPossible(repair)).sort((a, b) => distance(a) - distance(b))
  }
}

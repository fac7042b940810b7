/**
 * Monotonic read committed up to causal: a read may miss a committed write only if its writer is not visible. The time does
 * not depend on how many writes a read misses, since a session that only reads may stand far behind the others in the order.
 */
import { doubled } from '../graph.ts'
import type { Level } from '../levels.ts'
import type { Schedule } from './schedule.ts'
import type { Store } from './store.ts'

/** Transactions are places. */
export type StaleRead = {
  readonly reader: number
  readonly key: number
  /** The first writer that it missed. Of a register or list, it missed all later ones too. */
  readonly firstMissed: number
  /** Of a set or counter: all writers that it missed. */
  readonly missed: (() => readonly number[]) | undefined
  /** The earlier reads of the reader have their sources below this index of `Execution.sources`. */
  readonly sourcesEnd: number
}

/** A list that grows. */
export class Sources {
  count = 0
  places: Int32Array

  constructor(room: Int32Array) {
    this.places = room
  }

  push(place: number): void {
    if (this.count === this.places.length) this.places = doubled(this.places)
    this.places[this.count++] = place
  }
}

/** What the transactions did, by place. */
export type Execution = {
  readonly schedule: Schedule
  readonly store: Store
  /** Its first write in the store. One more entry ends the last transaction. */
  readonly firstWrites: Int32Array
  /** The writers that reads saw; -1 for an initial value. Those of a transaction begin at `firstSources[place]`. */
  readonly sources: Sources
  readonly firstSources: Int32Array
}

/** A read that missed a visible writer. `reads` are in the order of the execution. */
export function forbiddenRead(reads: readonly StaleRead[], level: Level, execution: Execution): StaleRead | undefined {
  const view = new View(execution, level)
  const ofReaders = level === 'causal' ? [] : Map.groupBy(reads, ({ reader }) => reader).values()
  for (const ofReader of ofReaders) {
    const wrong = view.againstSources(ofReader)
    if (wrong !== undefined) return wrong
  }
  if (level === 'monotonic-read-committed') return undefined
  for (const ofSession of Map.groupBy(reads, ({ reader }) => execution.schedule.sessions[reader]).values()) {
    const wrong = view.againstAncestors(ofSession)
    if (wrong !== undefined) return wrong
  }
  return undefined
}

/** The visible transactions. It leaves out those that committed before all missed writers. A new round empties it. */
class View {
  readonly #execution: Execution
  readonly #level: Level
  #round = 0
  /** By place: the last round in which it was visible. */
  readonly #roundOf: Int32Array
  /** By key: the last round in which it had a visible writer, and the latest of these writers. */
  readonly #roundOfKey: Int32Array
  readonly #latestWriter: Int32Array

  constructor(execution: Execution, level: Level) {
    this.#execution = execution
    this.#level = level
    this.#roundOf = new Int32Array(execution.schedule.previous.length)
    this.#roundOfKey = new Int32Array(execution.store.keyIds.names.length)
    this.#latestWriter = new Int32Array(this.#roundOfKey.length)
  }

  /** `reads`: of one transaction. */
  againstSources(reads: readonly StaleRead[]): StaleRead | undefined {
    const { sources, firstSources } = this.#execution
    const { reader } = reads[0] as StaleRead
    const oldest = reads.reduce((place, { firstMissed }) => Math.min(place, firstMissed), reader)
    let at = firstSources[reader] as number
    this.#round++
    return reads.find((read) => {
      const end = this.#level === 'read-atomic' ? (firstSources[reader + 1] as number) : read.sourcesEnd
      for (; at < end; at++) if ((sources.places[at] as number) >= oldest) this.#add(sources.places[at] as number)
      return this.#forbids(read)
    })
  }

  /** `reads`: of one session, whose view only grows. At read atomic, the ancestors are those in the session. */
  againstAncestors(reads: readonly StaleRead[]): StaleRead | undefined {
    const oldest = reads.map(({ firstMissed }) => firstMissed)
    for (let at = reads.length - 1; at > 0; at--)
      oldest[at - 1] = Math.min(oldest[at - 1] as number, oldest[at] as number)
    this.#round++
    return reads.find((read, at) => {
      if (at === 0 || read.reader !== reads[at - 1]?.reader) this.#addAncestors(read.reader, oldest[at] as number)
      return this.#forbids(read)
    })
  }

  #addAncestors(reader: number, oldest: number): void {
    const { sources, firstSources } = this.#execution
    const { previous } = this.#execution.schedule
    for (const stack = [reader]; stack.length > 0; ) {
      const place = stack.pop() as number
      if (place !== reader && !this.#add(place)) continue
      if ((previous[place] as number) >= oldest) stack.push(previous[place] as number)
      if (this.#level !== 'causal') continue
      for (let at = firstSources[place] as number; at < (firstSources[place + 1] as number); at++)
        if ((sources.places[at] as number) >= oldest) stack.push(sources.places[at] as number)
    }
  }

  /** False if it was visible already. */
  #add(place: number): boolean {
    if (this.#roundOf[place] === this.#round) return false
    this.#roundOf[place] = this.#round
    const { store, firstWrites } = this.#execution
    for (let write = firstWrites[place] as number; write < (firstWrites[place + 1] as number); write++) {
      const key = store.keys[write] as number
      if ((this.#latestWriter[key] as number) < place || this.#roundOfKey[key] !== this.#round)
        this.#latestWriter[key] = place
      this.#roundOfKey[key] = this.#round
    }
    return true
  }

  #forbids({ key, firstMissed, missed }: StaleRead): boolean {
    if (this.#roundOfKey[key] !== this.#round || (this.#latestWriter[key] as number) < firstMissed) return false
    return missed === undefined || missed().some((writer) => this.#roundOf[writer] === this.#round)
  }
}

/** What the replay records about the transactions. A transaction is its place in the order. */
import type { Arena } from '../arena.ts'
import type { Meter } from '../budget.ts'
import { doubled } from '../graph.ts'
import type { Schedule } from './schedule.ts'
import type { Store } from './store.ts'

/** The replay takes only unused memory from the arena. It counts steps only where they can outgrow the history. */
export type Resources = { readonly arena: Arena; readonly meter: Meter }

/** A read that missed a write which committed before its reader. */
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

export type Execution = {
  readonly schedule: Schedule
  readonly store: Store
  readonly meter: Meter
  /** By place: its first write in the store. One more entry ends the last transaction. */
  readonly firstWrites: Int32Array
  /** The writers that reads saw; -1 for an initial value. Below causal, only stale readers keep theirs. */
  readonly sources: Sources
  /** By place: where its sources begin. */
  readonly firstSources: Int32Array
}

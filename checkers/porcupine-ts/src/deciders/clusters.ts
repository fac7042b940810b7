/**
 * Shared code of the register deciders. A cluster is a write together with the reads of its value, and a run is a
 * sequence of clusters that must follow one another. Operation -1 stands for the initial value, which is written before
 * everything else.
 */
import type { Columns } from './history.ts'

const BEFORE_ALL = Number.NEGATIVE_INFINITY

/** A conflict with real time: `late` was called after `early` had returned, but must come before it. */
export type Inversion = { readonly early: number; readonly late: number }

/**
 * Checks a sequence of writes whose order is already known, each followed by the reads of its value, against real time.
 * It also tracks the earliest return and the latest call in the sequence.
 */
export class Run {
  readonly #columns: Columns
  /**
   * `f` is the earliest return time in the sequence, that of the operation `firstReturned`. `g` is the latest call
   * time, that of `lastCalled`. Operation -1 is the initial value.
   */
  f = Number.POSITIVE_INFINITY
  firstReturned = -1
  g = BEFORE_ALL
  lastCalled = -1
  #gBefore = BEFORE_ALL
  #lastBefore = -1
  #writer = -1

  constructor(columns: Columns) {
    this.#columns = columns
  }

  /** Forgets all operations added so far, to start a new sequence of writes and their reads. */
  begin(): void {
    this.f = Number.POSITIVE_INFINITY
    this.firstReturned = -1
    this.g = BEFORE_ALL
    this.lastCalled = -1
    this.#gBefore = BEFORE_ALL
    this.#lastBefore = -1
    this.#writer = -1
  }

  /**
   * Adds the next write of the sequence, after which the caller adds the reads of its value. If the write returned
   * before an earlier operation of the sequence was called, it returns those two operations.
   */
  write(writer: number): Inversion | undefined {
    this.#gBefore = this.g
    this.#lastBefore = this.lastCalled
    this.#writer = writer
    if (writer >= 0) return this.#take(writer)
    this.f = BEFORE_ALL
    return undefined
  }

  read(operation: number): Inversion | undefined {
    const { call, end } = this.#columns
    if (this.#writer >= 0 && (end[operation] as number) < (call[this.#writer] as number))
      return { early: operation, late: this.#writer }
    return this.#take(operation)
  }

  #take(operation: number): Inversion | undefined {
    const call = this.#columns.call[operation] as number
    const end = this.#columns.end[operation] as number
    if (end < this.#gBefore) return { early: operation, late: this.#lastBefore }
    if (end < this.f) {
      this.f = end
      this.firstReturned = operation
    }
    if (call > this.g) {
      this.g = call
      this.lastCalled = operation
    }
    return undefined
  }
}

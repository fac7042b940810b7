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
 * Visits clusters (a write and its reads) in their required order, and tracks the first return and the last call among
 * them.
 */
export class Run {
  readonly #columns: Columns
  /**
   * `f` is the time of the first return and `g` that of the last call, each with its operation. Operation -1 is the
   * initial value.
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

  /** Resets the tracked first return and last call, to start a new sequence of writes and their reads. */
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
   * Records the next write in the required order, to be followed by its reads. Returns a pair of operations that
   * conflicts with real time, if there is one.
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

/** A check has three outcomes that are never merged: linearizable, violation, and undecided if a budget ran out. */

/**
 * The limits of a check. `steps` and `bytes` are counted, not measured, so the verdict is the same on every machine.
 * `steps` counts the transitions examined. `bytes` counts what the search holds at once: its arrays exactly, and each
 * state of the model as BYTES_PER_STATE.
 */
export type CheckOptions = {
  readonly steps?: number
  readonly bytes?: number
  /**
   * An abort signal that is polled every few hundred steps. A real AbortSignal works only if it fires before the check
   * begins, because a check blocks the event loop.
   */
  readonly signal?: { readonly aborted: boolean }
  /**
   * A time limit in milliseconds from the start of the check, polled as often as the signal. A model's specialized
   * algorithm (`decide`) is not interrupted once it has begun.
   */
  readonly deadline?: number
  /** The clock for the deadline, in milliseconds. It must never go backwards, and defaults to the monotonic clock. */
  readonly clock?: () => number
  /** If false, the general search is always used, even if the model has a faster decider for the history. */
  readonly decide?: boolean
}

export const DEFAULT_STEPS = 50_000_000
export const DEFAULT_BYTES = 1 << 30

/** The estimated memory of one state: a small object, and its entries in an array and a Map. */
export const BYTES_PER_STATE = 200

export type Linearizable = {
  readonly type: 'linearizable'
  /**
   * A legal order, as indices into the operations. It holds every completed operation, plus the crashed ones that were
   * needed.
   */
  readonly order: readonly number[]
  readonly steps: number
}

export type Violation = {
  readonly type: 'violation'
  /**
   * The operation whose return ends the shortest prefix that is not linearizable. Operations still open at that point
   * keep their answers, but may or may not have happened yet.
   */
  readonly failed: number
  /**
   * The longest legal order found for the operations before the failing return, as indices. It is empty if the failed
   * operation is wrong by itself (contents.ts) and the history before it is too hard to search.
   */
  readonly deepest: readonly number[]
  /** A description of the model's state after the longest legal order that was found (`deepest`). */
  readonly deepestState: string
  /** The part that has the violation. It is present if the model has `split`. */
  readonly part?: string | number
  /**
   * The operations that contradict each other, and the reason. It is present if the violation was found without a
   * search.
   */
  readonly proof?: { readonly operations: readonly number[]; readonly sentence: string }
  readonly steps: number
}

/** The limit that ended an undecided check. */
export type Budget = 'steps' | 'bytes' | 'aborted' | 'deadline'

export type Undecided = {
  readonly type: 'undecided'
  readonly budget: Budget
  readonly part?: string | number
  readonly steps: number
}

export type CheckOutcome = Linearizable | Violation | Undecided

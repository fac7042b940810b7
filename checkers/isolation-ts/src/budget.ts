/**
 * The limits of a check. Limits on steps and bytes give the same verdict on every machine, but an abort signal does
 * not.
 */
export type Budget = {
  readonly steps?: number
  /**
   * The memory limit for each structure that can outgrow the history: the graph, its reachability, and the learned
   * clauses.
   */
  readonly bytes?: number
  readonly signal?: { readonly aborted: boolean }
}

const DEFAULT_STEPS = 2_000_000_000
const DEFAULT_BYTES = 2 ** 30
const STEPS_BETWEEN_SIGNALS = 100_000

/** The share of the budget that may be spent on trying to prove a stronger guarantee than the requested one. */
export const TRY_SHARE = 0.25

export type Limit = 'steps' | 'bytes' | 'aborted'

export class BudgetSpent extends Error {
  readonly limit: Limit

  constructor(limit: Limit) {
    super(`the budget is spent: ${limit}`)
    this.limit = limit
  }
}

/** Counts the work of a check, and throws BudgetSpent at a limit. */
export class Meter {
  steps = 0
  readonly bytes: number
  #stepsMax: number
  #nextSignal = 0
  readonly #signal: Budget['signal']

  constructor({ steps = DEFAULT_STEPS, bytes = DEFAULT_BYTES, signal }: Budget = {}) {
    this.#stepsMax = steps
    this.bytes = bytes
    this.#signal = signal
  }

  spend(steps: number): void {
    this.steps += steps
    if (this.steps > this.#stepsMax) throw new BudgetSpent('steps')
    if (this.steps < this.#nextSignal) return
    if (this.#signal?.aborted === true) throw new BudgetSpent('aborted')
    this.#nextSignal = this.steps + STEPS_BETWEEN_SIGNALS
  }

  hold(bytes: number): void {
    if (bytes > this.bytes) throw new BudgetSpent('bytes')
  }

  /** Runs `work` with a share of the remaining steps. Returns undefined if the work reaches a limit. */
  attempt<Result>(share: number, work: () => Result): Result | undefined {
    const whole = this.#stepsMax
    this.#stepsMax = this.steps + (whole - this.steps) * share
    try {
      return work()
    } catch (error) {
      if (error instanceof BudgetSpent) return undefined
      throw error
    } finally {
      this.#stepsMax = whole
    }
  }
}

/**
 * Checks one part of the object event by event. An operation's answer is known only when it returns, and constrains
 * everything since its call. So all frontiers since the call of the oldest open operation are kept, and a return
 * recomputes those since its own call. The result is exact after every event, because a frontier depends only on the
 * operations called before it, and is recomputed whenever more is learned about one of them.
 *
 *     A: |-------------|         after B's return, A may or may not have happened, with any answer
 *     B:    |--b--|              A's return recomputes frontier 1 with A's answer, then computes frontier 2
 *     frontiers 0     1     2    now nothing is open, so only frontier 2 is kept
 */
import { describeState, type Model } from '../model.ts'
import type { Budget } from '../result.ts'
import { type Allowance, BYTES_PER_CONFIGURATION, frontierAfter, type LiveOperation, type Return } from './frontier.ts'
import type { Configuration } from './leading.ts'

/**
 * An operation that the monitor tracks. `since` is the number of returns before its call, which is how far back states
 * must be recomputed when it ends. It is Infinity once the operation has crashed.
 */
export type Followed<Input, Output> = LiveOperation<Input, Output> & { since: number }

/** The evidence for a violation in a part: descriptions of the states that were possible before the failing return. */
export type Dead = { readonly dead: readonly string[] }

/** At most this many possible states are reported. */
const TOLD_MAX = 10

/** The memory of one entry in a list of open operations, in bytes. */
const BYTES_PER_PLACE = 8

export class PartMonitor<State, Input, Output> {
  readonly #model: Model<State, Input, Output>
  /** The open operations and the crashed ones that may change the state, in order of call. */
  #live: readonly Followed<Input, Output>[] = []
  /**
   * `#frontiers[i]` holds the states that are possible after the first `#base + i` returns, each with the open
   * operations that have taken effect in it. `#returns[i]` is the return that follows.
   */
  #base = 0
  #frontiers: (readonly Configuration<State>[])[]
  #returns: (Return<Input, Output> & { readonly live: readonly Followed<Input, Output>[] })[] = []

  constructor(model: Model<State, Input, Output>) {
    this.#model = model
    this.#frontiers = [[{ state: model.init, done: 0n }]]
  }

  /**
   * The estimated memory held for this part of the object, assuming that the stored sets of possible states share no
   * state.
   */
  get bytes(): number {
    const configurations = this.#frontiers.reduce((sum, frontier) => sum + frontier.length, 0)
    const places = this.#returns.reduce((sum, { live }) => sum + live.length, this.#live.length)
    return configurations * BYTES_PER_CONFIGURATION + places * BYTES_PER_PLACE
  }

  call(input: Input): Followed<Input, Output> {
    const taken = this.#live.reduce((mask, { bit }) => mask | bit, 0n)
    let bit = 1n
    while ((taken & bit) !== 0n) bit <<= 1n
    const operation = { input, output: undefined, bit, since: this.#base + this.#returns.length }
    this.#live = [...this.#live, operation]
    return operation
  }

  /**
   * Records a return. The result is undefined if the part is still legal, and otherwise the violation or the budget
   * that ran out. `allowance.bytes` is for this part alone.
   */
  return(operation: Followed<Input, Output>, output: Output, allowance: Allowance): Dead | Budget | undefined {
    operation.output = output
    this.#returns.push({ live: this.#live, returning: operation })
    this.#live = this.#live.filter((each) => each !== operation)
    return this.#doAgain(operation.since, allowance)
  }

  /**
   * Records that the operation definitely did not happen, and recomputes the possible states since its call. The result
   * is like that of `return`.
   */
  fail(operation: Followed<Input, Output>, allowance: Allowance): Dead | Budget | undefined {
    const without = (live: readonly Followed<Input, Output>[]) => live.filter((each) => each !== operation)
    this.#live = without(this.#live)
    this.#returns = this.#returns.map(({ live, returning }) => ({ live: without(live), returning }))
    return this.#doAgain(operation.since, allowance)
  }

  /** Records that the operation's outcome will never be known. */
  crash(operation: Followed<Input, Output>): void {
    operation.since = Number.POSITIVE_INFINITY
    if (this.#model.isReadOnly?.(operation.input, undefined) === true)
      this.#live = this.#live.filter((each) => each !== operation)
    this.#forget()
  }

  /** Recomputes the set of possible states after each return, except for the first `since` returns. */
  #doAgain(since: number, allowance: Allowance): Dead | Budget | undefined {
    for (let i = since - this.#base; i < this.#returns.length; i++) {
      const before = this.#frontiers[i] as readonly Configuration<State>[]
      const left = { steps: allowance.steps, bytes: allowance.bytes - this.bytes }
      const after = frontierAfter(this.#model, before, this.#returns[i] as Return<Input, Output>, left)
      allowance.steps = left.steps
      if (typeof after === 'string') return after
      if (after.length === 0) return { dead: this.#told(before) }
      this.#frontiers[i + 1] = after
    }
    this.#forget()
    return undefined
  }

  /** Discards the sets of possible states from before the call of the oldest open operation. */
  #forget(): void {
    const now = this.#base + this.#returns.length
    const passed = this.#live.reduce((oldest, { since }) => Math.min(oldest, since), now) - this.#base
    if (passed === 0) return
    this.#frontiers = this.#frontiers.slice(passed)
    this.#returns = this.#returns.slice(passed)
    this.#base += passed
  }

  #told(frontier: readonly Configuration<State>[]): readonly string[] {
    const told = frontier.map(({ state }) => describeState(this.#model, state))
    return [...new Set(told)].slice(0, TOLD_MAX)
  }
}

/** Searches one part of a history, and reports the outcome in terms of the indices of its operations. */
import { describeState, type Model } from '../model.ts'
import type { Operation } from '../operation.ts'
import type { Violation } from '../result.ts'
import { Kinds } from './kinds.ts'
import { Memory } from './memory.ts'
import { inOrderOfCall } from './order-of-call.ts'
import { Search, type SearchStatus } from './search.ts'
import { type Settled, settle } from './settled.ts'
import { type Timeline, timelineOf } from './timeline.ts'
import { Transitions } from './transitions.ts'

/**
 * The model and its cache of transitions, with `unknown` for the types of states, inputs and outputs. The search does
 * not depend on those types.
 */
type AnyModel = Model<unknown, unknown, unknown>
type Steps = Transitions<unknown, unknown, unknown>

/**
 * The search of everything from the first overlapping or crashed operation on, with the tables that it uses. After a
 * violation, `search` may be replaced by a search of the longest legal prefix, whose order is then reported.
 */
type Rest = { readonly timeline: Timeline; readonly transitions: Steps; search: Search }

export class PartSearch {
  readonly #memory = Memory.take()
  readonly #order: Int32Array
  readonly #settled: Settled<unknown>
  /**
   * The search of the operations after the sequential start of the part. It is undefined if nothing is left to search.
   */
  readonly #rest: Rest | undefined
  readonly #describe: (state: unknown) => string
  #bytesMax = 0

  /**
   * Begins the search of a part. `members` selects its operations in ascending order, and undefined means all.
   * `stepsMax` limits how many leading operations that overlap no other are applied without a search.
   */
  static of<State, Input, Output>(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
    members: readonly number[] | undefined,
    stepsMax: number,
  ): PartSearch {
    return new PartSearch(model as AnyModel, operations, members, stepsMax)
  }

  private constructor(
    model: AnyModel,
    operations: readonly Operation<unknown, unknown>[],
    members: readonly number[] | undefined,
    stepsMax: number,
  ) {
    this.#order = inOrderOfCall(operations, members, this.#memory)
    this.#settled = settle(model, operations, this.#order, stepsMax)
    this.#describe = (state) => describeState(model, state)
    const { count, state, isIllegal } = this.#settled
    if (isIllegal || count === this.#order.length) return
    const kinds = new Kinds(model, this.#memory)
    const timeline = timelineOf(kinds, operations, this.#order.subarray(count), this.#memory)
    const transitions = new Transitions(model, kinds, state, this.#memory)
    this.#rest = { timeline, transitions, search: new Search(timeline, transitions, this.#memory) }
  }

  /** Frees the memory of the search. The object must not be used afterwards. */
  release(): void {
    this.#memory.release()
  }

  get steps(): number {
    const { count, isIllegal } = this.#settled
    return count + (isIllegal ? 1 : 0) + (this.#rest?.search.steps ?? 0)
  }

  get bytes(): number {
    return this.#order.byteLength + (this.#rest?.search.bytes ?? 0)
  }

  /** Continues the search within the given limits, as `Search.run` does. */
  run(stepsMax: number, bytesMax: number): SearchStatus {
    this.#bytesMax = bytesMax
    if (this.#rest !== undefined) return this.#rest.search.run(stepsMax - this.#settled.count, bytesMax)
    return this.#settled.isIllegal ? 'violation' : 'linearizable'
  }

  /** Returns the legal order. Call it only once, after `run` has returned 'linearizable'. */
  order(): readonly number[] {
    const order: number[] = []
    for (let i = 0; i < this.#settled.count; i++) order.push(this.#order[i] as number)
    this.#rest?.search.tellOrder(order)
    return order
  }

  /** Returns the violation. Call it only once, after `run` has returned 'violation'. */
  violation(): Violation {
    const { steps } = this
    const type = 'violation'
    if (this.#rest === undefined) {
      const { count, state } = this.#settled
      return {
        type,
        failed: this.#order[count] as number,
        deepest: this.order(),
        deepestState: this.#describe(state),
        steps,
      }
    }
    const { timeline, transitions, search } = this.#rest
    const layer = search.hasPruned ? this.#shortestPrefix(this.#rest) : search.deepestLayer
    const failed = timeline.source[timeline.returns[layer] as number] as number
    const deepestState = this.#describe(transitions.states.at(this.#rest.search.deepestState))
    return { type, failed, deepest: this.order(), deepestState, steps }
  }

  /**
   * Finds the index of the return that ends the shortest illegal prefix, and keeps the search of the longest legal
   * prefix. Look-ahead abandons branches before they get as deep as they could, so that prefix must be found by
   * deciding prefixes, which works because prefixes of legal histories are legal. The strides first double and then
   * halve, since look-ahead gives up shortly before the failing return, and each longer prefix costs about as much as
   * the whole history. These steps are not counted. A prefix that costs ten times as much as the whole is abandoned,
   * and the answer is then the shortest prefix *found* to be illegal.
   */
  #shortestPrefix(rest: Rest): number {
    const { timeline, transitions } = rest
    const stepsMax = 10 * rest.search.steps + 1000
    let illegal = timeline.returns.length
    let legal = rest.search.deepestLayer
    for (let stride = 1; legal + 1 < illegal; stride *= 2) {
      const middle = Math.min(legal + stride, (legal + illegal) >>> 1)
      const search = new Search(timeline, transitions, this.#memory, middle)
      const status = search.run(stepsMax, this.#bytesMax)
      if (status === 'violation') illegal = middle
      else legal = middle
      if (status === 'linearizable') rest.search = search
    }
    return illegal - 1
  }
}

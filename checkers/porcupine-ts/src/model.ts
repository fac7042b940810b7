/**
 * A model describes a sequential object by its initial state and the effect of one operation. The search knows nothing
 * else about registers, queues or locks. States are immutable values, and `step` must be pure.
 */
import type { Contents } from './contents.ts'
import type { Decision } from './decision.ts'
import type { Operation } from './operation.ts'

/** What `step` returns for an operation that cannot have had this output in this state. */
export const ILLEGAL: unique symbol = Symbol('illegal')

export type Model<State, Input, Output> = {
  readonly name: string
  readonly init: State
  /**
   * Returns the state after the operation, or ILLEGAL. `output` is undefined for a crashed operation. The search may
   * include or omit such an operation, and `step` must assume that it *did* happen. Every model must obey this law: an
   * operation that is legal with some output is also legal with none, and then leaves a state that allows at least as
   * much.
   */
  step(state: State, input: Input, output: Output | undefined): State | typeof ILLEGAL
  /** Compares two states. The default is Object.is, so this is needed if states are objects. */
  equals?(a: State, b: State): boolean
  /**
   * Hashes a state. Equal states must have equal hashes. Without this, states that are objects are compared one by one.
   */
  hash?(state: State): number | string
  /**
   * Returns true if removing the operation from any legal sequence leaves the sequence legal. That holds for reads,
   * refused compare-and-sets and failed inserts. It never holds for a write, not even of the current value, since the
   * operation must be read-only in *every* state.
   * The search verifies the claim at each such step, and throws a TypeError unless the new state equals or refines the
   * old one. It drops crashed read-only operations. It also linearizes a read-only operation at once, without trying
   * other orders, if it is legal now and leaves the state unchanged.
   */
  isReadOnly?(input: Input, output: Output | undefined): boolean
  /**
   * Returns true if `state` is a more precise version of `other`, so that every sequence that is legal from `state` is
   * also legal from `other`. It is needed only by models whose states leave something open that a read then narrows.
   */
  refines?(state: State, other: State): boolean
  /**
   * Returns a name (the kind) that interchangeable operations share. Operations of the same kind must behave the same
   * in every state. By default, inputs and outputs are compared structurally, as JSON would be, so define this if that
   * is slow or too fine. Return undefined to use the default for one operation.
   */
  kind?(input: Input, output: Output | undefined): KindName | undefined
  /**
   * A look-ahead for pruning. It returns false if no sequence of `others`, each used at most once, leads from `state`
   * to a state in which `goal` is legal. It must return true when in doubt. `goal` is a completed read-only operation,
   * and none of `others` is read-only. For models with many states (strings, lists), this reveals dead ends much
   * earlier.
   */
  viable?(state: State, goal: Deed<Input, Output>, others: readonly Deed<Input, Output>[]): boolean
  /**
   * Returns false if `deed` can never make `goal` legal: in every state where the completed operation `goal` is
   * illegal, it is still illegal after `deed`. It must return true when in doubt. For example, a write enables a read
   * of its value, and a dequeue enables the dequeue of the next value. The search uses this to skip operations that
   * cannot help the one that returns next.
   */
  enables?(deed: Deed<Input, Output>, goal: Deed<Input, Output>): boolean
  /**
   * Returns the part of the object that the operation acts on, if the object consists of parts that never influence one
   * another (Horn & Kroening, "Faster linearizability checking via P-compositionality", FORTE 2015). Each part starts
   * in `init`. The result must be a string or a number for every operation, so a model with operations on several parts
   * cannot be split.
   */
  split?(input: Input): string | number
  /**
   * Decides one part of a history exactly and in near-linear time, in place of the search (see decision.ts and
   * deciders/). It must decline every history that it cannot decide exactly.
   */
  decide?(operations: readonly Operation<Input, Output>[]): Decision
  /**
   * Says which values each operation wrote and which it saw, for an object that can only return values that were
   * written to it. The checker uses it to find an answer that nobody can have written, without a search (contents.ts).
   */
  readonly contents?: Contents<State, Input, Output>
  describe(input: Input, output: Output | undefined): string
  describeState?(state: State): string
}

/**
 * A name that interchangeable operations share. It is a single value, or a pair such as the function and its argument.
 */
export type KindName = string | number | readonly [string, string | number]

/** An operation's input and output, without its times. `output` is absent if the outcome is unknown. */
export type Deed<Input, Output> = { readonly input: Input; readonly output?: Output | undefined }

export function describeState<State>(model: Pick<Model<State, never, never>, 'describeState'>, state: State): string {
  return model.describeState?.(state) ?? String(state)
}

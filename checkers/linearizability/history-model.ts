/**
 * Adapts a model of porcupine-ts to recorded histories. An adapter gives each operation's input and output. For
 * registers only, it also says which value an operation wrote or saw, so that an anomaly can be named.
 */
import type { Asked, Model, Operation, Scalar } from 'porcupine-ts'
import type { Json } from '../../harness/core/json.ts'

/** A value of a register, with its revision if the system reports one. */
export type Revisioned = { readonly value: Scalar | null; readonly revision?: number }

export type RegisterEffect = {
  /** The version that the operation wrote, or would have written if it took effect. */
  readonly writes?: Revisioned
  /** The version that the operation saw. For an applied compare-and-set, this is its expected value. */
  readonly observes?: Revisioned
  /**
   * This is set if the operation showed only that the register did not hold this value, as a refused compare-and-set
   * does.
   */
  readonly differsFrom?: Scalar
}

/**
 * A recorded operation as the model reads it. `output` is absent if the outcome is unknown, and `key` is set if the
 * operation names its key in its value. The type `refused` means that the answer says that nothing happened.
 */
export type Translation =
  | { readonly type: 'operation'; readonly input: Asked; readonly output?: unknown; readonly key?: string }
  | { readonly type: 'refused' }
  | { readonly type: 'problem'; readonly problem: string }

export type HistoryModel = {
  readonly name: string
  /** A one-line description for `ordeal list models`. */
  readonly summary: string
  readonly model: Model<unknown, Asked, unknown>
  /**
   * Translates a recorded operation for the model. `completed` is the value of the `ok` completion, or undefined if
   * there is none.
   */
  translate(f: string, invoked: Json, completed: Json | undefined, process: number): Translation
  effect?(input: Asked, output: unknown): RegisterEffect
  /**
   * The step limit of the search for the fewest operations that contradict each other. By default that search gets the
   * whole budget.
   */
  readonly explanationSteps?: number
}

export type RegisterModel = HistoryModel & Required<Pick<HistoryModel, 'effect'>>

export function isOfRegister(historyModel: HistoryModel): historyModel is RegisterModel {
  return historyModel.effect !== undefined
}

/** An operation on one key. Its `call` and `return` are the indexes of its ops in the history. */
export type KeyOperation = Operation<Asked, unknown>

/** All operations on one key, in order of invocation, except those that definitely did not happen. */
export type KeyHistory = {
  /** The key is undefined if the ops name none, which means that the history is about a single object. */
  readonly key: string | undefined
  readonly operations: readonly KeyOperation[]
  /** The values that failed operations would have written, each with the first such invocation. */
  readonly failedValues: ReadonlyMap<Scalar | null, number>
}

export function problem(text: string): Translation & { readonly type: 'problem' } {
  return { type: 'problem', problem: text }
}

export function isScalar(value: Json | undefined): value is Scalar {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}

/**
 * Combines a model with a description of how histories record its operations: which functions exist, what their values
 * look like, and what they mean to the model.
 */
import type { Model } from '../model.ts'
import type { Value } from '../value.ts'
import type { Shape } from './shapes.ts'

/**
 * The input that the model receives. `key` names the part of the object, and is absent if the history is about a single
 * object.
 */
export type Asked = { readonly f: string; readonly value: unknown; readonly key?: string | number }

/** An operation as it was recorded. `answered` is undefined if its outcome is unknown. */
export type Recorded = {
  readonly f: string
  readonly asked: Value
  readonly answered: Value | undefined
  readonly process: string | number
}

/**
 * A recorded operation as the model reads it. `keys` lists the distinct keys of a transaction. `problem` says what is
 * wrong with the values, and `refused` means that the answer says that nothing happened.
 */
export type Translated =
  | { readonly input: Asked; readonly output?: unknown; readonly keys?: readonly (string | number)[] }
  | { readonly problem: string }
  | { readonly refused: true }

export type ShippedModel = {
  readonly name: string
  /** A one-line description of the object and its functions, for help texts. */
  readonly summary: string
  readonly model: Model<unknown, Asked, unknown>
  /** For each function, the shape of an invocation's value and the shape of an `ok` completion's value. */
  readonly functions: { readonly [f: string]: { readonly asked: Shape; readonly answered: Shape } }
  /** Translates a recorded operation. By default the recorded values become the model's input and output unchanged. */
  translate?(recorded: Recorded): Translated
  /**
   * This is set for objects whose operations may touch several keys at once. A history with such an operation is either
   * rejected (`refused`), or checked without splitting by key (`whole`). The keys are then named inside the operations,
   * never in a key field or tuple.
   */
  readonly severalKeys?: 'refused' | 'whole'
  /** Describes how to give an initial state other than that of a fresh object. If it is absent, none can be given. */
  readonly initial?: FirstState
}

/**
 * Converts an initial state that the user gives into synthetic operations that precede the history, so that the model
 * needs no support for initial states.
 */
export type FirstState = {
  /** A description of the expected value and an example of it, for help texts and error messages. */
  readonly says: string
  readonly example: string
  /**
   * Returns the operations that, in sequence, produce the initial state, or undefined if the value has the wrong shape.
   * `keys` are the keys that the history's transactions use.
   */
  operations(value: Value, keys: readonly (string | number)[]): readonly EarlierOperation[] | undefined
}

export type EarlierOperation = { readonly f: string; readonly asked: Value; readonly answered?: Value }

export function plainly({ f, asked, answered }: Recorded): Translated {
  const input = { f, value: asked }
  return answered === undefined ? { input } : { input, output: answered }
}

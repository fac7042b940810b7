/**
 * The contract of models: a sequential object that the linearizability checker compares a history with. A user exports one beside the
 * workload that names it.
 */
import type { Json } from '../core/json.ts'

/**
 * One operation on the object. `asked` is the invocation's value and `answered` the value of the ok completion.
 * `answered` is absent if the outcome is unknown, and the model must then assume that the operation took effect.
 */
export type ObjectCall = {
  readonly f: string
  readonly asked: Json
  readonly answered?: Json
  readonly process: number
}

export type ObjectModel = {
  readonly name: string
  /** One line that describes the modelled data type, such as a queue, and the operations that it supports. */
  readonly summary: string
  readonly initial: Json
  /**
   * Returns the state after the call, or undefined if the object could not have given this answer. For a call without
   * an answer, it must accept the call if it would accept it with some answer. It must be pure, and must not change
   * `state`.
   */
  apply(state: Json, call: ObjectCall): Json | undefined
}

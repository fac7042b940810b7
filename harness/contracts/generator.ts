/**
 * The contract of generators, which are immutable values that decide which operation comes next. The conductor asks a
 * generator with the current time and the free workers, and notifies it of every invocation and completion. A generator
 * knows no clients and no clock, and carries its own random stream.
 *
 * This follows Jepsen's generators (op, update, context) with one change: a returned operation always starts *now*. A
 * generator whose next operation lies in the future is pending until then, so the conductor never has to store or
 * discard an operation.
 */

import type { CompletionType, OpError } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'

/**
 * A worker runs one operation at a time. Client workers are numbered from 0, and the nemesis worker runs the faults.
 */
export type Worker = number | 'nemesis'

/** An operation that `worker` must begin now. */
export type OpRequest = {
  readonly worker: Worker
  readonly f: string
  readonly value: Json
  readonly key?: string
  /**
   * If set, the worker sends these values as one window, and each is an operation of the history. `value` is the first of them. The final
   * generator is notified of every success, and the others only of the window as a whole.
   */
  readonly values?: readonly number[]
}

export type Context = {
  /** The current time, in ns since the run's start. */
  readonly timeNs: number
  /** The idle workers in ascending order, with the nemesis last. */
  readonly free: readonly Worker[]
  /** All workers in ascending order, with the nemesis last. */
  readonly workers: readonly Worker[]
}

/**
 * An invocation or completion. A generator is notified of every operation of the run, including those of other
 * generators.
 */
export type GeneratorEvent = {
  readonly type: 'invoke' | CompletionType
  readonly timeNs: number
  readonly worker: Worker
  readonly f: string
  readonly value: Json
  readonly key?: string
  /** Why the outcome is unknown, if it is. A send that asks for no acknowledgement always ends so. */
  readonly error?: OpError
}

/**
 * The answer of a generator:
 * - `op`: begin this operation now. Its worker must be free.
 * - `pending`: there is no operation now. Ask again after the next event, or at `wakeAtNs` if that comes first.
 * - `done`: there will never be another operation.
 */
export type GeneratorStep =
  | { readonly type: 'op'; readonly op: OpRequest; readonly next: Generator }
  | { readonly type: 'pending'; readonly wakeAtNs?: number; readonly next: Generator }
  | { readonly type: 'done' }

/**
 * Both methods must be pure, and their cost must not grow with the length of the history. `next` is called once for
 * each operation, and again after every event while the generator is pending.
 */
export interface Generator {
  next(context: Context): GeneratorStep
  update(event: GeneratorEvent): Generator
}

export const DONE: GeneratorStep = { type: 'done' }

/** The call and return times of a history's operations, in the typed arrays that the deciders read. */

import { sortedBy } from '../nearly-sorted.ts'
import type { Operation } from '../operation.ts'

export type Columns = {
  readonly call: Float64Array
  /** The return time of each operation. It is infinite for a crashed operation. */
  readonly end: Float64Array
  /** The indices of the operations, in order of call. */
  readonly byCall: Uint32Array
}

/** Builds the columns in O(n log n), or in linear time if the history is nearly in order. */
export function columnsOf(operations: readonly Operation<unknown, unknown>[]): Columns {
  const call = new Float64Array(operations.length)
  const end = new Float64Array(operations.length)
  for (let i = 0; i < operations.length; i++) {
    const operation = operations[i] as Operation<unknown, unknown>
    call[i] = operation.call
    end[i] = operation.return ?? Number.POSITIVE_INFINITY
  }
  return { call, end, byCall: sortedBy(call) }
}

/** Returns true for the values that a Map distinguishes exactly as `===` does. */
export function isPlainValue(value: unknown): boolean {
  return (
    value === null ||
    typeof value === 'string' ||
    typeof value === 'boolean' ||
    (typeof value === 'number' && !Number.isNaN(value))
  )
}

/**
 * Returns true for the values that `===` distinguishes exactly as their JSON texts do. That matters for models whose
 * states are JSON text.
 */
export function isJsonScalar(value: unknown): boolean {
  return isPlainValue(value) && (typeof value !== 'number' || Number.isFinite(value))
}

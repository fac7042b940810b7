/**
 * Executes the sequential start of a part. As long as each operation returns before the next is called, there is only
 * one order, so the operations are applied one by one without setting up a search.
 *
 *     A: |--a--|         |-c--|         a and b are settled; c and d overlap, so the search begins with c,
 *     B:         |--b--|   |--d--|      in the state after b
 */
import { ILLEGAL, type Model } from '../model.ts'
import type { Operation } from '../operation.ts'
import { nextState } from './next-state.ts'

export type Settled<State> = {
  /**
   * The number of operations, in order of call, that were applied. If `isIllegal` is true, the next operation is
   * illegal.
   */
  readonly count: number
  readonly state: State
  readonly isIllegal: boolean
}

/**
 * Applies the leading non-overlapping operations, at most `stepsMax` of them. `order` holds the indices in order of
 * call. Throws if the model throws or makes a false read-only claim.
 */
export function settle<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: Int32Array,
  stepsMax: number,
): Settled<State> {
  let state = model.init
  let count = 0
  for (; count < order.length && count < stepsMax; count++) {
    const operation = operations[order[count] as number] as Operation<Input, Output>
    const next = operations[order[count + 1] as number]
    const isAlone = operation.return !== undefined && (next === undefined || operation.return < next.call)
    if (!isAlone) break
    const after = nextState(model, state, operation)
    if (after === ILLEGAL) return { count, state, isIllegal: true }
    state = after
  }
  return { count, state, isIllegal: false }
}

/** An operation is an interval between two event positions, with an input and an output. */

export type Operation<Input, Output> = {
  readonly input: Input
  /** The operation's answer. It is absent if the outcome is unknown. */
  readonly output?: Output
  /** The position of the call. Positions may be any numbers that increase in the order of events. */
  readonly call: number
  /**
   * The position of the return, which must be above `call`. It is absent if the operation crashed or is still pending.
   * Such an operation may have happened at any time after its call, or never. If it still has an `output`, it cannot
   * have happened with any other output.
   */
  readonly return?: number
}

/**
 * Validates an operation's interval. Intervals are closed: at equal positions calls come before returns, so two
 * operations that touch are concurrent. Other ties follow the order of the array.
 *
 *     |--a--|          a returns where b is called: no order is known, both are tried
 *           |--b--|
 */
export function assertOperation(operation: Operation<unknown, unknown>, index: number): void {
  const { call, return: returned } = operation
  if (Number.isNaN(call)) throw new RangeError(`operation ${index}: its call is not a number`)
  if (returned === undefined) return
  if (!(returned > call))
    throw new RangeError(`operation ${index}: returns at ${returned}, not after its call at ${call}`)
  if (operation.output === undefined) throw new RangeError(`operation ${index}: returned, but has no output`)
}

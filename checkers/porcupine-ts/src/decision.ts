/**
 * The result of a decider, a near-linear algorithm for one kind of object. A decider is exact where its preconditions
 * hold, and declines where they do not. Operations are identified by their indices in its input.
 */
export type Decision =
  | {
      readonly type: 'linearizable'
      /** A legal order of all operations that returned, plus the crashed ones that were needed. */
      readonly order: readonly number[]
    }
  | {
      readonly type: 'violation'
      /** A few operations that already contradict each other, and a sentence that says why. */
      readonly operations: readonly number[]
      readonly proof: string
    }
  | {
      readonly type: 'declined'
      /** The precondition that does not hold, such as `value 3 is written twice`. */
      readonly reason: string
    }

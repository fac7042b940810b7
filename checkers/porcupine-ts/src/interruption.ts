/**
 * Ends a check from outside, by an abort signal or a deadline. This is the only code that reads a clock, and it does so
 * only if a deadline was given. Only then can the answer differ from machine to machine.
 */
import type { Budget, CheckOptions } from './result.ts'

/**
 * Every JavaScript runtime has `performance`. It is declared here because the package depends on no runtime's type
 * definitions.
 */
declare const performance: { now(): number }

const monotonicMs = () => performance.now()

/**
 * Returns a function that the check polls, and that gives the reason to stop or undefined. Throws RangeError for an
 * invalid deadline.
 */
export function interruptionOf({
  signal,
  deadline,
  clock = monotonicMs,
}: Pick<CheckOptions, 'signal' | 'deadline' | 'clock'>): () => Budget | undefined {
  if (deadline === undefined) return () => (signal?.aborted === true ? 'aborted' : undefined)
  if (!(deadline >= 0)) throw new RangeError(`a deadline of ${deadline} ms`)
  const end = clock() + deadline
  return () => (signal?.aborted === true ? 'aborted' : clock() >= end ? 'deadline' : undefined)
}

/** What the proofs of a loss have in common. */
import type { Operation } from '../operation.ts'

/** The operation `read` misses what was acknowledged before its call. `writes` are acknowledged writes that show this, if a few do. */
export type Loss = { readonly read: number; readonly writes: readonly number[]; readonly sentence: string }

/** An operation with its index. One of unknown outcome has an infinite `end`, since it may take effect at any later time. */
export type Span<Input, Output> = {
  readonly index: number
  readonly input: Input
  readonly output: Output | undefined
  readonly call: number
  readonly end: number
  /** A read is reported as missing a write only if this is true. */
  readonly isExamined: boolean
}

export function spanOf<Input, Output>(
  operation: Operation<Input, Output>,
  index: number,
  from: number,
): Span<Input, Output> {
  const { input, output, call, return: end = Number.POSITIVE_INFINITY } = operation
  return { index, input, output, call, end, isExamined: call >= from }
}

/** Returns the operations that were answered, in order of return. */
export function answered<Each extends { readonly end: number }>(spans: readonly Each[]): readonly Each[] {
  return spans.filter(({ end }) => end < Number.POSITIVE_INFINITY).sort((a, b) => a.end - b.end)
}

/** Counts the items at the beginning of a sorted list for which `isEarly` holds. */
export function countEarly<Each>(sorted: readonly Each[], isEarly: (each: Each) => boolean): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isEarly(sorted[middle] as Each)) low = middle + 1
    else high = middle
  }
  return low
}

import { firstIndex } from './first-index.ts'

export function ascending(numbers: Iterable<number>): number[] {
  return [...new Set(numbers)].sort((a, b) => a - b)
}

/**
 * Shrinks `candidates`, which together violate a guarantee, to a minimal violating subset. The last item of the
 * shortest violating prefix is needed, and the rest of that prefix become the next candidates. Prefixes double in
 * length, so the cost depends on the positions of the needed items and not on the number of candidates.
 */
export function minimalSubset(
  candidates: readonly number[],
  violates: (numbers: readonly number[]) => boolean,
): number[] {
  const needed: number[] = []
  const suffices = (count: number) => violates(ascending([...needed, ...candidates.slice(0, count)]))
  for (let end = candidates.length; ; end--) {
    let low = 0
    let high = 0
    for (; high < end && !suffices(high); high = 2 * high + 1) low = high + 1
    end = firstIndex(low, Math.min(high, end), suffices)
    if (end === 0) return ascending(needed)
    needed.push(candidates[end - 1] as number)
  }
}

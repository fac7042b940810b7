/**
 * Binary search: returns the first index in [low, high) where `holds` is true, or else `high`. Once true, `holds` must
 * stay true.
 */
export function firstIndex(low: number, high: number, holds: (index: number) => boolean): number {
  let from = low
  let to = high
  while (from < to) {
    const middle = (from + to) >>> 1
    if (holds(middle)) to = middle
    else from = middle + 1
  }
  return from
}

/**
 * Finds the fewest intervals that together cover a given interval. Time is measured in gaps, the spans between
 * consecutive calls or returns (ranks.ts).
 */

/**
 * The first and the last time of each item's interval, both inclusive. Time t is the span between event t (a call or
 * return) and the next one.
 */
export type Stretches = { readonly from: Int32Array; readonly to: Int32Array }

/**
 * Returns the fewest items whose intervals cover all time from `first` to `last`, or undefined if some time is not
 * covered. `items` must be in order of `from`. The greedy method takes, among the items that begin in time, the one
 * that reaches furthest. The cost is O(items).
 */
export function fewestCover(
  { from, to }: Stretches,
  items: readonly number[] | Uint32Array,
  first: number,
  last: number,
): readonly number[] | undefined {
  const cover: number[] = []
  let next = 0
  let best = -1
  for (let reached = first; reached <= last; ) {
    for (; next < items.length && (from[items[next] as number] as number) <= reached; next++) {
      const item = items[next] as number
      if (best < 0 || (to[item] as number) > (to[best] as number)) best = item
    }
    if (best < 0 || (to[best] as number) < reached) return undefined
    cover.push(best)
    reached = (to[best] as number) + 1
  }
  return cover
}

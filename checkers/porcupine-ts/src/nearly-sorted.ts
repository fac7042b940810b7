/** Sorts data that is already nearly in order, as the calls and returns of a history are. */

/** A tie-breaker for two indices with equal keys. It returns a negative number if the first index comes first. */
type Tie = (a: number, b: number) => number

/**
 * Returns the indices of `keys`, sorted by key, then by `tie`, then by index. No key may be NaN. The cost is linear if
 * the finite keys are nearly in order, and otherwise O(n log n).
 */
export function sortedBy(keys: Float64Array, tie?: Tie): Uint32Array<ArrayBuffer> {
  const order = indicesOf(keys)
  if (isInsertionSorted(order, keys, tie)) return order
  const compare = (a: number, b: number) => {
    const x = keys[a] as number
    const y = keys[b] as number
    return x < y ? -1 : x > y ? 1 : tie?.(a, b) || a - b
  }
  return Uint32Array.from([...order].sort(compare))
}

/** Returns all indices, with those of infinite keys last so that they do not slow down the insertion sort. */
function indicesOf(keys: Float64Array): Uint32Array<ArrayBuffer> {
  const order = new Uint32Array(keys.length)
  let count = 0
  for (let i = 0; i < keys.length; i++) if (keys[i] !== Number.POSITIVE_INFINITY) order[count++] = i
  if (count < keys.length)
    for (let i = 0; i < keys.length; i++) if (keys[i] === Number.POSITIVE_INFINITY) order[count++] = i
  return order
}

/** Insertion sort beats a general sort up to this average number of shifts per item. */
const SHIFTS = 32

/**
 * Sorts `order` in place by insertion. If that takes too many shifts, it returns false and leaves the items in an
 * arbitrary order.
 */
export function isInsertionSorted(order: Int32Array | Uint32Array, keys: Float64Array, tie?: Tie): boolean {
  let shifts = SHIFTS * order.length
  for (let i = 1; i < order.length; i++) {
    const item = order[i] as number
    const key = keys[item] as number
    let at = i
    for (; at > 0; at--) {
      const before = order[at - 1] as number
      const keyBefore = keys[before] as number
      if (keyBefore < key || (keyBefore === key && (tie === undefined || tie(before, item) <= 0))) break
      order[at] = before
      if (--shifts < 0) {
        order[at - 1] = item
        return false
      }
    }
    order[at] = item
  }
  return true
}

/**
 * The lemma that several deciders rest on. Suppose that the operations fall into blocks, each of which is contiguous in
 * any linearization and has a forced order inside, and that only real time constrains the order of blocks. Let f be the
 * first return in a block, and g its last call. Block A must precede B iff f(A) < g(B), and **a valid order exists iff
 * no two blocks must each precede the other**.
 * Proof: take a cycle of must-precede, and its block M with the least f. For each X of the cycle with predecessor P,
 * f(M) <= f(P) < g(X), so M must precede X. In particular M must precede its own predecessor, which must precede M.
 *
 * In terms of zones [f, g] (forward) and [g, f] (backward): two forward zones must not overlap, and no backward zone
 * may lie inside a forward one. Two backward zones never clash. This generalizes Gibbons & Korach, "Testing shared
 * memories" (SIAM J. Computing 1997), theorem 4.7, where a block is a write with its reads.
 *
 *     A: |-f1-|        |-f2-|        f(A) < g(A): forward; A is in effect from f(A) to g(A)
 *     B:        |-b1-|               g(B) < f(B), inside A's zone: neither can come first
 */

import { sortedBy } from '../nearly-sorted.ts'

/** For each block of operations, the time of its first return (`f`) and of its last call (`g`). */
export type Zones = { readonly f: Float64Array; readonly g: Float64Array }

/**
 * Orders blocks of operations, each of which must be contiguous, so that real time is respected. If that is impossible,
 * it returns two blocks that must each precede the other. The cost is O(n log n).
 */
export function orderZones({
  f,
  g,
}: Zones): { readonly order: Uint32Array } | { readonly clash: readonly [number, number] } {
  const key = new Float64Array(f.length)
  for (let block = 0; block < f.length; block++) key[block] = Math.min(f[block] as number, g[block] as number)
  const isForward = (block: number) => (f[block] as number) < (g[block] as number)
  const order = sortedBy(key, (a, b) => Number(isForward(a)) - Number(isForward(b)))
  let last = -1
  for (let place = 0; place < order.length; place++) {
    const block = order[place] as number
    // Report a clash if this block of operations and an earlier one must each precede the other. It suffices to test
    // the most recent block whose first return is before its last call, because such blocks do not overlap and so that
    // one ends latest.
    if (last >= 0 && (f[block] as number) < (g[last] as number) && (f[last] as number) < (g[block] as number))
      return { clash: [last, block] }
    if (isForward(block)) last = block
  }
  return { order }
}

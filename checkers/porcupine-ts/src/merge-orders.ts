/**
 * Merges the legal orders of the parts into one. Each operation gets the earliest moment that its part's order allows,
 * which is the latest call among itself and its predecessors. The operation cannot have returned before that moment, or
 * the part's order would break real time. So sorting by these moments respects real time across parts as well.
 */
import { Lists } from './lists.ts'
import { Memory } from './search/memory.ts'
import { inOrderOfCall } from './search/order-of-call.ts'

/**
 * Merges the parts' orders, which hold indices of operations, into one. Each operation is listed under the latest call
 * among itself and its predecessors, and these lists are read in order of call. The cost is O(n) if the operations are
 * in order of call, and otherwise O(n log n).
 */
export function mergeOrders(
  operations: readonly { readonly call: number }[],
  orders: readonly (readonly number[])[],
): readonly number[] {
  const [only] = orders
  if (only !== undefined && orders.length === 1) return only
  const callOf = (index: number) => (operations[index] as { readonly call: number }).call
  const memory = Memory.take()
  const then = new Lists(operations.length, operations.length, memory)
  for (const order of orders) {
    let latest = order[0] as number
    for (const index of order) {
      if (callOf(index) > callOf(latest)) latest = index
      then.add(latest, index)
    }
  }
  const merged: number[] = []
  for (const latest of inOrderOfCall(operations, undefined, memory)) {
    for (let index = then.first(latest); index >= 0; index = then.after(index)) merged.push(index)
  }
  memory.release()
  return merged
}

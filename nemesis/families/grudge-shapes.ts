/**
 * Shapes of network partitions. Each function turns an ordered list of all nodes into a grudge, and the order decides
 * which node gets which place in the shape. They follow jepsen.nemesis (bisect, random halves, bridge) and
 * jepsen.nemesis.combined (minority-third).
 *
 *     halves            A B | C D E        the first ⌊n/2⌋ nodes are cut off from the others
 *     bridge            B C - A - D E      the other nodes form two halves, which only the first node reaches
 *     minority third    A | B C D E        the first ⌊(n-1)/3⌋ nodes, fewer than a third, are cut off
 */
import type { Grudge } from '../../harness/core/faults/fault.ts'
import { separate } from './grudge.ts'

/** Cuts two or more nodes into two halves. If their number is odd, the first half is the smaller one. */
export function halves(order: readonly string[]): Grudge {
  return separate(splitAt(order, Math.floor(order.length / 2)))
}

/** Cuts three or more nodes into two halves and a bridge: the first node stays connected to all others. */
export function bridge([, ...others]: readonly string[]): Grudge {
  return halves(others)
}

/** Cuts off the largest group that is smaller than a third of the nodes. With fewer than four nodes it cuts nothing. */
export function minorityThird(order: readonly string[]): Grudge {
  return separate(splitAt(order, Math.floor((order.length - 1) / 3)))
}

function splitAt(order: readonly string[], count: number): readonly (readonly string[])[] {
  return [order.slice(0, count), order.slice(count)]
}

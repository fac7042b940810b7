/**
 * Builds a partition in which every node receives from a majority, counting itself, but no two nodes receive from the
 * same majority. No node is cut off, yet no majority agrees on which nodes are reachable. It follows jepsen.nemesis
 * (majorities-ring-perfect and majorities-ring-stochastic).
 *
 *     five nodes, each receiving from its neighbours on the ring:    n1 - n2 - n3 - n4 - n5 - n1
 *
 * Up to five nodes form an exact ring. If a majority is an even number, a node receives from one more node on one side
 * than on the other, so some cuts are one-way. With more than five nodes, two-way links are added one by one between
 * the nodes that have the fewest.
 */
import type { Grudge } from '../../harness/core/faults/fault.ts'
import { Random } from '../../harness/core/random.ts'

const EXACT_MAX = 5

/** `order` lists all nodes, at least three, in the order of the ring. The same order always gives the same grudge. */
export function majoritiesRing(order: readonly string[]): Grudge {
  const sources = order.length <= EXACT_MAX ? exactRing(order) : fewestLinks(order)
  return Object.fromEntries(order.map((at) => [at, order.filter((from) => !sources.get(at)?.has(from))]))
}

/** Maps each node to the nodes that it receives from, including itself. */
type Sources = ReadonlyMap<string, ReadonlySet<string>>

function exactRing(order: readonly string[]): Sources {
  const size = majority(order.length)
  return new Map(
    order.map((_, begin) => {
      const window = Array.from({ length: size }, (__, i) => order[(begin + i) % order.length] as string)
      return [window[Math.floor(size / 2)] as string, new Set(window)]
    }),
  )
}

/**
 * Draws the links from a stream that depends only on the order. It draws again in the rare case that two nodes get the
 * same majority.
 */
function fewestLinks(order: readonly string[]): Sources {
  const random = Random.stream(order.length, order.join())
  for (;;) {
    const sources = linked(order, random)
    if (new Set([...sources.values()].map((set) => [...set].sort().join())).size === order.length) return sources
  }
}

/**
 * Repeatedly links the node with the fewest links to the least linked node that it does not reach yet, until each node
 * reaches a majority.
 */
function linked(order: readonly string[], random: Random): Sources {
  const sources = new Map(order.map((node) => [node, new Set([node])]))
  const count = (node: string) => sources.get(node)?.size ?? 0
  const fewest = (nodes: readonly string[]) => {
    const least = Math.min(...nodes.map(count))
    return random.pick(nodes.filter((node) => count(node) === least))
  }
  for (;;) {
    const node = fewest(order)
    if (count(node) >= majority(order.length)) return sources
    const other = fewest(order.filter((candidate) => !sources.get(node)?.has(candidate)))
    sources.get(node)?.add(other)
    sources.get(other)?.add(node)
  }
}

function majority(count: number): number {
  return Math.floor(count / 2) + 1
}

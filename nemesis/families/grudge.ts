/**
 * Builds grudges, which map each node to the nodes whose packets it drops. They follow jepsen.nemesis (complete-grudge,
 * split-one). Every cut is directed, so a two-way cut consists of two. If A is the node that is hit:
 *
 *     both       A x--x B     A drops B's packets, and B drops A's
 *     inbound    A x--- B     A drops B's packets, so A can send but not receive
 *     outbound   A ---x B     B drops A's packets, so A can receive but not send
 */
import type { Grudge } from '../../harness/core/faults/fault.ts'

export const DIRECTIONS = ['both', 'inbound', 'outbound'] as const
export type Direction = (typeof DIRECTIONS)[number]

/** One directed cut: packets `from` one node are dropped when they arrive `at` the other. */
export type CutPair = { readonly from: string; readonly at: string }

/**
 * Cuts the hit nodes, as a group, off from all others. The group stays connected internally. Nodes that drop nothing
 * have no entry, so the grudge is empty if no node or every node is hit.
 */
export function isolate(hit: readonly string[], nodes: readonly string[], direction: Direction): Grudge {
  const outside = nodes.filter((node) => !hit.includes(node))
  const inbound = (): Grudge => dropping(hit, outside)
  const outbound = (): Grudge => dropping(outside, hit)
  if (direction === 'inbound') return inbound()
  if (direction === 'outbound') return outbound()
  return union(inbound(), outbound())
}

/** Cuts every component off from every other, in both directions. The components must be disjoint. */
export function separate(components: readonly (readonly string[])[]): Grudge {
  const nodes = components.flat()
  return union(...components.map((component) => isolate(component, nodes, 'inbound')))
}

/** Merges grudges into one that has all their cuts, as when several faults are in force at once. */
export function union(...grudges: readonly Grudge[]): Grudge {
  const dropped = new Map<string, Set<string>>()
  for (const { from, at } of grudges.flatMap(cutPairs)) {
    const froms = dropped.get(at) ?? new Set()
    dropped.set(at, froms.add(from))
  }
  return Object.fromEntries([...dropped].map(([at, froms]) => [at, [...froms]]))
}

/** Lists every directed cut of a grudge. */
export function cutPairs(grudge: Grudge): CutPair[] {
  return Object.entries(grudge).flatMap(([at, froms]) => froms.map((from) => ({ from, at })))
}

function dropping(at: readonly string[], from: readonly string[]): Grudge {
  return from.length === 0 ? {} : Object.fromEntries(at.map((node) => [node, from]))
}

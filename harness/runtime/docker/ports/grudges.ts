/**
 * Combines the grudges of partitions that overlap in time. A link stays cut as long as any active partition cuts it.
 */
import type { Grudge } from '../../../core/faults/fault.ts'

/**
 * Returns the union of the grudges: for every node, the sorted peers whose packets it drops. A node never drops its own
 * packets.
 */
export function effectiveGrudge(nodes: readonly string[], inForce: Iterable<Grudge>): Grudge {
  const grudges = [...inForce]
  return Object.fromEntries(
    nodes.map((node) => [
      node,
      nodes.filter((source) => source !== node && grudges.some((grudge) => grudge[node]?.includes(source))).sort(),
    ]),
  )
}

/** Restricts a grudge to the links between these nodes. */
export function grudgeAmong(nodes: readonly string[], grudge: Grudge): Grudge {
  const rows = Object.entries(grudge).filter(([node]) => nodes.includes(node))
  return Object.fromEntries(rows.map(([node, sources]) => [node, sources.filter((source) => nodes.includes(source))]))
}

/** Returns true if the grudge cuts no link. */
export function cutsNothing(grudge: Grudge): boolean {
  return Object.values(grudge).every((sources) => sources.length === 0)
}

/** Returns the nodes whose set of dropped peers differs between the two grudges. */
export function changedNodes(nodes: readonly string[], before: Grudge, after: Grudge): readonly string[] {
  return nodes.filter((node) => [...(before[node] ?? [])].sort().join() !== [...(after[node] ?? [])].sort().join())
}

/**
 * Grudges in force: those of several faults add up, and each ends with its own fault.
 * Pure.
 */
import type { Grudge } from '../../../core/faults/fault.ts'

/** For each node the others whose packets some fault has it drop; every node is there, sorted. A node never drops its own. */
export function effectiveGrudge(nodes: readonly string[], inForce: Iterable<Grudge>): Grudge {
  const grudges = [...inForce]
  return Object.fromEntries(
    nodes.map((node) => [
      node,
      nodes.filter((source) => source !== node && grudges.some((grudge) => grudge[node]?.includes(source))).sort(),
    ]),
  )
}

/** The part of the grudge that is between these nodes. */
export function grudgeAmong(nodes: readonly string[], grudge: Grudge): Grudge {
  const rows = Object.entries(grudge).filter(([node]) => nodes.includes(node))
  return Object.fromEntries(rows.map(([node, sources]) => [node, sources.filter((source) => nodes.includes(source))]))
}

/** Whether it cuts any link at all. */
export function cutsNothing(grudge: Grudge): boolean {
  return Object.values(grudge).every((sources) => sources.length === 0)
}

/** Nodes whose drops differ. */
export function changedNodes(nodes: readonly string[], before: Grudge, after: Grudge): readonly string[] {
  return nodes.filter((node) => [...(before[node] ?? [])].sort().join() !== [...(after[node] ?? [])].sort().join())
}

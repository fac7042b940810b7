/** Helpers for simulated faults, which validate node names and turn a grudge into a list of directed links. */
import { PluginError } from '../../core/errors.ts'
import type { Grudge } from '../../core/faults/fault.ts'

/** A one-way link from a sender to a receiver. */
export type DirectedPair = readonly [from: string, to: string]

/**
 * Returns the links whose packets the grudge drops. The holder of a grudge is the receiver. Throws PluginError
 * UNKNOWN_NODE.
 */
export function pairsOf(nodes: readonly string[], grudge: Grudge): readonly DirectedPair[] {
  return Object.entries(grudge).flatMap(([to, dropped]) => {
    requireNodes(nodes, [to, ...dropped])
    return dropped.filter((from) => from !== to).map((from): DirectedPair => [from, to])
  })
}

export function pairName([from, to]: DirectedPair): string {
  return `${from}->${to}`
}

/** Throws PluginError UNKNOWN_NODE if a named node is not in the cluster. */
export function requireNodes(nodes: readonly string[], named: readonly string[]): void {
  const unknown = named.filter((node) => !nodes.includes(node))
  if (unknown.length > 0)
    throw new PluginError('UNKNOWN_NODE', `a fault names nodes that the cluster lacks: ${unknown.join(', ')}`, {
      hint: `Its nodes are ${nodes.join(', ')}.`,
      facts: { unknown, nodes },
    })
}

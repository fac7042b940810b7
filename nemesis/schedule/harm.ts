/**
 * Computes how many nodes are still up and fully connected under some faults. It reads the steps that a family takes,
 * because the target does not show the damage: `halves` targets one node, but cuts off two of five.
 *
 *     five nodes, n1 bridges n2 n3 and n4 n5:    n1 n2 n3 are connected, which is a majority
 *     the same with n1 dead:                     only n2 n3, or n4 n5, are connected, so there is no majority
 */

import type { AppliedFault, FaultFamily } from '../../harness/contracts/nemesis.ts'
import { portFacts } from '../../harness/contracts/ports.ts'
import type { Grudge } from '../../harness/core/faults/fault.ts'

export type Harm = {
  /** The nodes that are dead or paused, or have a faulty disk. */
  readonly down: readonly string[]
  /** The links that are cut or degraded. */
  readonly cut: Grudge
}

/**
 * Returns the damage that a fault's steps do. Damage from an intermediate step counts as if it lasted for the whole
 * fault.
 */
export function harmOf(family: Pick<FaultFamily, 'apply'>, applied: AppliedFault): readonly Harm[] {
  return family.apply(applied).flatMap((step): Harm[] => {
    if (!('port' in step) || portFacts(step.port).takesNodesOut !== true) return []
    if ('grudge' in step) return [{ down: [], cut: step.grudge }]
    if ('links' in step) return [{ down: [], cut: step.links }]
    const bringsBack = step.do === 'start' || step.do === 'resume'
    return 'nodes' in step && !bringsBack ? [{ down: step.nodes, cut: {} }] : []
  })
}

/**
 * Returns the size of the largest set of nodes that are all up and connected to each other. The search is exponential
 * in the number of nodes, but instant for a few dozen.
 */
export function mostTogether(nodes: readonly string[], harms: readonly Harm[]): number {
  const up = nodes.filter((node) => !harms.some(({ down }) => down.includes(node)))
  const receives = (at: string, from: string) => !harms.some(({ cut }) => cut[at]?.includes(from))
  return largest(up, (one, other) => receives(one, other) && receives(other, one))
}

function largest(among: readonly string[], areTogether: (one: string, other: string) => boolean): number {
  const [first, ...others] = among
  if (first === undefined) return 0
  const connected = others.filter((other) => areTogether(first, other))
  const withFirst = 1 + largest(connected, areTogether)
  // If the first node is connected to all the others, no set without it can be larger.
  return connected.length === others.length ? withFirst : Math.max(withFirst, largest(others, areTogether))
}

/**
 * Limits the simultaneous faults of a rotation, so that a majority of the nodes stays up and connected (see harm.ts).
 * Safety does not need this limit, but a useful test does: without a majority nothing is acknowledged, so nothing can
 * be lost or read stale. A fault that leaves no majority by itself shares its window with no other fault that takes
 * nodes out. `--beyond-promises` lifts both limits.
 */

import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { takesOut } from '../../harness/contracts/takes-out.ts'
import { isRole, type Target } from '../../harness/core/faults/fault.ts'
import { nodeNames } from '../../harness/core/node-names.ts'
import { Random } from '../../harness/core/random.ts'
import { largestMinority, resolveTarget } from '../targets.ts'
import { type Harm, harmOf, mostTogether } from './harm.ts'

/** The targets that resolve to exactly one node. */
const SINGLE: readonly Target[] = ['one', 'leader', 'follower']
const WITHIN_MINORITY: readonly Target[] = [...SINGLE, 'minority']

/** Describes which of a family's targets leave a working majority in a cluster of a given size. */
export type Reach = {
  /** The targets with which the family leaves a connected majority. */
  readonly within: readonly Target[]
  /**
   * The targets in `within` that hit a single node. Only they may overlap with other faults that disable or cut off
   * nodes.
   */
  readonly single: readonly Target[]
  /**
   * True if a fault that targets one node separates several nodes from the majority. Few other faults can accompany it.
   */
  readonly isWide: boolean
}

/**
 * Computes which of a family's targets leave a connected majority, from one sample fault per target. That is enough,
 * because the number of nodes lost depends neither on which nodes are hit nor on the drawn parameters.
 */
export function reachOf(family: FaultFamily, targets: readonly Target[], nodeCount: number): Reach {
  if (!takesOut(family)) return { within: targets, single: targets, isWide: false }
  const nodes = nodeNames(nodeCount)
  const left = (target: Target) => {
    const fault = family.plan(Random.stream(0, 'reach'), target)
    const hit = nodes.slice(0, target === 'minority' ? Math.max(1, largestMinority(nodeCount)) : 1)
    return mostTogether(nodes, harmOf(family, { id: 0, fault, hit, nodes }))
  }
  const within = targets.filter((target) => WITHIN_MINORITY.includes(target) && left(target) >= neededOf(nodeCount))
  const single = within.filter((target) => SINGLE.includes(target))
  return { within, single, isWide: single.some((target) => left(target) < nodeCount - 1) }
}

/**
 * Resolves the target of a fault that takes no nodes out. It avoids the nodes that other faults have taken `out`,
 * because a dead server has no clock to set and nothing to measure. The leader can always be hit. If too few nodes are
 * left for a minority, it hits one of them. If no follower is left, it hits a follower that is out.
 */
export function resolveAmongUsable(
  target: Target,
  nodes: readonly string[],
  leader: string | undefined,
  random: Random,
  out: readonly string[],
): readonly string[] | undefined {
  const usable = nodes.filter((node) => !out.includes(node) || (isRole(target) && node === leader))
  const among = usable.length === 0 ? nodes : usable
  const hit = resolveTarget(target, among, leader, random)
  if (hit !== undefined || among.length === nodes.length) return hit
  return resolveTarget(target === 'minority' ? 'one' : target, target === 'minority' ? among : nodes, leader, random)
}

/**
 * The damage that the faults in force have done, and a function for the damage that a new fault would do to given
 * nodes.
 */
export type OtherFaults = {
  /** The nodes, grouped by role, since each role needs its own majority. By default all nodes form one group. */
  readonly groups?: readonly (readonly string[])[]
  readonly inForce: readonly Harm[]
  readonly harmOf: (hit: readonly string[]) => readonly Harm[]
}

/**
 * Resolves a target so that a majority is left despite the faults in force, or returns undefined if no choice of nodes
 * allows that. A fault that is alone, or that was planned to hit a majority, is not limited. In a cluster of one or two
 * nodes, which has no minority, one node may be hit.
 */
export function resolveWithinMinority(
  target: Target,
  nodes: readonly string[],
  leader: string | undefined,
  random: Random,
  others: OtherFaults,
): readonly string[] | undefined {
  if (others.inForce.length === 0 || !WITHIN_MINORITY.includes(target))
    return resolveTarget(target, nodes, leader, random)
  const { groups = [nodes], inForce } = others
  const needed = groups.map((group) => Math.min(neededOf(group.length), mostTogether(group, inForce)))
  const isTolerated = (hit: readonly string[]) => {
    const harms = [...inForce, ...others.harmOf(hit)]
    return groups.every((group, i) => mostTogether(group, harms) >= (needed[i] ?? 0))
  }
  if (target === 'minority') return tolerableMinority(nodes, random, isTolerated)
  const allowed = nodes.filter((node) => isTolerated([node]))
  const named = target === 'one' ? allowed : allowed.filter((node) => (node === leader) === (target === 'leader'))
  if (named.length === 0 || (target !== 'one' && leader === undefined)) return undefined
  return [random.pick(named)]
}

/** Returns how many nodes must stay connected: a majority, or all but one in a cluster of one or two nodes. */
function neededOf(nodeCount: number): number {
  return nodeCount - Math.max(1, largestMinority(nodeCount))
}

/** Draws the size of a minority and picks that many nodes, or fewer if the cluster would not tolerate more. */
function tolerableMinority(
  nodes: readonly string[],
  random: Random,
  isTolerated: (hit: readonly string[]) => boolean,
): readonly string[] | undefined {
  const count = random.integer(1, Math.max(1, largestMinority(nodes.length)))
  const hit: string[] = []
  for (const node of random.shuffle(nodes)) if (hit.length < count && isTolerated([...hit, node])) hit.push(node)
  return hit.length === 0 ? undefined : nodes.filter((node) => hit.includes(node))
}

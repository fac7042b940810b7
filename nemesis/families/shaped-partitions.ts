/**
 * Partitions with a particular shape. Each shape is a separate family, so that it can be requested by name and the random draws of
 * `partition` stay unchanged. The cut is verified for every directed pair of nodes.
 *
 * | Jepsen's grudge | asked for as                                                            |
 * |-----------------|-------------------------------------------------------------------------|
 * | bisect          | `halves:all`: the nodes in their order                                  |
 * | random halves   | `halves:one`; with `halves:leader` the leader is in the smaller half    |
 * | split one       | `partition:one`                                                         |
 * | primaries       | `partition:leader`                                                      |
 * | bridge          | `bridge:one`, and `bridge:leader` where the leader joins the halves     |
 * | majorities ring | `majorities-ring`                                                       |
 * | minority third  | `minority-third:one`, and `minority-third:leader` with the leader in it |
 * | one way         | `one-way`, of any target but a majority                                 |
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import type { Grudge, Target } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { isolate } from './grudge.ts'
import { bridge as bridgeOf, halves as halvesOf, minorityThird as minorityThirdOf } from './grudge-shapes.ts'
import { majoritiesRing as majoritiesRingOf } from './majorities-ring.ts'
import { ORDER, ORDER_MAX, shuffleNodes } from './order.ts'
import { cutLinks, DIRECTION } from './partition.ts'

export const halves = shaped('halves', 'cuts the network in two halves', ['one', 'leader', 'all'], 2, halvesOf)

export const bridge = shaped(
  'bridge',
  'cuts the network in two halves that only one node can reach',
  ['one', 'leader'],
  3,
  bridgeOf,
)

export const majoritiesRing = shaped(
  'majorities-ring',
  'leaves every node connected to a majority, each to a different one',
  ['all'],
  3,
  majoritiesRingOf,
)

export const minorityThird = shaped(
  'minority-third',
  'cuts off as many nodes as are fewer than a third of all',
  ['one', 'leader'],
  4,
  minorityThirdOf,
)

const ONE_WAY = { direction: { ...DIRECTION.direction, choices: ['inbound', 'outbound'] } } as const

export const oneWay: BuiltInFamily = {
  type: 'one-way',
  summary: 'cuts nodes off from the others in one direction only',
  targets: ['one', 'minority', 'leader'],
  minNodes: 2,
  parameters: ONE_WAY,
  plan: (random, target) => ({
    type: 'one-way',
    target,
    parameters: { direction: random.pick(['inbound', 'outbound'] as const) },
  }),
  ...cutLinks(({ fault, hit, nodes }) => isolate(hit, nodes, readParameter(fault, ONE_WAY, 'direction'))),
}

/**
 * Returns a family that cuts the network into a shape. The hit nodes take the shape's first places, and the fault's
 * parameter `order` seeds the order of the others.
 */
function shaped(
  type: string,
  summary: string,
  targets: readonly Target[],
  minNodes: number,
  shape: (order: readonly string[]) => Grudge,
): BuiltInFamily {
  return {
    type,
    summary,
    targets,
    minNodes,
    hitsChosen: true,
    parameters: ORDER,
    plan: (random, target) => ({ type, target, parameters: { order: random.integer(0, ORDER_MAX) } }),
    ...cutLinks((applied) => inOrder(shape(orderOf(applied)), applied.nodes)),
  }
}

function orderOf({ fault, hit, nodes }: AppliedFault): readonly string[] {
  const others = nodes.filter((node) => !hit.includes(node))
  return [...hit, ...shuffleNodes(fault, others)]
}

/** Lists the grudge's cuts in the order of the nodes, so that equivalent grudges are equal values. */
function inOrder(grudge: Grudge, nodes: readonly string[]): Grudge {
  const dropped = (at: string) => nodes.filter((from) => grudge[at]?.includes(from))
  return Object.fromEntries(nodes.map((at) => [at, dropped(at)] as const).filter(([, froms]) => froms.length > 0))
}

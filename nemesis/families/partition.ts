/**
 * The fault `partition` drops the packets between the hit nodes and the others, in one or both directions. The hit
 * nodes stay connected to each other, so the target 'majority' cuts a random majority off from the rest. If every node
 * is hit, each node is isolated from all others.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { type Grudge, TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { DIRECTIONS, isolate, separate } from './grudge.ts'

export const DIRECTION = {
  direction: { choices: DIRECTIONS, help: 'The nodes receive inbound packets, and send outbound ones.' },
}

export const partition: BuiltInFamily = {
  type: 'partition',
  awaitsFailover: true,
  summary: 'cuts nodes off from the others, in both directions or in one',
  sentence: 'A partition separated {nodes} from the rest',
  targets: TARGETS,
  minNodes: 2,
  parameters: DIRECTION,
  plan(random, target) {
    // A third of the partitions are one-way, which is rarer in practice but harder for a system to handle. The target
    // 'all' always cuts both directions.
    const direction = random.pick(['both', 'both', 'both', 'both', 'inbound', 'outbound'] as const)
    return { type: 'partition', target, parameters: { direction: target === 'all' ? 'both' : direction } }
  },
  planDefaults: () => ({ direction: 'both' }),
  ...cutLinks(linksOf),
}

/** Returns the shared part of the families that cut the links of a grudge. */
export function cutLinks(grudgeOf: typeof linksOf): Omit<BuiltInFamily, 'type' | 'summary' | 'targets' | 'plan'> {
  return {
    group: 'partition',
    needs: ['links'],
    apply: (applied) => [{ port: 'links', do: 'drop', fault: applied.id, grudge: grudgeOf(applied) }],
    verify: (applied) => [{ port: 'links', grudge: grudgeOf(applied) }],
    heal: ({ id }) => [{ port: 'links', do: 'restore', fault: id }],
  }
}

/**
 * Returns the links between the hit nodes and the others, in the fault's direction. If all nodes are hit, it returns
 * every link.
 */
export function linksOf({ fault, hit, nodes }: AppliedFault): Grudge {
  const direction = readParameter(fault, DIRECTION, 'direction')
  return hit.length === nodes.length ? separate(nodes.map((node) => [node])) : isolate(hit, nodes, direction)
}

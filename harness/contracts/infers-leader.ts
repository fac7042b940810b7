import { nodeNames } from '../core/node-names.ts'
import { nodesWithClients } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import type { System } from './system.ts'

/**
 * Returns whether ordeal can try to infer the leader of a user's system that does not name it. Only containers have counters of
 * their traffic, and it takes three nodes to tell the centre of a star from its ends.
 *
 * @example infersLeader(system, { nodes: 2 }) // false
 */
export function infersLeader(
  system: System,
  { nodes, roles, attached }: Pick<Scenario, 'nodes' | 'roles' | 'attached'>,
): boolean {
  if (system.runtime !== 'containers' || system.ownImage === undefined || system.leader !== undefined) return false
  return attached?.servers === undefined && nodesWithClients(nodeNames(nodes), roles ?? system.roles).length >= 3
}

import { type Roles, standInsOf } from '../core/roles.ts'
import type { FaultFamily } from './nemesis.ts'
import { type PortName, portFacts } from './ports.ts'

/**
 * Returns true if the family's faults can disable a node or cut it off from its peers.
 * @example
 * takesOut({ needs: ['links'] }) // true
 * takesOut({ needs: ['clock'] }) // false
 */
export function takesOut({ needs }: Pick<FaultFamily, 'needs'>): boolean {
  return needs.some((port) => portFacts(port).takesNodesOut === true)
}

const NETWORK_PORTS: readonly PortName[] = [
  'links',
  'quality',
  'rate',
  'clients',
  'connections',
  'client-delay',
  'resets',
]

export const WHY_SPARED = 'It keeps its events in memory, so it would lose what AWS keeps. Cut its links instead.'

/**
 * Returns the nodes that the family's faults must not hit. These are the stand-ins, unless it acts only on the network.
 * @example
 * sparedBy({ needs: ['process'] }, ['bus'], [{ role: 'bus', standIn: true }]) // ['bus']
 * sparedBy({ needs: ['links'] }, ['bus'], [{ role: 'bus', standIn: true }]) // []
 */
export function sparedBy(
  { needs }: Pick<FaultFamily, 'needs'>,
  nodes: readonly string[],
  roles: Roles | undefined,
): readonly string[] {
  return needs.every((port) => NETWORK_PORTS.includes(port)) ? [] : standInsOf(nodes, roles)
}

export const FOR_INSTANCES: string =
  'Use kill, pause or graceful-stop. A plan also has isolate, hold-outputs, hold-commits, hold-request, fail-outputs, refuse-outputs, ' +
  'refuse-database, slow-connection, disconnect and backlog.'

/**
 * Returns true if the family's faults work on the instances of the user's service, which are local processes.
 * @example
 * canHitInstances({ needs: ['links'] }) // false
 */
export function canHitInstances({ needs }: Pick<FaultFamily, 'needs'>): boolean {
  return needs.every((port) => port === 'process' || port === 'shutdown' || port === 'requests')
}

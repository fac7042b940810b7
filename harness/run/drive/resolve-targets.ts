/**
 * Chooses the nodes that a fault hits, at the moment when it is applied (nemesis/targets.ts). When fault families
 * rotate, the choice also considers the nodes that other faults have hit (nemesis/schedule/limits.ts). All randomness comes from
 * the scenario's stream `targets`.
 */

import { harmOf } from '../../../nemesis/schedule/harm.ts'
import { hinders } from '../../../nemesis/schedule/hindrances.ts'
import { resolveAmongUsable, resolveWithinMinority } from '../../../nemesis/schedule/limits.ts'
import { isLeftDead } from '../../../nemesis/silences.ts'
import type { InForce, ResolveTarget } from '../../../nemesis/tasks/nemesis-script.ts'
import type { FaultFamily, FaultStep } from '../../contracts/nemesis.ts'
import { type PortName, portFacts } from '../../contracts/ports.ts'
import type { System } from '../../contracts/system.ts'
import { sparedBy, takesOut } from '../../contracts/takes-out.ts'
import { type Fault, hitsFollowers } from '../../core/faults/fault.ts'
import { Random } from '../../core/random.ts'
import {
  mayBeUnrelated,
  nodesLedBy,
  nodesNamed,
  nodesOfKind,
  nodesWithClients,
  nodesWithRole,
  quorumGroups,
  type Roles,
  roleNames,
} from '../../core/roles.ts'
import type { Scenario } from '../../core/scenario.ts'
import { instancesNamed, instancesOf } from '../../core/service.ts'

const LINK_PORTS: readonly PortName[] = ['links', 'quality', 'rate']
/** Other faults may leave no server to hit, so the draws must end. */
const DRAWS_MAX = 100

export function resolveTargets(
  { seed, intensity, beyondPromises, roles, attached, ...withInstances }: Scenario,
  cluster: readonly string[],
  families: readonly FaultFamily[],
  system: System | undefined,
): ResolveTarget {
  const random = Random.stream(seed, 'targets')
  const quorums = quorumGroups(cluster, roles)
  // In a user's cluster of a known system, a role is only the name of a service, and each member may have its own.
  const isByRole = roles !== undefined && !(system?.runtime === 'containers' && system.usersCluster !== undefined)
  const groups = isByRole ? roleNames(roles).map((role) => nodesWithRole(cluster, roles, role)) : quorums
  const resolveAmong = (among: readonly string[], ...[fault, leader, id, inForce]: Parameters<ResolveTarget>) => {
    // A removed member is no target, because it serves nobody, and a real server stops once it is removed.
    const isMember = (node: string) => node === leader || !isRemoved(node, inForce, cluster)
    const family = families.find(({ type }) => type === fault.type)
    const called = family?.needs.some(isClientPort) === true ? nodesWithClients(cluster, roles) : cluster
    const spared = family === undefined ? [] : sparedBy(family, cluster, roles)
    const nodes = among.filter((node) => called.includes(node) && isMember(node) && !spared.includes(node))
    if (nodes.length === 0 && quorums.length > 1) return undefined
    const avoided = family ? nodesToAvoid(family, fault, inForce, cluster, attached !== undefined) : []
    const isFree = (node: string) => !avoided.includes(node)
    if (hitsFollowers(fault))
      return leader === undefined ? undefined : nodes.filter((node) => node !== leader && isFree(node))
    // Some faults cannot hit the leader. For example, it has no links to clients if they call only a proxy.
    const isLeaderSpared = leader !== undefined && cluster.includes(leader) && !nodes.includes(leader)
    if (isLeaderSpared && fault.target === 'leader') return undefined
    const target = isLeaderSpared && fault.target === 'follower' ? 'one' : fault.target
    const amongFree = (out: readonly string[] = []) =>
      resolveAmongUsable(target, nodes, leader, random, [...avoided, ...out])?.filter(isFree)
    if (intensity === undefined) return amongFree()
    const others = inForce.filter((each) => takesOut(each.family))
    if (family === undefined || !takesOut(family)) return amongFree(others.flatMap(({ hit }) => hit))
    if (beyondPromises === true || others.length === 0) return amongFree()
    if (!nodes.some(isFree)) return undefined
    return resolveWithinMinority(target, nodes.filter(isFree), leader, random, {
      groups: groups.map((group) => group.filter(isMember)),
      inForce: others.flatMap(({ family: other, planned, hit }) =>
        harmOf(other, { id: planned.id, fault: planned.fault, hit, nodes: cluster }),
      ),
      harmOf: (hit) => harmOf(family, { id, fault, hit, nodes: cluster }),
    })
  }
  const resolve: ResolveTarget = (fault, leader, ...rest) => {
    const instances = instancesNamed(instancesOf(withInstances), fault.role)
    if (instances.length > 0) return instances
    const isByGroup = quorums.length > 1 && fault.role === undefined && ['minority', 'majority'].includes(fault.target)
    const drawn = isByGroup ? quorums.flatMap((group) => resolveAmong(group, fault, leader, ...rest) ?? []) : []
    const hit = drawn.length > 0 ? drawn : resolveAmong(choiceOf(fault, leader, cluster, roles), fault, leader, ...rest)
    // A fault of the network separates the hit nodes from the rest. If only bystanders were left, the servers would stay connected.
    const isOnLinks = families.some(
      ({ type, needs }) => type === fault.type && needs.some((port) => LINK_PORTS.includes(port)),
    )
    return isOnLinks && hit?.length !== 1 && quorums.flat().every((node) => hit?.includes(node)) ? cluster : hit
  }
  const misses = (hit: readonly string[]) => hit.length > 0 && mayBeUnrelated(hit, cluster, { roles, attached })
  const workers = nodesOfKind(cluster, roles).filter(
    (node) => misses([node]) && roles?.[cluster.indexOf(node)]?.needed === 'unknown',
  )
  return serversThenWorkers(resolve, families, misses, workers)
}

/** Returns the nodes on which the faults in force would keep this one from being confirmed, or from testing anything. */
function nodesToAvoid(
  family: FaultFamily,
  { target }: Fault,
  inForce: readonly InForce[],
  nodes: readonly string[],
  serversOwnNetworks: boolean,
): readonly string[] {
  // Cutting off a dead node tests nothing. If its network has ended with its server, no fault of its links can be measured.
  const isOnLinks = family.needs.some((port) => (serversOwnNetworks ? LINK_PORTS.includes(port) : port === 'links'))
  const avoidsDead = isOnLinks && target !== 'majority' && target !== 'all'
  return nodes.filter(
    (node) =>
      (avoidsDead && isDead(node, inForce, nodes)) ||
      inForce.some(({ family: earlier, planned: { id, fault }, hit }) =>
        hinders(earlier, { id, fault, hit, nodes }, family, node),
      ),
  )
}

/**
 * A short run has few kills and pauses. So the first of each is drawn again until it hits a node that clients depend on. The next ones are
 * drawn again until each of the `workers`, such as a consumer that no client calls, has been hit.
 */
function serversThenWorkers(
  resolve: ResolveTarget,
  families: readonly FaultFamily[],
  misses: (hit: readonly string[]) => boolean,
  workers: readonly string[],
): ResolveTarget {
  const hitBy = new Map(
    families.filter(({ needs }) => needs.includes('process')).map(({ type }) => [type, new Set<string>()]),
  )
  return (fault, ...rest) => {
    let hit = resolve(fault, ...rest)
    const before = hitBy.get(fault.type)
    if (hit === undefined || fault.role !== undefined || before === undefined) return hit
    const spared = workers.filter((node) => !before.has(node))
    const isFirst = before.size === 0 || misses([...before])
    const fits = (nodes: readonly string[]) =>
      isFirst ? !misses(nodes) : spared.length === 0 || nodes.some((node) => spared.includes(node))
    for (let draws = 1; !fits(hit) && draws < DRAWS_MAX; draws++) hit = resolve(fault, ...rest) ?? hit
    for (const node of hit) before.add(node)
    return hit
  }
}

function stepsOf({ family, planned: { id, fault }, hit }: InForce, nodes: readonly string[]): readonly FaultStep[] {
  return family.apply({ id, fault, hit, nodes })
}

function isDead(node: string, inForce: readonly InForce[], nodes: readonly string[]): boolean {
  return inForce.some((each) => isLeftDead(stepsOf(each, nodes), node))
}

function isRemoved(node: string, inForce: readonly InForce[], nodes: readonly string[]): boolean {
  const steps = inForce.flatMap((each) => stepsOf(each, nodes))
  return steps.some((step) => step.do === 'members' && !step.nodes.includes(node))
}

/**
 * Returns true for the fault ports (injection mechanisms) that disturb client traffic. Such a fault would have no
 * effect on a node that no client calls.
 */
function isClientPort(port: PortName): boolean {
  return portFacts(port).affectsClients === true
}

/** Returns the candidate nodes for a target. */
function choiceOf(
  fault: Fault,
  leader: string | undefined,
  cluster: readonly string[],
  roles: Roles | undefined,
): readonly string[] {
  if (fault.target === 'follower' || hitsFollowers(fault)) return nodesLedBy(cluster, roles, leader ?? '')
  if (fault.role !== undefined) return nodesNamed(cluster, roles, fault.role)
  return cluster.filter((node) => !nodesOfKind(cluster, roles, 'bystander').includes(node))
}

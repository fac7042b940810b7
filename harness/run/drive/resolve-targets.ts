/**
 * Chooses the nodes that a fault hits, at the moment when it is applied (nemesis/targets.ts). When fault families
 * rotate, the choice also considers the nodes that other faults have hit (nemesis/schedule/limits.ts). All randomness comes from
 * the scenario's stream `targets`.
 */
import { harmOf } from '../../../nemesis/schedule/harm.ts'
import { resolveAmongUsable, resolveWithinMinority } from '../../../nemesis/schedule/limits.ts'
import { resolveTarget } from '../../../nemesis/targets.ts'
import type { InForce, ResolveTarget } from '../../conductor/nemesis-script.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
import { type PortName, portFacts } from '../../contracts/ports.ts'
import type { System } from '../../contracts/system.ts'
import { sparedBy, takesOut } from '../../contracts/takes-out.ts'
import { type Fault, hitsFollowers } from '../../core/faults/fault.ts'
import { Random } from '../../core/random.ts'
import { nodesLedBy, nodesNamed, nodesWithClients, nodesWithRole, type Roles, roleNames } from '../../core/roles.ts'
import type { Scenario } from '../../core/scenario.ts'

export function resolveTargets(
  { seed, intensity, beyondPromises, roles }: Scenario,
  cluster: readonly string[],
  families: readonly FaultFamily[],
  system: System | undefined,
): ResolveTarget {
  const random = Random.stream(seed, 'targets')
  const groups = roles === undefined ? [cluster] : roleNames(roles).map((role) => nodesWithRole(cluster, roles, role))
  const isReal = system?.runtime === 'containers'
  return (fault, leader, id, inForce) => {
    // In a real cluster, do not target removed members, because a real server stops once it is removed.
    const isMember = (node: string) => !isReal || node === leader || !isRemoved(node, inForce, cluster)
    const { target, type } = fault
    const family = families.find((each) => each.type === type)
    const called = family?.needs.some(isClientPort) === true ? nodesWithClients(cluster, roles) : cluster
    const spared = family === undefined ? [] : sparedBy(family, cluster, roles)
    const nodes = choiceOf(fault, leader, cluster, roles).filter(
      (node) => called.includes(node) && isMember(node) && !spared.includes(node),
    )
    if (hitsFollowers(fault)) return leader === undefined ? undefined : nodes.filter((node) => node !== leader)
    if (intensity === undefined) return resolveTarget(target, nodes, leader, random)
    const others = inForce.filter((each) => takesOut(each.family))
    if (family === undefined || !takesOut(family))
      return resolveAmongUsable(target, nodes, leader, random, [...new Set(others.flatMap(({ hit }) => hit))])
    if (beyondPromises === true) return resolveTarget(target, nodes, leader, random)
    return resolveWithinMinority(target, nodes, leader, random, {
      groups: groups.map((group) => group.filter(isMember)),
      inForce: others.flatMap(({ family: other, planned, hit }) =>
        harmOf(other, { id: planned.id, fault: planned.fault, hit, nodes: cluster }),
      ),
      harmOf: (hit) => harmOf(family, { id, fault, hit, nodes: cluster }),
    })
  }
}

function isRemoved(node: string, inForce: readonly InForce[], nodes: readonly string[]): boolean {
  const steps = inForce.flatMap(({ family, planned: { id, fault }, hit }) => family.apply({ id, fault, hit, nodes }))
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
  return fault.role === undefined ? cluster : nodesNamed(cluster, roles, fault.role)
}

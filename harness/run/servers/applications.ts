import type { FaultFamily } from '../../contracts/nemesis.ts'
import { EVENTUALLY } from '../../core/eventually.ts'
import { areNumberedAlike, type NodeRole, nodesWithClients } from '../../core/roles.ts'
import type { Scenario } from '../../core/scenario.ts'
import type { Subject } from '../subject.ts'
import type { Needs } from './absences.ts'

/** What a run, a session and an attempt all know about their servers. An attempt has no workload of its own. */
export type WatchedServers = Partial<Pick<Subject, 'system' | 'workload'>> & {
  readonly scenario: Pick<Scenario, 'roles' | 'attached' | 'failsOnCrash' | 'maxOutageMs'>
  /** The user's own fault families are among these. */
  readonly families?: readonly FaultFamily[]
}

/**
 * Tells a user's application from the servers behind it, such as a database. An application may exit when such a server is gone, and
 * leave the rest to its restart policy. The members of a store have nothing behind them.
 */
export function isApplication(subject: WatchedServers, own: NodeRole | undefined): boolean {
  const { scenario, system } = subject
  const { roles = [], attached } = scenario
  if (own?.application !== undefined) return own.application
  if (system?.runtime === 'containers' && system.usersCluster !== undefined) return false
  const hasConsumers = consumes(subject)
  const called = roles.filter(
    ({ role, clients }) => clients !== false || attached?.services?.some(({ service }) => service === role),
  )
  // Without a compose file, nothing says which container needs which.
  const allAreNeeded = attached?.compose === undefined && !hasConsumers
  const isBehind = ({ role, needed }: NodeRole) =>
    (allAreNeeded || needed === undefined) && !called.some((each) => areNumberedAlike(each.role, role))
  if (own !== undefined && isBehind(own)) return false
  return hasConsumers || roles.some(isBehind)
}

/** A service such as a dashboard is not under test. */
export function isUnneeded(role: NodeRole | undefined): boolean {
  return role?.kind === 'bystander' || role?.needed === 'no'
}

/**
 * Returns the nodes that this node may depend on. A server depends on no application, and an application does not depend on its own replicas. The
 * exception is a supervisor inside the node (`isInside`), such as Patroni, which restarts its server when another replica takes over.
 */
export function needsOf(subject: WatchedServers, nodes: readonly string[], node: string, isInside: boolean): Needs {
  const { roles } = subject.scenario
  const roleOf = (name: string) => roles?.[nodes.indexOf(name)]
  const own = roleOf(node)
  const mayNeed = (role: NodeRole | undefined): boolean => {
    if (isUnneeded(role)) return false
    if (!isApplication(subject, role)) return true
    return isApplication(subject, own) && (isInside || !areNumberedAlike(own?.role ?? '', role?.role ?? ''))
  }
  const needed = nodes.filter((other) => other !== node && mayNeed(roleOf(other)))
  return { node, needed, called: nodesWithClients(nodes, roles), hasConsumers: consumes(subject) }
}

function consumes({ workload }: WatchedServers): boolean {
  return workload?.checkers.includes(EVENTUALLY) === true
}

import { type History, NEMESIS } from '../harness/core/history/history.ts'
import { nodesOfScenario } from '../harness/core/node-names.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { areNumberedAlike, nodesWithClients } from '../harness/core/roles.ts'
import { clipped } from './visible.ts'

/** Returns the nodes that clients may have called. Clients that follow the leader record no node, and may have called any. */
export function nodesCalled({ scenario }: RunRecord, { columns }: History): readonly string[] {
  const namesServers = columns.nodes.length > 0 && columns.caller === undefined
  if (namesServers || columns.process.every((process) => process === NEMESIS)) return columns.nodes
  return nodesWithClients(nodesOfScenario(scenario), scenario.roles)
}

/** Names the nodes of a user's cluster that had no clients, so that a verdict does not seem to cover them. */
export function withoutClientsText({ scenario: { attached, roles } }: RunRecord): string {
  const { containers = [], services = [] } = attached ?? {}
  const idle = containers.filter((_, i) => roles?.[i]?.clients === false)
  // Say "no own clients" if `--port` lists such a node's service, because the clients of other nodes may then still call it.
  const own = roles?.some(({ role, clients }) => clients === false && services.some(({ service }) => service === role))
  const hasPeer = services.some(
    ({ service }) => idle.includes(service) && areNumberedAlike(service, services[0]?.service ?? ''),
  )
  const advice = hasPeer ? '; + in place of a comma in --port gives them some' : ''
  return idle.length === 0 ? '' : ` (no ${own ? 'own ' : ''}clients: ${clipped(idle.join(', '), 60)}${advice})`
}

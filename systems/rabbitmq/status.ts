/**
 * Asks RabbitMQ's nodes whether they are serving and which node leads the queue. Only the search for the leader keeps
 * its connections, because the other queries are rare and the nodes may be down.
 */

import type { Agent } from 'node:http'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { within } from '../../harness/contracts/within.ts'
import { EnvironmentError, messageOf } from '../../harness/core/errors.ts'
import type { NodeStatus } from '../../harness/core/raft/evidence.ts'
import { type FindLeader, leaderFinder } from '../leader/find-leader.ts'
import { isOfRun } from './access.ts'
import { AmqpConnection } from './connection.ts'
import { CLIENT_PORT, erlangName } from './container.ts'
import { brokerVersion } from './delivery-limit.ts'
import { Elections } from './elections.ts'
import {
  agentFor,
  answers,
  clusterMembers,
  type MemberReport,
  members,
  type QueueReport,
  queues,
} from './management.ts'

/**
 * Resolves if the node can declare a temporary, exclusive queue. That requires an open listener, which a node has only
 * after joining the cluster, and a metadata store that is not paused.
 */
export async function ready({ address }: NodeAddress, deadlineMs: number): Promise<void> {
  const target = `${address}:${CLIENT_PORT}`
  const endMs = performance.now() + deadlineMs
  const connection = new AmqpConnection(target)
  try {
    const { channel } = await connection.channel(deadlineMs)
    const declaring = channel.assertQueue('', { exclusive: true, arguments: { 'x-queue-type': 'classic' } })
    const answer = await within(endMs - performance.now(), declaring, undefined)
    if (answer === undefined) throw new Error('no answer to queue.declare')
  } catch (error) {
    throw new EnvironmentError('NOT_READY', `RabbitMQ at ${target} does not serve: ${messageOf(error)}`)
  } finally {
    await connection.close()
  }
}

/** Returns the version that the node announces to clients. It accepts them only at the end of its start. */
export async function announcedVersion(address: string, deadlineMs: number): Promise<string> {
  const connection = new AmqpConnection(`${address}:${CLIENT_PORT}`)
  try {
    return brokerVersion((await connection.channel(deadlineMs)).channel) ?? 'no version'
  } finally {
    await connection.close()
  }
}

/**
 * Throws EnvironmentError NOT_READY if the nodes have formed more than one cluster. A node joins the oldest peer that
 * it reaches, so one missed handshake on a busy machine can split them. Each part would then serve a queue of its own,
 * and the run would report losses that are none. A node that does not answer proves nothing.
 */
export async function requireOneCluster(
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  membersOf = clusterMembers,
): Promise<void> {
  const check = async ({ name, address }: NodeAddress) => {
    const known = await membersOf(address, deadlineMs).catch(() => undefined)
    const missing = nodes.map((node) => node.name).filter((node) => known?.includes(erlangName(node)) === false)
    if (missing.length === 0) return
    throw new EnvironmentError('NOT_READY', `RabbitMQ's node ${name} formed a cluster without ${missing.join(', ')}`, {
      hint: 'The nodes did not all reach each other while they started, which happens on a busy machine. Run again.',
    })
  }
  await Promise.all(nodes.map(check))
}

/**
 * Returns the leader of the alphabetically first queue in use. If the server logs show an election, its winner counts, and nodes are
 * only checked for being up. Otherwise a majority of nodes must name the same leader or, failing that, all nodes that reply.
 */
export const leader: FindLeader = leaderFinder<readonly QueueReport[]>((cluster) => {
  const elections = new Elections(cluster?.watch)
  // In a user's cluster, the name of a queue begins with that of the run and a dash.
  const isInUse = (queue: string) => cluster?.queueInUse === undefined || queue.split('-').at(-1) === cluster.queueInUse
  return {
    connect({ address }) {
      const agent = agentFor(address)
      return {
        ask: (deadlineMs) => queuesAt(address, deadlineMs, agent, elections, isInUse),
        close: () => agent.destroy(),
      }
    },
    votes: (reports, nodes) =>
      new Map([...reports].map(([node, report]) => [node, leaderAmong(namesOf(nodes), [report])])),
    mustConfirm: true,
    withoutMajority: (reports, nodes) => leaderAmong(namesOf(nodes), [...reports.values()]),
  }
})

async function queuesAt(
  address: string,
  deadlineMs: number,
  agent: Agent,
  elections: Elections,
  isInUse: (queue: string) => boolean,
): Promise<readonly QueueReport[]> {
  if (elections.ofFirstQueue === undefined) {
    const report = await queues(address, deadlineMs, agent)
    elections.noteQueues(
      durable(report).map(({ name }) => name),
      (queue) => isOfRun(address, queue) && isInUse(queue),
    )
    return report.filter(({ name }) => isInUse(name))
  }
  await answers(address, deadlineMs, agent)
  const { queue = '', node } = elections.ofFirstQueue ?? {}
  return node === undefined ? [] : [{ name: queue, node: erlangName(node) }]
}

function namesOf(nodes: readonly NodeAddress[]): readonly string[] {
  return nodes.map(({ name }) => name)
}

/**
 * Picks the leader of the first queue by name from the nodes' reports, if they agree. This function is exported for
 * tests.
 */
export function leaderAmong(
  nodes: readonly string[],
  reports: readonly (readonly QueueReport[])[],
): string | undefined {
  const named = reports.flatMap(durable)
  const first = firstOf(named)
  const leaders = new Set(named.filter(({ name, state }) => name === first && state !== 'down').map(({ node }) => node))
  const [only] = leaders
  return leaders.size === 1 ? nodes.find((node) => erlangName(node) === only) : undefined
}

/** Filters out temporary queues, which end with their connection and have server-generated names. */
function durable(report: readonly QueueReport[]): readonly QueueReport[] {
  return report.filter(({ name }) => !name.startsWith('amq.'))
}

/** Returns the first queue by name that has replicas. */
export function firstQueue(report: readonly QueueReport[]): string | undefined {
  return firstOf(durable(report).filter(({ type }) => type !== 'classic'))
}

function firstOf(report: readonly QueueReport[]): string | undefined {
  return report.map(({ name }) => name).sort()[0]
}

/** Returns the Raft status that each node reports for its own member of the first quorum queue by name. */
export async function status(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]> {
  const endMs = performance.now() + deadlineMs
  const statusesOf = async ({ name, address }: NodeAddress): Promise<readonly NodeStatus[]> => {
    const queue = firstQueue(await queues(address, deadlineMs))
    return queue === undefined
      ? []
      : memberStatus(
          nodes.map((node) => node.name),
          name,
          await members(address, queue, endMs - performance.now()),
        )
  }
  return (await Promise.all(nodes.map((node) => statusesOf(node).catch(() => [])))).flat()
}

/**
 * Extracts a node's Raft status from the member reports. If two members claim leadership, the one with the higher term
 * counts. This function is exported for tests.
 */
export function memberStatus(
  nodes: readonly string[],
  node: string,
  reports: readonly MemberReport[],
): readonly NodeStatus[] {
  const numbered = reports.flatMap((report) =>
    typeof report.Term === 'number' ? [{ ...report, term: report.Term }] : [],
  )
  const own = numbered.find((report) => report['Node Name'] === erlangName(node))
  if (own === undefined) return []
  const [leading] = numbered.filter((report) => report['Raft State'] === 'leader').sort((a, b) => b.term - a.term)
  const leader = nodes.find((each) => erlangName(each) === leading?.['Node Name'])
  return [
    {
      node,
      ...(leader === undefined ? {} : { leader }),
      term: own.term,
      lastIndex: Number(own['Last Log Index']),
      appliedIndex: Number(own['Last Applied']),
    },
  ]
}

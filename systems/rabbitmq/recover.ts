/**
 * Finds the RabbitMQ nodes that keep the queues unavailable. It returns the first of these groups that is not empty:
 * 1. Nodes that cannot open a channel.
 * 2. Offline members of a queue that has lost its quorum.
 * 3. Nodes through which a publish is not confirmed, or a workload's queue does not reply.
 *
 * Each node publishes to a probe queue that it leads itself, so that it is not blamed for another node's silence.
 *
 * "A queue is available while a majority of its members is online" (rabbitmq.com/docs/4.0/quorum-queues,
 * "Availability").
 */

import type { NodeAddress, Recover } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { StuckNode } from '../../harness/core/results/liveness.ts'
import { openClient } from './client.ts'
import { AmqpConnection } from './connection.ts'
import { CLIENT_PORT, erlangName } from './container.ts'
import { type QueueReport, queues } from './management.ts'
import { PROBE } from './probe-queue.ts'

export const stuck: Recover['stuck'] = async (nodes, deadlineMs, settings) => {
  const silent = await named(nodes, (node) => unreachable(node, deadlineMs))
  if (silent.length > 0) return silent
  const reports = await Promise.all(nodes.map(({ address }) => queues(address, deadlineMs).catch(() => [])))
  const known = reports.flat().filter(({ name }) => !name.startsWith('amq.') && !name.startsWith(PROBE))
  const offline = withoutQuorum(nodes, known)
  if (offline.length > 0) return offline
  // An exclusive queue answers only its own connection.
  const shared = new Map(known.flatMap((queue) => (queue.exclusive ? [] : [[`${queue.vhost} ${queue.name}`, queue]])))
  const failing = await named(
    nodes,
    async (node) =>
      (await unconfirmed(node, deadlineMs, settings)) ?? (await unanswered(node, [...shared.values()], deadlineMs)),
  )
  return hostsFirst(failing, known)
}

/**
 * Puts the node that hosts a silent classic queue first, since the recovery restarts nodes in this order. The other nodes may only be
 * waiting for that queue. This function is exported for tests.
 */
export function hostsFirst(failing: readonly StuckNode[], all: readonly QueueReport[]): readonly StuckNode[] {
  const classic = all.filter(({ members }) => members === undefined)
  const isHost = ({ node, reason }: StuckNode) =>
    classic.some((queue) => queue.node === erlangName(node) && reason === silenceOf(queue.name))
  return failing.toSorted((a, b) => Number(isHost(b)) - Number(isHost(a)))
}

function silenceOf(queue: string): string {
  return `queue ${queue} does not answer`
}

async function named(
  nodes: readonly NodeAddress[],
  problemOf: (node: NodeAddress) => Promise<string | undefined>,
): Promise<readonly StuckNode[]> {
  const problems = await Promise.all(nodes.map(problemOf))
  return nodes.flatMap(({ name: node }, i) => {
    const reason = problems[i]
    return reason === undefined ? [] : [{ node, reason }]
  })
}

/**
 * Returns the reason if the node cannot open a channel. A node that is itself stuck cannot, whereas a node that only
 * waits for another node can.
 */
async function unreachable({ address }: NodeAddress, deadlineMs: number): Promise<string | undefined> {
  const connection = new AmqpConnection(`${address}:${CLIENT_PORT}`)
  try {
    await connection.channel(deadlineMs)
    return undefined
  } catch (error) {
    return `it opens no channel: ${messageOf(error)}`
  } finally {
    await connection.close()
  }
}

/** Returns the offline members of all queues that have no majority online. This function is exported for tests. */
export function withoutQuorum(
  nodes: readonly Pick<NodeAddress, 'name'>[],
  reports: readonly QueueReport[],
): readonly StuckNode[] {
  const lost = new Map<string, string>()
  for (const { name: queue, members = [], online = [] } of reports) {
    if (online.length * 2 > members.length || members.length === 0) continue
    const reason = `queue ${queue} has no quorum: ${online.length} of ${members.length} members are online`
    for (const { name } of nodes) {
      const member = erlangName(name)
      if (members.includes(member) && !online.includes(member) && !lost.has(name)) lost.set(name, reason)
    }
  }
  return [...lost].map(([node, reason]) => ({ node, reason }))
}

/** Publishes to the node's probe queue. Returns the reason if that was not confirmed, and undefined otherwise. */
async function unconfirmed(
  { name, address }: NodeAddress,
  deadlineMs: number,
  settings: Settings,
): Promise<string | undefined> {
  const queue = `${PROBE}${name}`
  const client = openClient(`${address}:${CLIENT_PORT}`, { ...settings, confirms: 'on', 'dead-letter': 'off' })
  try {
    for (const [f, value] of [
      ['declare', null],
      ['publish', 1],
    ] as const) {
      const { type, error } = await client.invoke({ f, key: queue, value }, deadlineMs)
      if (type !== 'ok') return `${f} to a queue of its own was not confirmed: ${error?.message ?? type}`
    }
    return undefined
  } finally {
    await client.close()
  }
}

/**
 * Asks each queue for its message count, which requires the queue's leader. Returns a description of the first failure,
 * if any.
 */
async function unanswered(
  { address }: NodeAddress,
  all: readonly QueueReport[],
  deadlineMs: number,
): Promise<string | undefined> {
  const connections = new Map(all.map(({ vhost }) => [vhost, new AmqpConnection(`${address}:${CLIENT_PORT}`, vhost)]))
  const endMs = performance.now() + deadlineMs
  try {
    for (const { name: queue, vhost } of all) {
      const connection = connections.get(vhost) as AmqpConnection
      const { channel } = await connection.channel(Math.max(1, endMs - performance.now()))
      const answer = await within(endMs - performance.now(), channel.checkQueue(queue), undefined)
      if (answer === undefined) return silenceOf(queue)
      await channel.close()
    }
    return undefined
  } catch (error) {
    return `a queue does not answer: ${messageOf(error)}`
  } finally {
    await Promise.all([...connections.values()].map((connection) => connection.close()))
  }
}

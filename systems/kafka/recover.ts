/**
 * Finds the Kafka nodes that keep the logs unavailable. It never appends to a workload's log. It returns the first of
 * these groups that is not empty:
 * 1. Nodes that do not reply.
 * 2. Nodes that could lead a leaderless log, and out-of-sync replicas of a log with too few in-sync replicas.
 * 3. Leaders that do not answer a fetch, or do not acknowledge a record in ordeal's own probe log.
 */

import type { NodeAddress, Recover } from '../../harness/contracts/container-system.ts'
import type { StuckNode } from '../../harness/core/results/liveness.ts'
import { PUT } from '../../harness/core/tables.ts'
import { openClient } from './client.ts'
import { CLIENT_PORT, inSyncNeeded } from './container.ts'
import { errorOf } from './error-codes.ts'
import type { SessionOptions } from './session.ts'
import { type PartitionReport, partitions, READY_LOG } from './status.ts'

/** A probe record is sent once, with acks=all. A probe must not bring back a topic that a node still lists after its deletion. */
const PROBE: SessionOptions = { acks: -1, idempotent: false, retries: false, readCommitted: false, mayCreate: false }

export const stuck: Recover['stuck'] = async (nodes, deadlineMs, settings) => {
  const replies = await Promise.allSettled(nodes.map(({ address }) => partitions(address, deadlineMs)))
  const silent = nodes.flatMap(({ name }, i) => {
    const answer = replies[i]
    return answer?.status === 'rejected' ? [{ node: name, reason: errorOf(answer.reason, 'SILENT').message }] : []
  })
  if (silent.length > 0) return silent
  const reports = replies.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  const unserved = notInSync(nodes, reports, inSyncNeeded(settings, nodes.length))
  if (unserved.length > 0) return unserved
  const leaders = new Map(reports.map(({ log, leader }) => [log, leader]))
  const found = await Promise.all([...leaders].map(([log, leader]) => unanswered(nodes[leader - 1], log, deadlineMs)))
  return found.filter((each) => each !== undefined)
}

/**
 * Returns the nodes that keep a log from having a leader or enough in-sync replicas. Each node is listed once, with the
 * first such log. This function is exported for tests.
 */
export function notInSync(
  nodes: readonly Pick<NodeAddress, 'name'>[],
  reports: readonly PartitionReport[],
  needed: number,
): readonly StuckNode[] {
  const named = new Map<string, string>()
  for (const { log, leader, replicas, inSync } of reports) {
    if (leader > 0 && inSync.length >= Math.min(needed, replicas.length)) continue
    const what = leader > 0 ? `too few replicas in sync, ${inSync.length} of ${replicas.length}` : 'no leader'
    for (const id of leader > 0 ? replicas.filter((each) => !inSync.includes(each)) : mayLead(replicas, inSync)) {
      const name = nodes[id - 1]?.name
      if (name !== undefined && !named.has(name)) named.set(name, `log ${log} has ${what}`)
    }
  }
  return [...named].map(([node, reason]) => ({ node, reason }))
}

/**
 * Returns the nodes that may become a log's leader: its in-sync replicas, or all replicas if none is known to be in
 * sync.
 */
function mayLead(replicas: readonly number[], inSync: readonly number[]): readonly number[] {
  return inSync.length > 0 ? inSync : replicas
}

async function unanswered(
  leader: NodeAddress | undefined,
  log: string,
  deadlineMs: number,
): Promise<StuckNode | undefined> {
  if (leader === undefined) return undefined
  const client = openClient(`${leader.address}:${CLIENT_PORT}`, PROBE)
  // The record has a key, because the brokers may compact every topic.
  const request = log === READY_LOG ? { f: PUT, value: [0, 1] } : { f: 'poll', value: 'beginning' }
  try {
    const { type, error } = await client.invoke({ ...request, key: log }, deadlineMs)
    // Only a leader that serves can say that the start of its log was deleted.
    if (type === 'ok' || error?.code === 'OFFSET_OUT_OF_RANGE') return undefined
    return {
      node: leader.name,
      reason: `a ${request.f === PUT ? 'send' : 'poll'} on log ${log}, which it leads, got no answer: ${error?.message ?? type}`,
    }
  } finally {
    await client.close()
  }
}

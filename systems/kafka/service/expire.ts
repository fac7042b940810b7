/** Ends the sessions and the transactions of a dead instance, for which Kafka would wait 45 s and 60 s by default. */
import * as kafka from '@platformatic/kafka'
import { codesIn } from '../error-codes.ts'
import type { Cluster } from './cluster.ts'
import type { Group, Traffic } from './traffic.ts'

const LEAVING_EPOCH = -1
const CONCURRENT_TRANSACTIONS = 51

/** Returns the names of the timeouts that it cut short. Whatever fails here is left to those timeouts. */
export async function expire(cluster: Cluster, traffic: Traffic, dead: symbol): Promise<readonly string[]> {
  const ids = [...traffic.transactions].flatMap(([id, owner]) => (owner === dead ? [id] : []))
  const outcomes = await Promise.allSettled([
    ...[...traffic.groups].map(([id, group]) => cluster.atCoordinator('group', id, (at) => leave(at, id, group, dead))),
    ...ids.map((id) => cluster.atCoordinator('transaction', id, (at) => abort(at, id))),
  ])
  return [...new Set(outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : [])))]
}

/** A static member stays, because its successor takes its place without a rebalance. */
async function leave(at: kafka.Connection, id: string, group: Group, dead: symbol): Promise<readonly string[]> {
  const hasUnnamed = group.unnamed.delete(dead)
  const isDead = (member: string) => (group.members.has(member) ? group.members.get(member) === dead : hasUnnamed)
  if (group.protocol === 'consumer') {
    const { groups } = await kafka.consumerGroupDescribeV0.api.async(at, [id], false)
    const gone = groups[0]?.members.filter(({ memberId, instanceId }) => !instanceId && isDead(memberId)) ?? []
    const heartbeat = kafka.consumerGroupHeartbeatV0.api.async
    for (const { memberId } of gone)
      await heartbeat(at, id, memberId, LEAVING_EPOCH, null, null, -1, null, null, null, [])
    return gone.map(() => 'group.consumer.session.timeout.ms')
  }
  const { groups } = await kafka.describeGroupsV5.api.async(at, [id], false)
  const gone = groups[0]?.members.filter(({ memberId, groupInstanceId }) => !groupInstanceId && isDead(memberId)) ?? []
  if (gone.length > 0) await kafka.leaveGroupV4.api.async(at, id, gone)
  return gone.map(() => 'session.timeout.ms')
}

/** InitProducerId fences the producer and aborts its transaction, as the timeout does. Its error says that the abort has begun. */
async function abort(at: kafka.Connection, id: string): Promise<readonly string[]> {
  const [open] = (await kafka.describeTransactionsV0.api.async(at, [id])).transactionStates
  if (open?.transactionState !== 'Ongoing') return []
  const answer = kafka.initProducerIdV4.api.async(
    at,
    id,
    open.transactionTimeoutMs,
    open.producerId,
    open.producerEpoch,
  )
  return (await answer.then((): number[] => [], codesIn)).includes(CONCURRENT_TRANSACTIONS)
    ? ['transaction.timeout.ms']
    : []
}

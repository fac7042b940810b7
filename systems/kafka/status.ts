/**
 * Asks Kafka's nodes whether they are serving, who the leader is and which features the cluster has enabled. Only the
 * search for the leader keeps its connections, because the other queries are rare and the nodes may be down.
 */

import {
  apiVersionsV3,
  type Broker,
  Connection,
  describeQuorumV0,
  metadataV12,
  ResponseError,
} from '@platformatic/kafka'
import type { LiveCluster, NodeAddress } from '../../harness/contracts/container-system.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import type { Replica } from '../../harness/contracts/replica.ts'
import { EnvironmentError, messageOf } from '../../harness/core/errors.ts'
import { type FindLeader, leaderFinder } from '../leader/find-leader.ts'
import { ACCESS, accessOptions, numberOf } from './access.ts'
import { CLIENT_PORT } from './container.ts'
import { PARTITION } from './session.ts'

/** This log is used only for readiness probes, never by a workload. */
export const READY_LOG = 'ordeal-ready'
/** The function `leader` reports the leader of this log. */
export const FIRST_LOG = 'k0'
const METADATA_LOG = '__cluster_metadata'

/**
 * Resolves if the node reports that the probe log has a leader and all its replicas in sync, which requires a working
 * controller and peers.
 */
export async function ready(address: string, deadlineMs: number): Promise<void> {
  const topics = await topicsAt(address, deadlineMs, [READY_LOG])
  const partition = topics[0]?.partitions[PARTITION]
  if (partition === undefined || partition.leaderId < 0 || isUnderReplicated(partition))
    throw new EnvironmentError('NOT_READY', `Kafka at ${address}: not all replicas of ${READY_LOG} are in sync`)
}

/**
 * Makes the test that operators make between two steps of a rolling restart. A restarted broker answers only once it has
 * read the controller's log, so it knows which ISRs it has dropped out of.
 */
export async function inSync(address: string, deadlineMs: number): Promise<void> {
  const behind = (await topicsAt(address, deadlineMs)).find(({ partitions }) => partitions.some(isUnderReplicated))
  if (behind !== undefined) throw new EnvironmentError('NOT_READY', `not all replicas of ${behind.name} are in sync`)
}

/** Returns the replicas of the run's topics that any broker misses in the ISR. One that lags itself may still count itself in. */
export async function replicas(
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  ask = topicsAt,
): Promise<readonly Replica[]> {
  const seenBy = async ({ name: asked, address }: NodeAddress): Promise<readonly Replica[]> => {
    const nodeOf = (id: number) => nodes[numberOf(address, id) - 1]?.name ?? `broker ${id}`
    const topics = await ask(address, deadlineMs).catch(messageOf)
    if (typeof topics === 'string') return [{ node: asked, problem: `it does not describe its topics (${topics})` }]
    const own = topics.filter(({ name }) => name?.startsWith(ACCESS.at(address)?.cluster.keyPrefix ?? ''))
    return own.flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partitionIndex, replicaNodes, isrNodes }) => {
        const log = `${name}-${partitionIndex}`
        const problem = `it is not in the ISR of ${log}, which is [${isrNodes.map(nodeOf).join(', ')}]`
        const behind = replicaNodes.filter((id) => !isrNodes.includes(id))
        return behind.map((id) => ({ node: nodeOf(id), log, key: log, problem }))
      }),
    )
  }
  const found = (await Promise.all(nodes.map(seenBy))).flat()
  return [...new Map(found.map((each) => [`${each.node} ${each.log}`, each])).values()]
}

function isUnderReplicated({ isrNodes, replicaNodes }: metadataV12.MetadataResponsePartition): boolean {
  return isrNodes.length < replicaNodes.length
}

/** Describes all topics, or only the named ones, which the broker may then create. */
async function topicsAt(
  address: string,
  deadlineMs: number,
  names: string[] | null = null,
): Promise<metadataV12.MetadataResponseTopic[]> {
  const ask = (connection: Connection) => metadataV12.api.async(connection, names, names !== null, false)
  return (await withConnection(address, deadlineMs, ask)).topics
}

/**
 * Returns the leader that a majority names, or else that of the highest epoch. Depending on the setting `leader`, this is
 * the leader of the log k0 (in a long run, of its successor) or the active controller.
 */
export function leader(
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  settings: Settings,
  cluster?: LiveCluster,
): Promise<string | undefined> {
  const find = setting(settings, 'leader') === 'controller' ? findController : findLogLeader
  return find(nodes, deadlineMs, settings, cluster)
}

const findController = finderOf(controllerClaim)
const findLogLeader = finderOf(logClaim)

export function finderOf(
  claimOf: (connection: Connection, address: string, log?: string) => Promise<LeaderClaim | undefined>,
  rules: { readonly mustConfirm?: true } = {},
): FindLeader {
  return leaderFinder<LeaderClaim>((cluster) => ({
    ...rules,
    connect({ address }) {
      let connection: Connection | undefined
      return {
        async ask(deadlineMs) {
          if (connection === undefined) {
            connection = newConnection(address, deadlineMs)
            await connection.connect(address, CLIENT_PORT)
          }
          // An error in a response, such as for a log that has no leader, leaves the connection usable.
          return claimOf(connection, address, cluster?.queueInUse).then(
            (claim) => claim && { ...claim, leader: numberOf(address, claim.leader) },
            (error) => (error instanceof ResponseError ? undefined : Promise.reject(error)),
          )
        },
        close: () => connection?.socket?.destroy(),
      }
    },
    votes: (claims, nodes) => new Map([...claims].map(([node, claim]) => [node, leaderAmong(nodes, [claim])])),
    withoutMajority: (claims, nodes) => leaderAmong(nodes, [...claims.values()]),
  }))
}

export type LeaderClaim = { readonly leader: number; readonly epoch: number }

/**
 * Picks the leader that the claims of the highest epoch agree on. Returns undefined if they disagree or report no
 * leader. This function is exported for tests.
 */
export function leaderAmong(nodes: readonly NodeAddress[], claims: readonly LeaderClaim[]): string | undefined {
  const epoch = Math.max(...claims.map((claim) => claim.epoch))
  const newest = new Set(claims.filter((claim) => claim.epoch === epoch).map((claim) => claim.leader))
  const [id] = newest
  return newest.size === 1 && id !== undefined ? nodes[id - 1]?.name : undefined
}

async function logClaim(connection: Connection, address: string, key = FIRST_LOG): Promise<LeaderClaim | undefined> {
  const log = `${ACCESS.at(address)?.cluster.keyPrefix ?? ''}${key}`
  const { topics } = await metadataV12.api.async(connection, [log], false, false)
  const partition = topics[0]?.partitions[PARTITION]
  return partition === undefined ? undefined : { leader: partition.leaderId, epoch: partition.leaderEpoch }
}

export async function controllerClaim(connection: Connection): Promise<LeaderClaim | undefined> {
  const asked = [{ topicName: METADATA_LOG, partitions: [{ partitionIndex: 0 }] }]
  const { topics } = await describeQuorumV0.api.async(connection, asked)
  const partition = topics[0]?.partitions[0]
  return partition === undefined ? undefined : { leader: partition.leaderId, epoch: partition.leaderEpoch }
}

/** These finalized broker features determine the guarantees of transactions and elections. */
const FEATURES = ['metadata.version', 'transaction.version', 'eligible.leader.replicas.version']

/** Returns the level of each feature, or 0 if it is not finalized. Rejects if the node does not reply. */
export async function features(
  { address }: NodeAddress,
  deadlineMs: number,
): Promise<{ readonly [feature: string]: string }> {
  const { finalizedFeatures = [] } = await withConnection(address, deadlineMs, (connection) =>
    apiVersionsV3.api.async(connection, 'ordeal', '1'),
  )
  const levelOf = (name: string) => finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0
  return Object.fromEntries(FEATURES.map((name) => [name, String(levelOf(name))]))
}

/** Returns a node's view of the leader and replicas of every log, except for Kafka's internal topics. */
export async function partitions(address: string, deadlineMs: number): Promise<readonly PartitionReport[]> {
  const topics = await topicsAt(address, deadlineMs)
  const number = (id: number) => numberOf(address, id)
  return topics.flatMap(({ name, isInternal, partitions: of }) => {
    const partition = of[PARTITION]
    if (name === null || name === undefined || isInternal || partition === undefined) return []
    const { leaderId, replicaNodes, isrNodes } = partition
    return [{ log: name, leader: number(leaderId), replicas: replicaNodes.map(number), inSync: isrNodes.map(number) }]
  })
}

/** The leader and replicas of one log, as node numbers that start at 1. `leader` is -1 if the log has no leader. */
export type PartitionReport = {
  readonly log: string
  readonly leader: number
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
}

/** Runs one query on a new connection and closes it. Rejects if the node, or the given broker of its cluster, does not reply in time. */
export async function withConnection<Answer>(
  address: string,
  deadlineMs: number,
  ask: (connection: Connection) => Promise<Answer>,
  { host, port }: Broker = { host: address, port: CLIENT_PORT },
): Promise<Answer> {
  const connection = newConnection(address, deadlineMs)
  try {
    await connection.connect(host, port)
    return await ask(connection)
  } finally {
    connection.socket?.destroy()
  }
}

export function newConnection(address: string, deadlineMs: number, connectMs = deadlineMs): Connection {
  const connection = new Connection('ordeal', {
    ...accessOptions(address),
    connectTimeout: connectMs,
    requestTimeout: deadlineMs,
  })
  // Connection errors are ignored here because they also reject the pending request.
  connection.on('error', () => {})
  return connection
}

/**
 * Describes how a Kafka node starts: as broker and controller in one process (KRaft), with a static quorum of all
 * nodes. The timeouts for detecting a dead node are short, so that a run sees many elections. All other relevant
 * settings keep Kafka's defaults.
 */

import { createHash } from 'node:crypto'
import type { ClusterLayout, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import type { Refusal } from '../../harness/contracts/system-facts.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { withUsers } from '../config-rules.ts'
import { isBefore } from '../version-order.ts'
import { quietLoggers, simpleLogger, startScript } from './start.ts'
import { usersProperties } from './topic-settings.ts'

export const CLIENT_PORT = 9092
const CONTROLLER_PORT = 9093

/** The vendor's image declares a volume at this very path, which would hide the data from a volume at a parent. */
export const DATA = '/var/lib/kafka/data'

/**
 * These JVM flags make a node start as fast as possible, with only the C1 compiler and the serial collector. The
 * image's class archive was built with the same collector. A heap of 256 MB is enough for a test node. The JVM's waits
 * use the monotonic clock, so setting the wall clock back does not affect them.
 */
const JVM: readonly string[] = [
  '-XX:+UseSerialGC',
  '-XX:+ExitOnOutOfMemoryError',
  '-XX:TieredStopAtLevel=1',
  '-Xshare:auto',
]

export function container(layout: ClusterLayout, node: NodeAddress): ContainerSpec {
  const heap = setting(layout.settings, 'heap')
  const quiet = quietLoggers(layout.wantsBriefLogs)
  return {
    command: ['sh', '-c', startScript(quiet), 'sh', clusterId(layout.run), String(nodeId(layout.nodes, node)), DATA],
    environment: {
      PROPERTIES: propertiesText(properties(layout, node)),
      JVM: [`-Xms${heap}`, `-Xmx${heap}`, ...JVM, ...simpleLogger(quiet)].join(' '),
      ...featuresOf(layout),
    },
    dataPaths: [DATA],
    memoryLimit: 2 ** 31, // -Xmx limits the heap and the direct buffers to at most 512 MB each.
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}

/** Returns the kafka-storage option that turns off eligible leader replicas, if the settings ask for that. Kafka 3 lacks the feature. */
function featuresOf({ settings, version }: ClusterLayout): { readonly FEATURES?: string } {
  if (setting(settings, 'eligible-leaders') !== 'off' || isBefore(version, '4.0')) return {}
  return { FEATURES: '--feature eligible.leader.replicas.version=0' }
}

const QUICK: Properties = {
  'controller.quorum.election.timeout.ms': 500,
  'controller.quorum.fetch.timeout.ms': 1500,
  // Requests to a partitioned or paused node time out quickly, instead of after 10 to 30 s.
  'controller.socket.timeout.ms': 2000,
  'controller.quorum.request.timeout.ms': 1000,
  'controller.quorum.election.backoff.max.ms': 300,
  'replica.socket.timeout.ms': 2000,
  'replica.fetch.backoff.ms': 200,
  'socket.connection.setup.timeout.ms': 1000,
  'socket.connection.setup.timeout.max.ms': 2000,
}

/**
 * The broker timeouts for each value of the setting `failover`, where `slow` keeps Kafka's default session timeout and
 * lag time. A dead or partitioned node is fenced after the session timeout, and a restarted node cannot register until
 * its previous incarnation is fenced. A lagging node leaves the in-sync replicas after the lag time.
 */
const FAILOVER: { readonly [setting: string]: Properties } = {
  fast: {
    ...QUICK,
    'broker.session.timeout.ms': 2000,
    'broker.heartbeat.interval.ms': 250,
    'replica.lag.time.max.ms': 4000,
  },
  // A follower's empty fetch waits long, so that the next appended record answers it. The wait stays below the 5 s
  // timeout of a send.
  slow: {
    ...QUICK,
    'replica.fetch.wait.max.ms': 4000,
    'replica.socket.timeout.ms': 30000,
  },
}

export const FAILOVER_KEYS: readonly string[] = Object.values(FAILOVER).flatMap(Object.keys)

const RELATED_TIMEOUTS = [
  /^group\.consumer\.(min\.)?(session|heartbeat)\./,
  new RegExp(`^(${FAILOVER_KEYS.join('|')})$`),
]

const FLUSH: { readonly [setting: string]: Properties } = {
  // Kafka checks the flush interval only when its flush scheduler runs, which by default it never does.
  'each-second': { 'log.flush.interval.ms': 1000, 'log.flush.scheduler.interval.ms': 100 },
  'each-record': { 'log.flush.interval.messages': 1 },
}

/** Returns Kafka's id for a node. Nodes are numbered from 1 in the order of the cluster layout. */
function nodeId(nodes: readonly NodeAddress[], { name }: NodeAddress): number {
  return nodes.findIndex((each) => each.name === name) + 1
}

export type Properties = { readonly [name: string]: string | number }

/**
 * Returns a node's server.properties. Throws UsageError REPLICATION if there are fewer nodes than replicas, or fewer
 * replicas than min.insync.replicas.
 */
export function properties({ nodes, settings }: ClusterLayout, node: NodeAddress): Properties {
  const topic = topicArguments(settings, nodes.length)
  const internal = Math.min(3, nodes.length)
  const internalInSync = majority(internal)
  const tuning: Properties = {
    'process.roles': 'broker,controller',
    'node.id': nodeId(nodes, node),
    'controller.quorum.voters': nodes
      .map((voter) => `${nodeId(nodes, voter)}@${voter.address}:${CONTROLLER_PORT}`)
      .join(','),
    'controller.listener.names': 'CONTROLLER',
    // Kafka before 3.9 refuses to advertise the controller, and 3.9.0 refuses an unadvertised one on 0.0.0.0 (KAFKA-18281).
    listeners: `PLAINTEXT://0.0.0.0:${CLIENT_PORT},CONTROLLER://${node.address}:${CONTROLLER_PORT}`,
    'advertised.listeners': `PLAINTEXT://${node.address}:${CLIENT_PORT}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'log.dirs': DATA,
    ...FLUSH[setting(settings, 'flush')],
    // Each log is a topic with one partition, which is created when a client first uses it.
    'auto.create.topics.enable': 'true',
    'num.partitions': topic.partitions,
    'default.replication.factor': topic.replication,
    ...topic.configs,
    'offsets.topic.replication.factor': internal,
    'offsets.topic.num.partitions': 3,
    'transaction.state.log.replication.factor': internal,
    'transaction.state.log.min.isr': internalInSync,
    'transaction.state.log.num.partitions': 3,
    'share.coordinator.state.topic.replication.factor': internal,
    'share.coordinator.state.topic.min.isr': internalInSync,
    // With these settings a consumer group forms at once, and group and transaction coordinators notice a crashed client in seconds.
    'group.initial.rebalance.delay.ms': 0,
    'group.min.session.timeout.ms': 3000,
    'group.consumer.min.session.timeout.ms': 3000,
    'group.consumer.session.timeout.ms': 3000,
    'group.consumer.min.heartbeat.interval.ms': 250,
    'group.consumer.heartbeat.interval.ms': 250,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
    ...FAILOVER[setting(settings, 'failover')],
    ...(setting(settings, 'checkpoints') === 'often' && { 'replica.high.watermark.checkpoint.interval.ms': 100 }),
    // Each partition has two index files of this size, through which a copy of the logs must read. The default is 10 MB.
    'log.index.size.max.bytes': 262_144,
    // The buffer is reduced to fit the small heap.
    'log.cleaner.dedupe.buffer.size': 16_777_216,
    'num.network.threads': 2,
    'num.io.threads': 4,
  }
  return withUsers(tuning, usersProperties(settings), RELATED_TIMEOUTS)
}

/** The configuration with which a topic is created, and which an existing topic must have. */
export type TopicArguments = {
  readonly partitions: number
  readonly replication: number
  /** The topic's configuration values as strings, which is how brokers report them. */
  readonly configs: { readonly [name: string]: string }
}

/**
 * Returns the topic configuration for the settings. Throws UsageError REPLICATION if there are fewer nodes than
 * replicas, or fewer replicas than min.insync.replicas.
 */
export function topicArguments(settings: Settings, nodes: number): TopicArguments {
  const replicas = replication(settings, nodes)
  return {
    partitions: 1,
    replication: replicas,
    configs: {
      'min.insync.replicas': String(minInSync(settings, replicas)),
      'unclean.leader.election.enable': setting(settings, 'unclean-election') === 'on' ? 'true' : 'false',
    },
  }
}

function propertiesText(lines: Properties): string {
  return Object.entries(lines)
    .map(([name, value]) => `${name}=${String(value).replaceAll('\\', '\\\\')}\n`)
    .join('')
}

/** Returns how many replicas must be in sync for a send with acks=all. */
export function inSyncNeeded(settings: Settings, nodes: number): number {
  const replicas = replicasOf(settings, nodes)
  return Math.min(replicas, minInSync(settings, replicas))
}

function replication(settings: Settings, nodes: number): number {
  refuseReplication(settings, nodes)
  return replicasOf(settings, nodes)
}

function minInSync(settings: Settings, replicas: number): number {
  const asked = usersProperties(settings)['min.insync.replicas'] ?? setting(settings, 'min-insync-replicas')
  return asked === 'majority' ? majority(replicas) : Number(asked)
}

function refuseReplication(settings: Settings, nodes: number): void {
  const refusal = replicationRefusal(settings, nodes)
  if (refusal !== undefined) throw new UsageError('REPLICATION', refusal.message, { hint: refusal.hint })
}

function replicasOf(settings: Settings, nodes: number): number {
  const asked = usersProperties(settings)['default.replication.factor'] ?? setting(settings, 'replication')
  return asked === 'up-to-3' ? Math.min(3, nodes) : Number(asked)
}

/**
 * Returns the reason to reject the settings if there are fewer nodes than replicas, or fewer replicas than
 * min.insync.replicas.
 */
export function replicationRefusal(
  settings: Settings,
  nodes: number,
  isCompose = false,
  version?: string,
): Refusal | undefined {
  const grow = (to: unknown): string =>
    isCompose ? `Define a total of ${to} brokers in the compose file` : `Give --nodes ${to}`
  const [name, needed] =
    Object.entries(settings).find(([key, value]) => key.endsWith('.replication.factor') && Number(value) > nodes) ?? []
  if (name !== undefined)
    return {
      message: `${name}=${needed} needs ${needed} nodes, and there are ${nodes}`,
      hint: `${grow(needed)}, or give --set ${name}=${nodes}.`,
    }
  const replicas = replicasOf(settings, nodes)
  if (replicas > nodes)
    return {
      message: `the setting replication=${replicas} needs ${replicas} nodes, and there are ${nodes}`,
      hint: `${grow(replicas)}, or give a smaller replication.`,
    }
  const inSync = minInSync(settings, replicas)
  // From 3.7 on, Kafka needs no more replicas in sync than there are (Partition, `effectiveMinIsr`).
  const isCapped = 'min.insync.replicas' in usersProperties(settings) && !isBefore(version, '3.7')
  if (inSync <= replicas || isCapped) return undefined
  return {
    message: `min-insync-replicas=${inSync} is more than the ${replicas} replicas that there are: no send with acks=all could succeed`,
    hint: `Give --set min-insync-replicas=majority, or more replicas.`,
  }
}

function majority(of: number): number {
  return Math.floor(of / 2) + 1
}

/**
 * Derives Kafka's cluster id, 16 bytes in URL-safe base64, from the run's name. A leading '-' is replaced because it
 * would be parsed as an option.
 */
function clusterId(run: string): string {
  return createHash('sha256').update(run).digest().subarray(0, 16).toString('base64url').replace(/^-/, 'A')
}

/**
 * Creates topics, and checks that existing ones match the settings. A client does not recreate an existing topic, so it would
 * otherwise test one with a different replication or configuration, and therefore different guarantees.
 */
import { type Connection, createTopicsV7, describeConfigsV4, metadataV12 } from '@platformatic/kafka'
import type { ClusterLayout } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { settingsOf } from '../../harness/core/configuration.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { ACCESS } from './access.ts'
import { type TopicArguments, topicArguments } from './container.ts'
import { codesIn } from './error-codes.ts'
import { PARTITION } from './session.ts'
import { withConnection } from './status.ts'

/** This is the resource type of a topic in a DescribeConfigs request. */
const TOPIC = 2
export const TOPIC_ALREADY_EXISTS = 36

type Creation = {
  readonly deadlineMs: number
  /** The first of these brokers leads the topic, and the others follow it as leaders in their order. */
  readonly brokerIds?: number[]
  readonly partitions?: number
  readonly onlyValidates?: boolean
}

/** Sends one CreateTopics request, which the library neither retries nor redirects. A count of -1 means unspecified. */
export function createTopic(
  connection: Connection,
  name: string,
  settings: Settings,
  { deadlineMs, brokerIds, partitions = 1, onlyValidates = false }: Creation,
): Promise<createTopicsV7.CreateTopicsResponse> {
  const { 'replication.factor': replicas = -1, ...others } = settingsOf('topic', settings)
  const configs = Object.entries(others).map(([name, value]) => ({ name, value }))
  const layout = brokerIds
    ? { numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: PARTITION, brokerIds }] }
    : { numPartitions: partitions, replicationFactor: Number(replicas), assignments: [] }
  return createTopicsV7.api.async(connection, [{ name, configs, ...layout }], deadlineMs, onlyValidates)
}

/** Creates a topic with the user's settings, unless it exists. The brokers of a user's cluster would otherwise create it with their defaults. */
export async function ensureTopic(address: string, log: string, settings: Settings, deadlineMs: number): Promise<void> {
  await withConnection(address, deadlineMs, (connection) =>
    createTopic(connection, log, settings, { deadlineMs }),
  ).catch((error: unknown) => codesIn(error).includes(TOPIC_ALREADY_EXISTS) || Promise.reject(error))
}

/**
 * Rejects with UsageError TOPIC_ARGUMENTS if a topic other than an internal one differs from the settings. It sends two
 * requests, and also rejects if the node does not reply. The topics of a user's cluster are not compared.
 */
export async function examineTopics({ nodes, settings }: ClusterLayout, deadlineMs: number): Promise<void> {
  const visited = nodes.map(({ address }) => ACCESS.at(address)).find((each) => each !== undefined)
  // In a compose project that ordeal has just started, some brokers may not have registered yet.
  if (visited?.cluster.keyPrefix === '') return
  if (visited !== undefined) return requireBrokers(settings, new Set(visited.advertised.values()).size)
  const [first] = nodes
  if (first === undefined) return
  const wanted = topicArguments(settings, nodes.length)
  const topics = await withConnection(first.address, deadlineMs, (connection) =>
    topicsOf(connection, Object.keys(wanted.configs)),
  )
  const others = [...topics].flatMap(([name, found]) => {
    const differences = differencesBetween(wanted, found)
    return differences.length === 0
      ? []
      : [`the topic '${name}' exists with other arguments: ${differences.join(', ')}`]
  })
  if (others.length > 0)
    throw new UsageError('TOPIC_ARGUMENTS', others.join('\n'), {
      hint: 'ask by --set for what is there, or start from an image whose data has no such topic',
    })
}

/** Throws UsageError NOT_TOGETHER if the settings of topics need more replicas than a running cluster can give them. */
function requireBrokers(settings: Settings, brokers: number): void {
  const { 'replication.factor': replicas = brokers, 'min.insync.replicas': inSync = 1 } = settingsOf('topic', settings)
  const refuse = (message: string, most: number | string): never => {
    throw new UsageError('NOT_TOGETHER', message, { hint: `Set it to at most ${most}.` })
  }
  if (Number(replicas) > brokers)
    refuse(`topic.replication.factor=${replicas} needs ${replicas} brokers, and the cluster has ${brokers}`, brokers)
  if (Number(inSync) > Number(replicas))
    refuse(
      `topic.min.insync.replicas=${inSync} needs ${inSync} replicas, and a topic can have only ${replicas}`,
      replicas,
    )
}

/** Returns the configuration of each topic by name, except for Kafka's internal topics. */
async function topicsOf(
  connection: Connection,
  configurationKeys: string[],
): Promise<ReadonlyMap<string, TopicArguments>> {
  const { topics } = await metadataV12.api.async(connection, null, false, false)
  const own = topics.flatMap(({ name, isInternal, partitions }) =>
    name === null || name === undefined || isInternal ? [] : [{ name, partitions }],
  )
  const asked = own.map(({ name }) => ({ resourceType: TOPIC, resourceName: name, configurationKeys }) as const)
  const { results } = await describeConfigsV4.api.async(connection, asked, false, false)
  const configsOf = (topic: string) => results.find(({ resourceName }) => resourceName === topic)?.configs ?? []
  return new Map(
    own.map(({ name, partitions }) => [
      name,
      {
        partitions: partitions.length,
        replication: Math.min(...partitions.map(({ replicaNodes }) => replicaNodes.length)),
        configs: Object.fromEntries(configsOf(name).map((config) => [config.name, config.value ?? ''])),
      },
    ]),
  )
}

/**
 * Describes how two topic configurations differ, such as 'partitions 2 (wanted 1)'. This function is exported for
 * tests.
 */
export function differencesBetween(wanted: TopicArguments, found: TopicArguments): readonly string[] {
  const named = ({ partitions, replication, configs }: TopicArguments) => ({ partitions, replication, ...configs })
  const there: { readonly [name: string]: string | number } = named(found)
  return Object.entries(named(wanted)).flatMap(([name, value]) =>
    there[name] === value ? [] : [`${name} ${there[name] ?? 'unknown'} (wanted ${value})`],
  )
}

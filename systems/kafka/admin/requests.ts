/** Sends the requests of kafka-reassign-partitions, kafka-leader-election and kafka-features. A broker passes most on to the controller. */
import {
  alterPartitionReassignmentsV0,
  apiVersionsV4,
  type Connection,
  createAPI,
  FeatureUpgradeTypes,
  listPartitionReassignmentsV0,
  metadataV12,
  updateFeaturesV1,
  Writer,
} from '@platformatic/kafka'
import { withConnection } from '../status.ts'

const CALL_MS = 2_000

export type Assignment = {
  readonly topic: string
  readonly index: number
  /** The ids of the nodes, with the preferred leader first. */
  readonly replicas: readonly number[]
}

export type PartitionState = Assignment & {
  readonly leader: number
  readonly inSync: readonly number[]
  /** True while a reassignment is under way. `replicas` then has the old and the new ones. */
  readonly isMoving: boolean
}

export type Feature = { readonly name: string; readonly level: number; readonly highest: number }

export type Admin = {
  /** Returns all partitions, also those of Kafka's own topics. It rejects if the node cannot reach the controller. */
  partitions(): Promise<readonly PartitionState[]>
  reassign(assignments: readonly Assignment[]): Promise<unknown>
  electPreferredLeaders(): Promise<unknown>
  features(): Promise<readonly Feature[]>
  raise(feature: string, level: number): Promise<unknown>
}

export function adminAt(address: string): Admin {
  const ask = <Answer>(question: (connection: Connection) => Promise<Answer>): Promise<Answer> =>
    withConnection(address, CALL_MS, question)
  return {
    partitions: () => ask(partitionsOf),
    reassign: (assignments) => ask((connection) => reassign(connection, assignments)),
    electPreferredLeaders: () => ask((connection) => electLeadersV2.async(connection, null)),
    features: () => ask(featuresOf),
    raise: (feature, maxVersionLevel) =>
      ask((connection) => {
        const update = { feature, maxVersionLevel, upgradeType: FeatureUpgradeTypes.UPGRADE }
        return updateFeaturesV1.api.async(connection, CALL_MS, [update], false)
      }),
  }
}

async function partitionsOf(connection: Connection): Promise<readonly PartitionState[]> {
  const moving = (await listPartitionReassignmentsV0.api.async(connection, CALL_MS, null)).topics
  const { topics } = await metadataV12.api.async(connection, null, false, false)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
      topic: name ?? '',
      index: partitionIndex,
      replicas: replicaNodes,
      leader: leaderId,
      inSync: isrNodes,
      isMoving: moving.some(
        (topic) => topic.name === name && topic.partitions.some((each) => each.partitionIndex === partitionIndex),
      ),
    })),
  )
}

function reassign(connection: Connection, assignments: readonly Assignment[]): Promise<unknown> {
  const topics = [...Map.groupBy(assignments, ({ topic }) => topic)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ index, replicas }) => ({ partitionIndex: index, replicas: [...replicas] })),
  }))
  return alterPartitionReassignmentsV0.api.async(connection, CALL_MS, true, topics)
}

/** Gives one partition this order of replicas, and asks for the election of the first. */
export async function electLeaderOf(connection: Connection, assignment: Assignment): Promise<void> {
  await reassign(connection, [assignment])
  await electLeadersV2.async(connection, [assignment])
}

/** Uses version 4 of ApiVersions, because version 3 leaves out the features that can be turned off. */
async function featuresOf(connection: Connection): Promise<readonly Feature[]> {
  const { supportedFeatures = [], finalizedFeatures = [] } = await apiVersionsV4.api.async(connection, 'ordeal', '1')
  return supportedFeatures.map(({ name, maxVersion }) => ({
    name,
    level: finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0,
    highest: maxVersion,
  }))
}

const [ELECT_LEADERS, PREFERRED] = [43, 0]

/**
 * The library lacks this request (KIP-460). Null stands for all partitions. The answer is not read, because the caller looks at who leads
 * afterwards.
 */
const electLeadersV2 = createAPI<[readonly Assignment[] | null], void>(
  ELECT_LEADERS,
  2,
  (partitions: readonly Assignment[] | null) =>
    Writer.create()
      .appendInt8(PREFERRED)
      .appendArray(partitions && [...partitions], (writer, { topic, index }) =>
        writer.appendString(topic).appendArray([index], (inner, each) => inner.appendInt32(each), true, false),
      )
      .appendInt32(CALL_MS)
      .appendTaggedFields(),
  () => {},
)

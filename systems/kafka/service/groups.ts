/** Asks the coordinators which consumer groups exist, what they subscribe to, and what they have committed. */
import * as kafka from '@platformatic/kafka'
import type { Cluster, Partition } from './cluster.ts'
import { subscriptionIn } from './requests.ts'

/** The topics of each member. Kafka does not show them while a classic group rebalances. */
type Members = readonly (readonly string[] | undefined)[]
/** `topics` are those that the group subscribes to, or has committed on. */
export type Commits = {
  readonly id: string
  readonly topics: ReadonlySet<string>
  offsetIn(partition: Partition): number
}
type ListedGroup = Commits & { readonly members: Members }

export async function listGroups(cluster: Cluster): Promise<readonly ListedGroup[]> {
  const lists = await cluster.atEach((at) => kafka.listGroupsV4.api.async(at, [], []))
  const types = new Map(lists.flatMap(({ groups }) => groups.map((each) => [each.groupId, each.protocolType])))
  const groups = [...types]
    .filter(([, type]) => type !== 'share')
    .map(async ([id, type]) => {
      const members = type === 'consumer' ? await cluster.atCoordinator('group', id, (at) => membersOf(at, id)) : []
      const subscribed = members.flatMap((topics) => topics ?? [])
      return { ...(await commitsOf(cluster, id, subscribed)), members }
    })
  return Promise.all(groups)
}

/** The offsets of an open transaction do not count, since it may still be aborted. */
export async function commitsOf(cluster: Cluster, groupId: string, subscribed: Iterable<string>): Promise<Commits> {
  const all = [{ groupId, memberEpoch: -1, topics: null }]
  const answer = await cluster.atCoordinator('group', groupId, (at) => kafka.offsetFetchV8.api.async(at, all, false))
  const committed = new Map(answer.groups[0]?.topics.map(({ name, partitions }) => [name, partitions]))
  const offsetIn = ({ topic, partitionIndex: index }: Partition) =>
    Math.max(0, Number(committed.get(topic)?.find((each) => each.partitionIndex === index)?.committedOffset ?? 0))
  return { id: groupId, topics: new Set([...subscribed, ...committed.keys()]), offsetIn }
}

async function membersOf(at: kafka.Connection, id: string): Promise<Members> {
  const [classic] = (await kafka.describeGroupsV5.api.async(at, [id], false)).groups
  // This request describes a group with the protocol of KIP-848 as dead.
  if (classic !== undefined && classic.groupState !== 'Dead')
    return classic.members.map(({ memberMetadata: bytes }) => (bytes.length > 0 ? subscriptionIn(bytes) : undefined))
  const [group] = (await kafka.consumerGroupDescribeV0.api.async(at, [id], false)).groups
  return (group?.members ?? []).map(({ subscribedTopicNames, targetAssignment }) =>
    subscribedTopicNames.concat(targetAssignment.topicPartitions.map(({ topicName }) => topicName)),
  )
}

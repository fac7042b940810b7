/** Shows a test what a topic contains, and how far its consumer groups have come. */
import type { Backlog, TopicContents, TopicView } from '../../harness/contracts/application-support.ts'
import { namedAfter, namesDeadLetters } from '../dead-letters.ts'
import { Cluster, type Partition } from './service/cluster.ts'
import { listGroups } from './service/groups.ts'
import { backlogAt, leftoversAt, positionsIn } from './service/leftovers.ts'

/** Each partition's first offset that the test may have written. */
type Starts = ReadonlyMap<string, number>

const keyOf = ({ topicId, partitionIndex }: Partition) => `${topicId} ${partitionIndex}`

export function topicView(hosts: () => readonly string[], topic: string): TopicView {
  const beganMs = Date.now()
  const starts = Cluster.use(hosts(), async (cluster): Promise<Starts> => {
    const startOf = async (at: Partition) => [keyOf(at), await cluster.firstOffsetSince(at, beganMs)] as const
    return new Map(await Promise.all((await cluster.partitions(topic)).map(startOf)))
  }).catch(() => new Map())
  return {
    backlogs: () => Cluster.use(hosts(), (cluster) => backlogs(cluster, topic)),
    read: () => Cluster.use(hosts(), async (cluster) => read(cluster, topic, await starts)),
    close: async () => void (await starts),
  }
}

async function survey(cluster: Cluster, topic: string) {
  const all = await cluster.agreedPartitions((names) => [topic, ...namedAfter(topic, names)])
  const { own = [], related = [] } = Object.groupBy(all, (at) => (at.topic === topic ? 'own' : 'related'))
  return { own, related, groups: own.length > 0 ? await listGroups(cluster) : [] }
}

async function backlogs(cluster: Cluster, topic: string): Promise<readonly Backlog[]> {
  const { own, related, groups } = await survey(cluster, topic)
  const { readers = [], others = [] } = Object.groupBy(groups, (of) => (of.topics.has(topic) ? 'readers' : 'others'))
  const unknown = others.find(({ topics, members }) => topics.size === 0 && members.includes(undefined))
  if (unknown !== undefined) throw new Error(`the group ${unknown.id} is rebalancing, so its topics are not known`)
  const partitions = [...own, ...related.filter((at) => !namesDeadLetters(at.topic.replace(topic, '')))]
  const counted = readers.map(async (group) => ({
    group: group.id,
    consumers: group.members.filter((topics) => topics?.includes(topic) ?? true).length,
    // Frameworks such as Spring consume each retry topic in a group of its own.
    left: await backlogAt(cluster, positionsIn(partitions, [group, ...others], topic)),
  }))
  return Promise.all(counted)
}

async function read(cluster: Cluster, topic: string, starts: Starts): Promise<TopicContents> {
  const { own, related, groups } = await survey(cluster, topic)
  if (own.length === 0) throw new Error(`Kafka has no topic ${topic}`)
  let unsettled: string | undefined
  const reads = own.map(async (at) => {
    const name = `partition ${at.partitionIndex}`
    if (at.isrNodes.length < at.replicaNodes.length) throw new Error(`not all replicas of ${name} are in sync`)
    const { messages, offsets, start, next, unread, lastGone } = await cluster.read(at, 0)
    if (unread > 0) throw new Error(`${name} gives no record at offset ${next}, where a transaction may be open`)
    if (lastGone >= (starts.get(keyOf(at)) ?? 0))
      unsettled = lastGone < start ? `the start of ${name} was deleted` : `compaction has removed records from ${name}`
    const passing = (offset = Infinity) => groups.filter((group) => group.offsetIn(at) > offset).map(({ id }) => id)
    return messages.map((message, i) => ({ ...message, passedBy: passing(offsets[i]) }))
  })
  const messages = (await Promise.all(reads)).flat()
  const elsewhere = await leftoversAt(cluster, positionsIn(related, groups, topic), topic)
  return { messages, elsewhere, ...(unsettled && { unsettled }) }
}

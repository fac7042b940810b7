/** Shows what a topic contains, and how far its consumer groups have come. Tests with `cluster()` and runs with `--app` share it. */
import type { Backlog, TopicContents, TopicView } from '../../../harness/contracts/application-support.ts'
import type { Leftover, Message, ServiceBroker } from '../../../harness/contracts/service-support.ts'
import { namedAfter, namesDeadLetters } from '../../dead-letters.ts'
import { Cluster, type Partition } from './cluster.ts'
import { type Commits, commitsOf, listGroups } from './groups.ts'
import type { Traffic } from './traffic.ts'

/** Each partition's first offset that the test may have written. */
type Starts = ReadonlyMap<string, number>
/** `related` are the partitions of the other topics in which the topic's messages may have ended up. */
type Survey = {
  readonly cluster: Cluster
  readonly topic: string
  readonly own: readonly Partition[]
  readonly related: readonly Partition[]
  readonly groups: readonly Commits[]
}

/** Kafka Connect, Kafka Streams and Spring Cloud Stream put these headers on dead letters. */
const ERROR_HEADER = /^(__(connect|streams)\.errors\.|x-exception-)/

/** A test's requests are not known, so every group counts, and related topics are found by their names. */
export function topicView(hosts: () => readonly string[], topic: string): TopicView {
  const starts = Cluster.use(hosts(), (cluster) => startsOf(cluster, topic))
  const look = async (cluster: Cluster) => read(await survey(cluster, topic, await listGroups(cluster)), await starts)
  return {
    backlogs: () => Cluster.use(hosts(), (cluster) => backlogs(cluster, topic)),
    read: () => Cluster.use(hosts(), look),
    close: async () => void (await starts),
  }
}

/** A service's requests show which groups are its own, and which further topics it uses. Its results are no leftovers. */
export function serviceView(
  cluster: Cluster,
  traffic: Traffic,
  from: string | undefined,
  to: readonly string[],
): Pick<ServiceBroker, 'backlog' | 'leftovers'> {
  // Without an input, the first topic of results must be whole, but nothing in it is due.
  const main = from ?? (to[0] as string)
  const starts = startsOf(cluster, main)
  async function look(): Promise<Survey> {
    const groups = await Promise.all([...traffic.groups].map(([id, { topics }]) => commitsOf(cluster, id, topics)))
    const isUsed = ({ topic, topicId }: Partition) =>
      traffic.written.has(topic) || traffic.written.has(topicId) || readersOf(topic, groups).length > 0
    const found = await survey(cluster, main, groups, isUsed)
    return { ...found, related: found.related.filter(({ topic }) => !to.includes(topic)) }
  }
  return {
    backlog: async () => countDue({ ...(await look()), ...(from === undefined && { own: [] }) }),
    async leftovers() {
      const found = await look()
      const { messages, elsewhere, unsettled } = await read(found, await starts)
      if (unsettled !== undefined) throw new Error(unsettled)
      if (from === undefined) return elsewhere
      const readers = readersOf(from, found.groups)
      const due = messages.filter(
        ({ passedBy }) => readers.length === 0 || readers.some(({ id }) => !passedBy?.includes(id)),
      )
      return due.length === 0 ? elsewhere : [{ place: `the topic ${from}`, kind: 'due', messages: due }, ...elsewhere]
    },
  }
}

async function survey(
  cluster: Cluster,
  topic: string,
  groups: readonly Commits[],
  isUsed: (at: Partition) => boolean = () => false,
): Promise<Survey> {
  const all = await cluster.agreedPartitions((partitions) => {
    const names = [...new Set(partitions.map((at) => at.topic))]
    return [topic, ...namedAfter(topic, names), ...partitions.filter(isUsed).map((at) => at.topic)]
  })
  const { own = [], related = [] } = Object.groupBy(all, (at) => (at.topic === topic ? 'own' : 'related'))
  return { cluster, topic, own, related, groups }
}

async function backlogs(cluster: Cluster, topic: string): Promise<readonly Backlog[]> {
  const groups = await listGroups(cluster)
  const found = await survey(cluster, topic, groups)
  if (found.own.length === 0) return []
  const { readers = [], others = [] } = Object.groupBy(groups, (of) => (of.topics.has(topic) ? 'readers' : 'others'))
  const unknown = others.find(({ topics, members }) => topics.size === 0 && members.includes(undefined))
  if (unknown !== undefined) throw new Error(`the group ${unknown.id} is rebalancing, so its topics are not known`)
  const counted = readers.map(async (group) => ({
    group: group.id,
    consumers: group.members.filter((topics) => topics?.includes(topic) ?? true).length,
    // Frameworks such as Spring consume each retry topic in a group of its own.
    left: await countDue({ ...found, groups: [group, ...others] }),
  }))
  return Promise.all(counted)
}

/** Offsets alone do not give the count, because transaction markers and aborted records have offsets too. */
async function countDue({ cluster, topic, own, related, groups }: Survey): Promise<number> {
  const isDue = (at: Partition) =>
    readersOf(at.topic, groups).length > 0 && !namesDeadLetters(at.topic.replace(topic, ''))
  const reads = [...own, ...related.filter(isDue)].map((at) => cluster.read(at, firstDue(at, groups)))
  return (await Promise.all(reads)).reduce((sum, { messages, unread }) => sum + messages.length + unread, 0)
}

async function read(found: Survey, starts: Starts): Promise<TopicContents> {
  const { cluster, topic, own, related, groups } = found
  if (own.length === 0) throw new Error(`Kafka has no topic ${topic}`)
  let unsettled: string | undefined
  const reads = own.map(async (at) => {
    const name = `partition ${at.partitionIndex}`
    if (at.isrNodes.length < at.replicaNodes.length) throw new Error(`not all replicas of ${name} are in sync`)
    const { messages, offsets, start, lastGone } = await readToEnd(cluster, at, 0)
    if (lastGone >= (starts.get(keyOf(at)) ?? 0))
      unsettled = lastGone < start ? `the start of ${name} was deleted` : `compaction has removed records from ${name}`
    const passing = (offset = Infinity) => groups.filter((group) => group.offsetIn(at) > offset).map(({ id }) => id)
    return messages.map((message, i) => ({ ...message, passedBy: passing(offsets[i]) }))
  })
  const messages = (await Promise.all(reads)).flat()
  const others = [...Map.groupBy(related, (at) => at.topic)]
  const places = await Promise.all(others.map(([name, partitions]) => leftoverIn(name, partitions, found)))
  return { messages, elsewhere: places.filter((each) => each.messages.length > 0), ...(unsettled && { unsettled }) }
}

async function leftoverIn(name: string, partitions: readonly Partition[], found: Survey): Promise<Leftover> {
  const { cluster, topic, groups } = found
  const place = `the topic ${name}`
  const readFrom = async (start: (at: Partition) => number) =>
    (await Promise.all(partitions.map((at) => readToEnd(cluster, at, start(at))))).flatMap(({ messages }) => messages)
  const messages = await readFrom(() => 0)
  if (isDead(name.replace(topic, ''), messages)) return { place, kind: 'dead', messages }
  if (readersOf(name, groups).length === 0) return { place, kind: 'other', messages }
  return { place, kind: 'due', messages: await readFrom((at) => firstDue(at, groups)) }
}

async function readToEnd(cluster: Cluster, at: Partition, from: number): ReturnType<Cluster['read']> {
  const stretch = await cluster.read(at, from)
  if (stretch.unread === 0) return stretch
  const name = `partition ${at.partitionIndex} of ${at.topic}`
  throw new Error(`${name} gives no record at offset ${stretch.next}, where a transaction may be open`)
}

/** Frameworks may put the headers of dead letters on retries too, so the topic's name counts first. */
function isDead(topic: string, messages: readonly Message[]): boolean {
  const saysDead = (name: string) => namesDeadLetters(name) || ERROR_HEADER.test(name)
  return (
    saysDead(topic) || (!/retry/i.test(topic) && messages.every(({ headers }) => Object.keys(headers).some(saysDead)))
  )
}

/** Never rejects. Without a start, all of a partition counts as the test's. */
function startsOf(cluster: Cluster, topic: string): Promise<Starts> {
  const beganMs = Date.now()
  const startOf = async (at: Partition) => [keyOf(at), await cluster.firstOffsetSince(at, beganMs)] as const
  const starts = cluster.partitions(topic).then((all) => Promise.all(all.map(startOf)))
  return starts.catch(() => []).then((all) => new Map(all))
}

/** Returns the first offset that one of the groups will still get. */
function firstDue(at: Partition, groups: readonly Commits[]): number {
  const offsets = readersOf(at.topic, groups).map((group) => group.offsetIn(at))
  return offsets.length > 0 ? Math.min(...offsets) : 0
}

function readersOf(topic: string, groups: readonly Commits[]): readonly Commits[] {
  return groups.filter(({ topics }) => topics.has(topic))
}

function keyOf({ topicId, partitionIndex }: Partition): string {
  return `${topicId} ${partitionIndex}`
}

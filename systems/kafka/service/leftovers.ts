/** Finds the records that a service has not finished with, from the offsets that its groups have committed. */
import { offsetFetchV8 } from '@platformatic/kafka'
import type { Leftover, Message } from '../../../harness/contracts/service-support.ts'
import { namesDeadLetters } from '../../dead-letters.ts'
import type { Cluster, Partition } from './cluster.ts'
import type { Traffic } from './traffic.ts'

type Service = {
  readonly cluster: Cluster
  readonly traffic: Traffic
  readonly from: string
  readonly to: string | undefined
}
/** `due` is the first offset that the service will still get. It is undefined if the service does not consume the topic. */
type Position = Partition & { readonly due: number | undefined }

/** Kafka Connect, Kafka Streams and Spring Cloud Stream put these headers on dead letters. */
const ERROR_HEADER = /^(__(connect|streams)\.errors\.|x-exception-)/

/** Offsets alone do not give the count, because transaction markers and aborted records have offsets too. */
export async function backlog(service: Service): Promise<number> {
  const reads = (await positions(service)).flatMap((at) =>
    at.due === undefined ? [] : service.cluster.read(at, at.due),
  )
  return (await Promise.all(reads)).reduce((sum, { messages, unread }) => sum + messages.length + unread, 0)
}

export async function leftovers(service: Service): Promise<readonly Leftover[]> {
  const topics = [...Map.groupBy(await positions(service), ({ topic }) => topic)]
  const found = topics.map(async ([topic, partitions]): Promise<Leftover> => {
    const place = `the topic ${topic}`
    const read = async (start: (at: Position) => number) => {
      const stretches = await Promise.all(partitions.map((at) => service.cluster.read(at, start(at))))
      if (stretches.some(({ unread }) => unread > 0)) throw new Error(`${place} cannot be read to its end yet`)
      return stretches.flatMap(({ messages }) => messages)
    }
    if (topic !== service.from) {
      const messages = await read(() => 0)
      if (isDead(topic.replace(service.from, ''), messages)) return { place, kind: 'dead', messages }
      if (partitions[0]?.due === undefined) return { place, kind: 'other', messages }
    }
    return { place, kind: 'due', messages: await read(({ due }) => due ?? 0) }
  })
  return (await Promise.all(found)).filter(({ messages }) => messages.length > 0)
}

/** Frameworks may put the headers of dead letters on retries too, so the topic's name counts first. */
function isDead(topic: string, messages: readonly Message[]): boolean {
  const saysDead = (name: string) => namesDeadLetters(name) || ERROR_HEADER.test(name)
  return (
    saysDead(topic) || (!/retry/i.test(topic) && messages.every(({ headers }) => Object.keys(headers).some(saysDead)))
  )
}

/** The offsets of an open transaction do not count, since it may still be aborted. */
async function positions({ cluster, traffic, from, to }: Service): Promise<readonly Position[]> {
  const asked = [...traffic.groups].map(async ([groupId, { topics }]) => {
    const all = [{ groupId, memberEpoch: -1, topics: null }]
    const { groups } = await cluster.atCoordinator('group', groupId, (at) => offsetFetchV8.api.async(at, all, false))
    return { subscribed: topics, committed: groups[0]?.topics ?? [] }
  })
  const groups = await Promise.all(asked)
  return (await cluster.partitions()).flatMap((at) => {
    const offsets = groups.flatMap(({ subscribed, committed }) => {
      const ofTopic = committed.find(({ name }) => name === at.topic)?.partitions
      const offset = ofTopic?.find(({ partitionIndex }) => partitionIndex === at.partitionIndex)?.committedOffset
      return ofTopic !== undefined || subscribed.has(at.topic) ? [Math.max(0, Number(offset ?? 0))] : []
    })
    const due = offsets.length > 0 ? Math.min(...offsets) : at.topic === from ? 0 : undefined
    const isOwn = due !== undefined || traffic.written.has(at.topic) || traffic.written.has(at.topicId)
    return isOwn && at.topic !== to ? [{ ...at, due }] : []
  })
}

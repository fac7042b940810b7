/** Finds the records that a service has not finished with, from the offsets that its groups have committed. */
import type { Leftover, Message } from '../../../harness/contracts/service-support.ts'
import { namesDeadLetters } from '../../dead-letters.ts'
import type { Cluster, Partition } from './cluster.ts'
import { type Commits, commitsOf } from './groups.ts'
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

export const backlog = async (service: Service): Promise<number> => backlogAt(service.cluster, await positions(service))
export const leftovers = async (service: Service): Promise<readonly Leftover[]> =>
  leftoversAt(service.cluster, await positions(service), service.from)

/** Offsets alone do not give the count, because transaction markers and aborted records have offsets too. */
export async function backlogAt(cluster: Cluster, all: readonly Position[]): Promise<number> {
  const reads = all.flatMap((at) => (at.due === undefined ? [] : cluster.read(at, at.due)))
  return (await Promise.all(reads)).reduce((sum, { messages, unread }) => sum + messages.length + unread, 0)
}

export async function leftoversAt(cluster: Cluster, all: readonly Position[], from: string): Promise<Leftover[]> {
  const topics = [...Map.groupBy(all, ({ topic }) => topic)]
  const found = topics.map(async ([topic, partitions]): Promise<Leftover> => {
    const place = `the topic ${topic}`
    const read = async (start: (at: Position) => number) => {
      const stretches = await Promise.all(partitions.map((at) => cluster.read(at, start(at))))
      if (stretches.some(({ unread }) => unread > 0)) throw new Error(`${place} cannot be read to its end yet`)
      return stretches.flatMap(({ messages }) => messages)
    }
    if (topic !== from) {
      const messages = await read(() => 0)
      if (isDead(topic.replace(from, ''), messages)) return { place, kind: 'dead', messages }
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

async function positions({ cluster, traffic, from, to }: Service): Promise<readonly Position[]> {
  const groups = await Promise.all([...traffic.groups].map(([id, { topics }]) => commitsOf(cluster, id, topics)))
  const isOwn = (at: Position) => at.due !== undefined || [at.topic, at.topicId].some((id) => traffic.written.has(id))
  return positionsIn(await cluster.partitions(), groups, from).filter((at) => isOwn(at) && at.topic !== to)
}

export function positionsIn(partitions: readonly Partition[], groups: readonly Commits[], from: string): Position[] {
  return partitions.map((at) => {
    const offsets = groups.filter(({ topics }) => topics.has(at.topic)).map((group) => group.offsetIn(at))
    return { ...at, due: offsets.length > 0 ? Math.min(...offsets) : at.topic === from ? 0 : undefined }
  })
}

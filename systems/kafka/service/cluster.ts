/** Sends ordeal's own requests to the right broker, and repeats none of them. */
import { type Broker, type Connection, findCoordinatorV4, metadataV12, ResponseError } from '@platformatic/kafka'
import type { Message } from '../../../harness/contracts/service-support.ts'
import { idOf } from '../access.ts'
import { CLIENT_PORT } from '../container.ts'
import { EARLIEST, LATEST, offsetAt } from '../offsets.ts'
import { recordsFrom } from '../records.ts'
import { fetchFrom } from '../session.ts'
import { newConnection } from '../status.ts'

export type Partition = metadataV12.MetadataResponsePartition & { readonly topic: string; readonly topicId: string }
type Stretch = {
  readonly messages: readonly Message[]
  readonly offsets: readonly number[]
  readonly start: number
  readonly next: number
  /** This counts the offsets that an open transaction or a lagging high watermark still hides. */
  readonly unread: number
  /** After a read from 0, this is the highest offset that was deleted or compacted away, or -1. */
  readonly lastGone: number
}
type Ask<Answer> = (connection: Connection) => Promise<Answer>

export const REQUEST_MS = 8_000
const CONNECT_MS = 1_500

export class Cluster {
  readonly #first: string
  /** A broker serves one request of a connection at a time, so concurrent requests do not share one. */
  readonly #brokers: Map<number, Broker & { readonly idle: Connection[] }>
  #isClosed = false

  constructor(hosts: readonly string[]) {
    this.#first = hosts[0] as string
    this.#brokers = new Map(hosts.map((host, i) => [idOf(host, i + 1), { host, port: CLIENT_PORT, idle: [] }]))
  }

  static use<Answer>(hosts: readonly string[], work: (cluster: Cluster) => Promise<Answer>): Promise<Answer> {
    const cluster = new Cluster(hosts)
    return work(cluster).finally(() => cluster.close())
  }

  async at<Answer>(id: number, ask: Ask<Answer>): Promise<Answer> {
    const broker = this.#brokers.get(id)
    if (broker === undefined || this.#isClosed) throw new Error('no broker can take the request now')
    const { host, port, idle } = broker
    while (idle.at(-1)?.socket.writable === false) idle.pop()
    const connection = idle.pop() ?? newConnection(this.#first, REQUEST_MS, CONNECT_MS)
    try {
      await connection.connect(host, port)
      const answer = await ask(connection)
      if (!this.#isClosed) idle.push(connection)
      return answer
    } finally {
      if (!idle.includes(connection)) connection.socket?.destroy()
    }
  }

  atAny<Answer>(ask: Ask<Answer>): Promise<Answer> {
    const answers = [...this.#brokers.keys()].map((id) => this.at(id, ask))
    return Promise.any(answers).catch(({ errors }: AggregateError) => Promise.reject(errors[0]))
  }

  atEach<Answer>(ask: Ask<Answer>): Promise<readonly Answer[]> {
    return Promise.all([...this.#brokers.keys()].map((id) => this.at(id, ask)))
  }

  async atCoordinator<Answer>(of: 'group' | 'transaction', key: string, ask: Ask<Answer>): Promise<Answer> {
    const { coordinators } = await this.atAny((at) => findCoordinatorV4.api.async(at, of === 'group' ? 0 : 1, [key]))
    return this.at(coordinators[0]?.nodeId ?? -1, ask)
  }

  /** Returns the partitions of one topic or of all, including those without a leader. */
  partitions(topic?: string): Promise<readonly Partition[]> {
    return this.atAny((at) => this.#describe(at, topic))
  }

  /** Rejects unless all brokers name the same leaders for the chosen topics, because a deposed leader may still answer. */
  async agreedPartitions(choose: (all: readonly Partition[]) => readonly string[]): Promise<readonly Partition[]> {
    const answers = await this.atEach((at) => this.#describe(at))
    const chosen = choose(answers.flat())
    const lists = answers.map((all) => all.filter(({ topic }) => chosen.includes(topic)))
    const epochs = lists.map((all) => `${all.map((at) => [at.topicId, at.partitionIndex, at.leaderEpoch]).sort()}`)
    if (new Set(epochs).size > 1) throw new Error('the brokers do not agree on the leaders yet')
    return lists[0] ?? []
  }

  async #describe(at: Connection, topic?: string): Promise<readonly Partition[]> {
    const partial = (error: unknown): Promise<metadataV12.MetadataResponse> =>
      error instanceof ResponseError ? error['response'] : Promise.reject(error)
    const { topics, brokers } = await metadataV12.api.async(at, topic ? [topic] : null, false).catch(partial)
    // A compose project may have brokers beyond the hosts.
    for (const each of brokers)
      if (!this.#brokers.has(each.nodeId)) this.#brokers.set(each.nodeId, { ...each, idle: [] })
    if (topics.some(({ errorCode }) => errorCode !== 0)) throw new Error(`Kafka cannot describe ${topic ?? 'a topic'}`)
    return topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map((p) => ({ ...p, topic: `${name}`, topicId })),
    )
  }

  /** Returns the end of the log, unless records have been written since that time. */
  firstOffsetSince(partition: Partition, timeMs: number): Promise<number> {
    return this.at(partition.leaderId, async (at) => {
      const [end, first] = [await offsetAt(at, partition, LATEST), await offsetAt(at, partition, BigInt(timeMs))]
      return first < 0 ? end : Math.min(first, end)
    })
  }

  /** Reads the committed records from this offset on. */
  read(partition: Partition, from: number): Promise<Stretch> {
    const { topic, partitionIndex, leaderId } = partition
    return this.at(leaderId, async (at) => {
      const end = await offsetAt(at, partition, LATEST)
      const start = from < end ? Math.max(from, await offsetAt(at, partition, EARLIEST)) : from
      const [messages, offsets, stored] = [[] as Message[], [] as number[], new Set<number>()]
      let offset = start
      while (offset < end) {
        const answer = await fetchFrom(at, { log: topic, partition: partitionIndex, offset, readCommitted: true })
        const { next, records } = recordsFrom(offset, answer, ({ key, value, headers }) => ({
          body: value ?? Buffer.alloc(0),
          ...(value === null && { isTombstone: true as const }),
          key: key ?? undefined,
          headers: Object.fromEntries(headers.map(([name, text]) => [String(name), String(text ?? '')])),
        }))
        if (next === offset) break
        for (const [position, message] of records) {
          messages.push(message)
          offsets.push(position)
        }
        for (const batch of answer.records ?? [])
          for (const { offsetDelta } of batch.records) stored.add(Number(batch.firstOffset) + offsetDelta)
        offset = next
      }
      let lastGone = offset - 1
      while (lastGone >= start && stored.has(lastGone)) lastGone--
      return { messages, offsets, start, next: offset, unread: Math.max(0, end - offset), lastGone }
    })
  }

  close(): void {
    this.#isClosed = true
    for (const { idle } of this.#brokers.values()) for (const connection of idle.splice(0)) connection.socket.destroy()
  }
}

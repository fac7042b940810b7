/** Sends ordeal's own requests to the right broker, and repeats none of them. */
import { type Connection, findCoordinatorV4, listOffsetsV7, metadataV12, ResponseError } from '@platformatic/kafka'
import type { Message } from '../../../harness/contracts/service-support.ts'
import { CLIENT_PORT } from '../container.ts'
import { recordsFrom } from '../records.ts'
import { fetchFrom } from '../session.ts'
import { newConnection } from '../status.ts'

export type Partition = metadataV12.MetadataResponsePartition & { readonly topic: string; readonly topicId: string }
/** `unread` counts the offsets that an open transaction or a lagging high watermark still hides. */
type Stretch = { readonly messages: readonly Message[]; readonly next: number; readonly unread: number }
type Ask<Answer> = (connection: Connection) => Promise<Answer>

export const REQUEST_MS = 8_000
const CONNECT_MS = 1_500
const [LATEST, EARLIEST] = [-1n, -2n]
/** This asker is told the end of the log. A consumer is told the high watermark, which lags at a fresh leader. */
const DEBUGGING_REPLICA = -2

export class Cluster {
  readonly #hosts: readonly string[]
  /** A broker serves one request of a connection at a time, so concurrent requests do not share one. */
  #idle: readonly Connection[][]

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts
    this.#idle = hosts.map(() => [])
  }

  /** Brokers are numbered from 1, in the order of the hosts. */
  async at<Answer>(id: number, ask: Ask<Answer>): Promise<Answer> {
    const [host, idle] = [this.#hosts[id - 1], this.#idle[id - 1]]
    if (host === undefined || idle === undefined) throw new Error('no broker can take the request now')
    while (idle.at(-1)?.socket.writable === false) idle.pop()
    const connection = idle.pop() ?? newConnection(host, REQUEST_MS, CONNECT_MS)
    try {
      await connection.connect(host, CLIENT_PORT)
      const answer = await ask(connection)
      if (this.#idle.includes(idle)) idle.push(connection)
      return answer
    } finally {
      if (!idle.includes(connection)) connection.socket?.destroy()
    }
  }

  atAny<Answer>(ask: Ask<Answer>): Promise<Answer> {
    const answers = this.#hosts.map((_, i) => this.at(i + 1, ask))
    return Promise.any(answers).catch(({ errors }: AggregateError) => Promise.reject(errors[0]))
  }

  async atCoordinator<Answer>(of: 'group' | 'transaction', key: string, ask: Ask<Answer>): Promise<Answer> {
    const { coordinators } = await this.atAny((at) => findCoordinatorV4.api.async(at, of === 'group' ? 0 : 1, [key]))
    return this.at(coordinators[0]?.nodeId ?? -1, ask)
  }

  /** Returns the partitions of one topic or of all, including those without a leader. */
  async partitions(topic?: string): Promise<readonly Partition[]> {
    const partial = (error: unknown): Promise<metadataV12.MetadataResponse> =>
      error instanceof ResponseError ? error['response'] : Promise.reject(error)
    const { topics } = await this.atAny((at) => metadataV12.api.async(at, topic ? [topic] : null, false).catch(partial))
    if (topics.some(({ errorCode }) => errorCode !== 0)) throw new Error(`Kafka cannot describe ${topic ?? 'a topic'}`)
    return topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map((p) => ({ ...p, topic: `${name}`, topicId })),
    )
  }

  /** Reads the committed records from this offset on. */
  read({ topic, partitionIndex, leaderId, leaderEpoch }: Partition, from: number): Promise<Stretch> {
    return this.at(leaderId, async (at) => {
      const offsetAt = async (timestamp: bigint) => {
        const asked = [{ name: topic, partitions: [{ partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp }] }]
        return Number((await listOffsetsV7.api.async(at, DEBUGGING_REPLICA, 0, asked)).topics[0]?.partitions[0]?.offset)
      }
      const end = await offsetAt(LATEST)
      const messages: Message[] = []
      let offset = from === 0 && end > 0 ? await offsetAt(EARLIEST) : from
      while (offset < end) {
        const answer = await fetchFrom(at, { log: topic, partition: partitionIndex, offset, readCommitted: true })
        const { next, records } = recordsFrom(offset, answer, ({ key, value, headers }) => ({
          body: value ?? Buffer.alloc(0),
          key: key ?? undefined,
          headers: Object.fromEntries(headers.map(([name, text]) => [String(name), String(text ?? '')])),
        }))
        if (next === offset) break
        for (const [, message] of records) messages.push(message)
        offset = next
      }
      return { messages, next: offset, unread: Math.max(0, end - offset) }
    })
  }

  close(): void {
    for (const connection of this.#idle.flat()) connection.socket.destroy()
    this.#idle = []
  }
}

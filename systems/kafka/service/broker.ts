/** Feeds a service's input topic and reads its results. */
import { type Connection, murmur2, ProduceAcks, produceV9 } from '@platformatic/kafka'
import type { Message, ServiceBroker } from '../../../harness/contracts/service-support.ts'
import { until } from '../../../harness/contracts/until.ts'
import { EnvironmentError, messageOf } from '../../../harness/core/errors.ts'
import { CLIENT_PORT } from '../container.ts'
import { codesIn } from '../error-codes.ts'
import { classify } from '../outcomes.ts'
import { createTopic, TOPIC_ALREADY_EXISTS } from '../topics.ts'
import { Cluster, type Partition, REQUEST_MS } from './cluster.ts'
import { expire } from './expire.ts'
import { Traffic } from './traffic.ts'
import { serviceView } from './view.ts'

const PARTITIONS = 3
const PREPARE_MS = 30_000
const REFRESH_MS = 250

export async function connect(
  hosts: readonly string[],
  from: string | undefined,
  to: readonly string[],
): Promise<ServiceBroker> {
  const cluster = new Cluster(hosts)
  const traffic = new Traffic()
  const topics = [from ?? [], to].flat()
  const results = to.map((topic) => resultsOf(cluster, topic))
  let [inputs = []] = await Promise.all(topics.map((topic) => prepare(cluster, topic)))
  let refreshedAt = 0
  const inputAt = async (partition: number) => {
    if (performance.now() - refreshedAt > REFRESH_MS) {
      refreshedAt = performance.now()
      inputs = await cluster.partitions(topics[0] as string)
    }
    return inputs.find(({ partitionIndex }) => partitionIndex === partition)
  }
  return {
    addresses: hosts.map((host) => ({ host, port: CLIENT_PORT })),
    get partitions() {
      return inputs.length
    },
    partitionOf: (key) => partitionOf(key, inputs.length),
    async send(input, partition) {
      const target = await inputAt(partition).catch(() => undefined)
      return target !== undefined && send(cluster, traffic, input, target)
    },
    results: async (index) => results[index]?.() ?? { messages: [], isAtEnd: true },
    ...serviceView(cluster, traffic, from, to),
    leaderOf: (partition) => inputAt(partition).then((at) => (at && at.leaderId > 0 ? at.leaderId - 1 : undefined)),
    unsupported: () => (traffic.hasShareGroup ? 'a share group' : undefined),
    ...following(cluster, traffic),
  }
}

/** This is the rule of Kafka's Java client. */
export function partitionOf(key: Buffer, partitions: number): number {
  return (murmur2(key) & 0x7fffffff) % partitions
}

export function following(cluster: Cluster, traffic: Traffic): Pick<ServiceBroker, 'follow' | 'habits' | 'close'> {
  return {
    follow() {
      const instance = Symbol()
      return { reader: () => traffic.reader(instance), expire: () => expire(cluster, traffic, instance) }
    },
    habits: () => traffic.habits(),
    close: async () => cluster.close(),
  }
}

/** Creates a topic unless it exists, and waits until its leaders serve it. */
export async function prepare(
  cluster: Cluster,
  topic: string,
  count: number = PARTITIONS,
): Promise<readonly Partition[]> {
  const creation = { partitions: count, deadlineMs: REQUEST_MS }
  // Kafka creates the coordinators' topics on the first request for them, which would otherwise delay the service.
  for (const kind of ['group', 'transaction'] as const)
    cluster.atCoordinator(kind, topic, async () => {}).catch(() => {})
  const unlessExisting = (error: unknown) => codesIn(error).includes(TOPIC_ALREADY_EXISTS) || Promise.reject(error)
  const create = (at: Connection) => createTopic(at, topic, {}, creation).catch(unlessExisting)
  let problem = ''
  const served = await until({ withinMs: PREPARE_MS, everyMs: REFRESH_MS }, async () => {
    try {
      await cluster.partitions(topic).catch(() => cluster.atAny(create))
      const partitions = await cluster.partitions(topic)
      await Promise.all(partitions.map((partition) => cluster.read(partition, Infinity)))
      return partitions
    } catch (error) {
      problem = messageOf(error)
      return undefined
    }
  })
  if (served !== undefined) return served
  cluster.close()
  throw new EnvironmentError('NOT_READY', `Kafka could not prepare the topic ${topic}: ${problem}`)
}

function send(cluster: Cluster, traffic: Traffic, input: Message, target: Partition): Promise<boolean> {
  const { topic, partitionIndex, leaderId } = target
  const headers = new Map(Object.entries(input.headers).map(([name, text]) => [Buffer.from(name), Buffer.from(text)]))
  const record = { topic, partition: partitionIndex, value: input.body, headers, ...(input.key && { key: input.key }) }
  let isSent = false
  const produce = async (at: Connection) => {
    isSent = true
    const answer = await produceV9.api.async(at, ProduceAcks.ALL, REQUEST_MS, [record], {})
    const stored = typeof answer === 'object' ? answer.responses[0]?.partitionResponses[0] : undefined
    if (stored !== undefined) traffic.noteInput(target, Number(stored.baseOffset), input)
    return true
  }
  const isRefused = (error: unknown) => !isSent || classify(codesIn(error), 'single') === 'fail'
  return cluster.at(leaderId, produce).catch((error) => (isRefused(error) ? false : Promise.reject(error)))
}

function resultsOf(cluster: Cluster, topic: string): () => ReturnType<ServiceBroker['results']> {
  const messages: Message[] = []
  const offsets = new Map<number, number>()
  const advance = async (partition: Partition) => {
    const from = offsets.get(partition.partitionIndex)
    const read = await cluster.read(partition, from ?? 0)
    // A concurrent call may have taken these records already.
    if (offsets.get(partition.partitionIndex) !== from) return false
    offsets.set(partition.partitionIndex, read.next)
    for (const message of read.messages) messages.push(message)
    return read.unread === 0
  }
  return async () => {
    const partitions = await cluster.partitions(topic)
    const ends = await Promise.all(partitions.map(advance))
    return { messages: [...messages], isAtEnd: ends.every(Boolean) }
  }
}

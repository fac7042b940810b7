/**
 * Holds one client's connections, cached leaders and producer id, using the library @platformatic/kafka. The whole
 * session is discarded after any error, so that no stale state carries over.
 */

import {
  type Broker,
  type CallbackWithPromise,
  type ClusterPartitionMetadata,
  type Connection,
  createPromisifiedCallback,
  fetchV12,
  kCallbackPromise,
  Producer,
} from '@platformatic/kafka'
import type { ClientProgram } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { EnvironmentError } from '../../harness/core/errors.ts'
import { accessOptions, numberOf } from './access.ts'
import { bytesOf, type Payload } from './records.ts'

export type SessionOptions = {
  readonly acks: number
  readonly idempotent: boolean
  /** If this is true, the library may resend a record by itself. */
  readonly retries: boolean
  readonly readCommitted: boolean
  /** If this is false, asking for a topic that is missing does not create it. */
  readonly mayCreate?: boolean
  /** If this address and port are given, all connections go there. It is for a proxy in front of a single node. */
  readonly via?: string
  /** The program that runs the Java client, if the cluster has one. */
  readonly program?: ClientProgram | undefined
  /** The run's settings, among which are the user's own for topics and for the Java client. */
  readonly settings?: Settings
}

/** `offset` is that of the first record. It is undefined if no acknowledgement was requested. */
export type Batch = { readonly values: readonly Payload[]; readonly offset: Promise<number | undefined> }

export interface Sender {
  /** Does the setup that sending needs. If this fails, no record was sent. */
  prepare(): Promise<void>
  /** Sends records in order, without waiting for one another. Returns the consecutive parts that succeed or fail as a whole. */
  send(log: string, values: readonly Payload[]): readonly Batch[]
  /** Closes the sender and never rejects. */
  close(): Promise<void>
}

/** Each log is a topic with one partition. */
export const PARTITION = 0

/** A fetch is smaller than Kafka's default, because each poll becomes one line of the history. */
const FETCH_BYTES = 65_536
const FETCH_WAIT_MS = 10
export const RETRIES = 3
const RETRY_DELAY_MS = 100
const CONNECT_MS = 2_000
/** With retries on, the library gives up on a request after this long without a reply. Its default is 30 s. */
export const RETRY_AFTER_MS = 500
/** This timeout exceeds every operation's deadline, because ordeal's client enforces deadlines itself. */
export const LONG_MS = 3_600_000

export class ProducerSession {
  readonly #producer: Producer<Buffer, Buffer, Buffer, Buffer>
  readonly #target: string
  readonly #options: SessionOptions

  /**
   * Creates the session, which connects on the first request. `target` is the address and port of the node that is
   * asked for the leaders of logs.
   */
  constructor(target: string, options: SessionOptions) {
    this.#target = target
    this.#options = options
    this.#producer = new Producer({
      ...accessOptions(target),
      clientId: 'ordeal',
      bootstrapBrokers: [target],
      connectTimeout: CONNECT_MS,
      requestTimeout: options.retries ? RETRY_AFTER_MS : LONG_MS,
      metadataMaxAge: LONG_MS,
      autocreateTopics: options.mayCreate ?? true,
      retries: options.retries ? RETRIES : 0,
      retryDelay: RETRY_DELAY_MS,
      // Otherwise the library would resend after error 6 (NOT_LEADER_OR_FOLLOWER) even with retries off.
      repeatOnStaleMetadata: options.retries,
      idempotent: options.idempotent,
    })
    if (options.via !== undefined) redirectTo(this.#producer, brokerAt(options.via))
  }

  /** Returns the leader of a log, creating the log if necessary. The node is asked once, and the result is cached. */
  async leader(log: string): Promise<Broker> {
    const autocreateTopics = this.#options.mayCreate ?? true
    const { brokers, topics } = await this.#producer.metadata({ topics: [log], autocreateTopics, retries: 0 })
    const id = topics.get(log)?.partitions[PARTITION]?.leader
    const broker = id === undefined ? undefined : brokers.get(id)
    if (broker === undefined) throw new EnvironmentError('NO_LEADER', `the log ${log} has no leader now`)
    return broker
  }

  /** Asks the node for a log's current leader. Returns [node number, leader epoch]. */
  async leadership(log: string): Promise<readonly [number, number]> {
    const { leader, leaderEpoch } = await this.placement(log)
    return [numberOf(this.#target, leader), leaderEpoch]
  }

  /** Asks the node for the ids of a log's leader and replicas in one request, and renews the cache. */
  async placement(log: string): Promise<ClusterPartitionMetadata> {
    const { topics } = await this.#producer.metadata({ topics: [log], forceUpdate: true, retries: 0 })
    const partition = topics.get(log)?.partitions[PARTITION]
    if (partition === undefined || partition.leader < 0)
      throw new EnvironmentError('NO_LEADER', `the log ${log} has no leader now`)
    return partition
  }

  async brokers(): Promise<ReadonlyMap<number, Broker>> {
    return (await this.#producer.metadata({ topics: [], retries: 0 })).brokers
  }

  /**
   * Appends records and returns the first offset, or undefined if no acknowledgement was requested. Once `leader` has been
   * called, this sends a single Produce request.
   */
  async send(log: string, ...values: readonly Payload[]): Promise<number | undefined> {
    const { acks, idempotent } = this.#options
    const { offsets } = await this.#producer.send({
      messages: values.map((value) => ({ topic: log, partition: PARTITION, ...bytesOf(value) })),
      ...(!idempotent && { acks }),
    })
    const offset = offsets?.[0]?.offset
    return offset === undefined ? undefined : Number(offset)
  }

  /** Reads a log from this offset on, with one Fetch request to its leader. */
  async fetch(log: string, offset: number): Promise<fetchV12.FetchResponsePartition> {
    const connection = await this.connection(await this.leader(log))
    return fetchFrom(connection, { log, partition: PARTITION, offset, readCommitted: this.#options.readCommitted })
  }

  connection(broker: Broker): Promise<Connection> {
    return this.#producer.connections.get(broker)
  }

  /** Closes all connections and never rejects. */
  async close(): Promise<void> {
    for (const [, connection] of this.#producer.connections) connection.socket?.destroy()
    await this.#producer.close(true).catch(() => {})
  }
}

type Fetch = {
  readonly log: string
  readonly partition: number
  readonly offset: number
  readonly readCommitted: boolean
}

export async function fetchFrom(
  connection: Connection,
  { log, partition, offset, readCommitted }: Fetch,
): Promise<fetchV12.FetchResponsePartition> {
  const wanted = {
    partition,
    currentLeaderEpoch: -1,
    fetchOffset: BigInt(offset),
    lastFetchedEpoch: -1,
    partitionMaxBytes: FETCH_BYTES,
  }
  const isolation = readCommitted ? 1 : 0
  // In version 12 of Fetch, `topicId` holds the topic's name.
  const topics = [{ topicId: log, partitions: [wanted] }]
  const answer = await fetchV12.api.async(connection, FETCH_WAIT_MS, 1, FETCH_BYTES, isolation, 0, -1, topics, [], '')
  const found = answer.responses[0]?.partitions[0]
  if (found === undefined) throw new EnvironmentError('NO_PARTITION', `the answer says nothing about the log ${log}`)
  return found
}

export function brokerAt(target: string): Broker {
  const colon = target.lastIndexOf(':')
  return { host: target.slice(0, colon), port: Number(target.slice(colon + 1)) }
}

/** Redirects every connection to `via`, whatever addresses the cluster advertises for its nodes. */
function redirectTo({ connections }: Producer<Buffer, Buffer, Buffer, Buffer>, via: Broker): void {
  const get: (broker: Broker, callback: CallbackWithPromise<Connection>) => void = connections.get.bind(connections)
  const instead = (_broker: Broker, callback?: CallbackWithPromise<Connection>) => {
    const done = callback ?? createPromisifiedCallback<Connection>()
    get(via, done)
    return done[kCallbackPromise]
  }
  connections.get = instead as typeof connections.get
}

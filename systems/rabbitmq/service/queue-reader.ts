/** Shows what a queue contains, through a consumer that acknowledges nothing and starts over after a reconnection. */
import type { Channel, Message as Delivery } from 'amqplib'
import type { Message } from '../../../harness/contracts/service-support.ts'
import type { AmqpConnection } from '../connection.ts'
import { type QueueReport, queues } from '../management.ts'
import { fromDelivery } from './messages.ts'
import { type Brokers, CONNECT_MS, inTime } from './nodes.ts'

/** A quorum queue takes a prefetch of 0 to mean 2 000 (rabbit_fifo_client.erl), so this is the highest. */
const PREFETCH = 65_535
const DEFAULT_DELIVERY_LIMIT = 20
/** The application's consumers are served first, and a single active consumer stays active. */
const LAST_IN_LINE = { 'x-priority': -1_000_000 }
const LIMITS = ['x-message-ttl', 'x-expires', 'x-max-length', 'x-max-length-bytes']

type Contents = { readonly messages: readonly Message[]; readonly isAtEnd: boolean }
type Consumer = {
  readonly channel: Channel
  readonly node: string | undefined
  received: number
  hasCaughtUp: boolean
  isSubscribed?: true
}

export class QueueReader {
  /** A classic queue has delivered a message that is not persistent. */
  sawTransient = false
  /** Messages at their delivery limit were last given back at this time, whereupon the queue drops them. */
  droppedMs: number = Number.NEGATIVE_INFINITY
  #holdsLastDelivery = false
  readonly #nodes: Brokers
  readonly #queue: string
  readonly #accepts: (delivery: Delivery) => boolean
  #connection: AmqpConnection | undefined
  #consumer: Consumer | undefined
  #reading: Promise<unknown> = Promise.resolve()
  #messages: Message[] = []
  /** Earlier consumers got these messages, and the present one has not yet. */
  #earlier = new Map<string, Message[]>()
  /** This many consumers have got messages, which counts towards the delivery limit. */
  #rounds = 0
  /** The queue may drop messages because ordeal left them there, so those that were seen still count. */
  #mayDrop = false

  constructor(nodes: Brokers, queue: string, accepts: (delivery: Delivery) => boolean = () => true) {
    this.#nodes = nodes
    this.#queue = queue
    this.#accepts = accepts
  }

  /** Rejects until the consumer has caught up. A queue that does not exist is empty. */
  read(): Promise<Contents> {
    return this.#inTurn(() => this.#read())
  }

  /** Takes what the queue's other consumers leave, and returns all that it holds. More may be on its way. */
  hold(report: QueueReport): Promise<readonly Message[]> {
    return this.#inTurn(async () => {
      if (this.#consumer === undefined) await this.#reset()
      const consumer = this.#consumer ?? (await this.#connect(report))
      const { channel } = consumer
      // A consumer's end would delete an auto-delete queue. Only a classic queue keeps its order after basic.get.
      if (report.type === 'classic') {
        const get = () => inTime(channel.get(this.#queue))
        for (let got = await get(); got !== false; got = await get()) this.#messages.push(fromDelivery(got))
      } else if (!consumer.isSubscribed) {
        const isStream = report.type === 'stream'
        if (isStream || (await inTime(channel.checkQueue(this.#queue))).messageCount > 0)
          await this.#subscribe(consumer, report, isStream ? { 'x-stream-offset': 'first' } : LAST_IN_LINE)
      }
      return [...this.#messages]
    })
  }

  get isConsuming(): boolean {
    return (this.#consumer?.received ?? 0) > 0
  }

  async close(): Promise<void> {
    if (this.#holdsLastDelivery) this.droppedMs = performance.now()
    this.#holdsLastDelivery = false
    this.#consumer = undefined
    await this.#connection?.close()
  }

  #inTurn<Answer>(work: () => Promise<Answer>): Promise<Answer> {
    const answer = this.#reading.then(work)
    this.#reading = answer.catch(() => {})
    return answer
  }

  async #read(): Promise<Contents> {
    const consumer = this.#consumer ?? (await this.#startOver())
    const isAtEnd = consumer === undefined || (await inTime(this.#isAtEnd(consumer)))
    // A restart destroys messages that are not persistent, whatever limits their queue has.
    return {
      messages: [...(this.#mayDrop && !this.sawTransient ? this.#earlier.values() : []), this.#messages].flat(),
      isAtEnd,
    }
  }

  async #isAtEnd(consumer: Consumer): Promise<boolean> {
    // Another consumer may hold messages, and a quorum queue that does not answer is reported with no consumer at all.
    const { messageCount, consumerCount } = await consumer.channel.checkQueue(this.#queue)
    // This second reply follows the deliveries that were on their way to the channel.
    await consumer.channel.prefetch(PREFETCH)
    const isAtEnd = messageCount === 0 && consumerCount === 1
    if (isAtEnd && !consumer.hasCaughtUp) {
      // The consumer may have connected before an election had ended.
      consumer.hasCaughtUp = (await this.#report())?.node === consumer.node
      if (!consumer.hasCaughtUp && consumer === this.#consumer) await this.close()
    }
    if (consumer.hasCaughtUp && consumer.received < PREFETCH) return isAtEnd
    throw new Error(
      `the queue ${this.#queue} was not read to its end (ready messages: ${messageCount}, consumers: ${consumerCount})`,
    )
  }

  async #report(): Promise<QueueReport | undefined> {
    return (await this.#nodes.ask((host, ms) => queues(host, ms))).find(({ name }) => name === this.#queue)
  }

  async #reset(): Promise<void> {
    await this.close()
    this.#earlier = Map.groupBy([...this.#earlier.values(), this.#messages].flat(), fingerprint)
    this.#messages = []
  }

  async #startOver(): Promise<Consumer | undefined> {
    await this.#reset()
    const report = await this.#report()
    if (report === undefined) return undefined
    if (report.type === 'stream') throw new Error(`${this.#queue} is a stream, and this test reads only queues`)
    if (this.#nodes.isClosed) throw new Error('the test has ended')
    const consumer = await this.#connect(report)
    await this.#subscribe(consumer, report)
    return consumer
  }

  async #connect(report: QueueReport): Promise<Consumer> {
    // On any other node a follower would deliver, and could lag behind the leader's counts.
    this.#connection = this.#nodes.connection(report)
    const { channel, lost } = await this.#connection.channel(CONNECT_MS)
    const consumer = { channel, node: report.node, received: 0, hasCaughtUp: false }
    this.#consumer = consumer
    void lost.then(() => {
      if (this.#consumer === consumer) this.#consumer = undefined
    })
    return consumer
  }

  async #subscribe(consumer: Consumer, report: QueueReport, given: object = {}): Promise<void> {
    const [{ channel }, messages] = [consumer, this.#messages]
    consumer.isSubscribed = true
    this.#mayDrop ||= mayDrop(report, this.#rounds + 1)
    const take = (delivery: Delivery | null) => {
      // The broker cancels the consumer if the queue is deleted.
      if (delivery === null) return void channel.close().catch(() => {})
      if (consumer.received++ === 0) this.#rounds++
      this.#holdsLastDelivery ||= (delivery.properties.headers?.['x-delivery-count'] ?? 0) >= deliveryLimitOf(report)
      if (!this.#accepts(delivery)) return
      this.#mayDrop ||= delivery.properties.expiration !== undefined
      this.sawTransient ||= report.type === 'classic' && delivery.properties.deliveryMode !== 2
      const message = fromDelivery(delivery)
      messages.push(this.#earlier.get(fingerprint(message))?.shift() ?? message)
    }
    const replies = [channel.prefetch(PREFETCH), channel.consume(this.#queue, take, { arguments: given })]
    await inTime(Promise.all(replies)).catch((error) => this.close().then(() => Promise.reject(error)))
  }
}

function mayDrop(report: QueueReport, deliveries: number): boolean {
  const { auto_delete, arguments: given = {} } = report
  return auto_delete || LIMITS.some((name) => name in given) || deliveries >= deliveryLimitOf(report)
}

function deliveryLimitOf({ type, arguments: given = {} }: QueueReport): number {
  const limit = Number(given['x-delivery-limit'] ?? DEFAULT_DELIVERY_LIMIT)
  return type === 'quorum' && limit >= 0 ? limit : Infinity
}

function fingerprint({ body, headers }: Message): string {
  return JSON.stringify(Object.entries(headers).sort()) + body.toString('latin1')
}

/** An exclusive or auto-delete queue, with the connection and the consumer that keep it alive. */
import type { ConfirmChannel } from 'amqplib'
import type { ObjectState } from '../../../harness/core/topology.ts'
import { TRIAL_CONTENT } from '../../topology.ts'
import { AmqpConnection } from '../connection.ts'
import { deliver, isRouted } from './durable-objects.ts'
import { EXCLUSIVE } from './kinds.ts'

export class QueueOwner {
  readonly #connection: AmqpConnection
  readonly #queue: string
  readonly #contents: number[] = []
  #channel: ConfirmChannel | undefined
  #consumerTag: string | undefined
  #onTrial: (() => void) | undefined

  constructor(target: string, queue: string) {
    this.#connection = new AmqpConnection(target)
    this.#queue = queue
  }

  /** False once the broker has closed the channel or canceled the consumer, by which it tells the owner that the queue may be gone. */
  get isAlive(): boolean {
    return this.#consumerTag !== undefined
  }

  /** Throws NotConnected. */
  async connect(deadlineMs: number): Promise<void> {
    const { channel, lost } = await this.#connection.publishing(deadlineMs, true)
    this.#channel = channel
    void lost.then(() => this.drop())
  }

  /** From 4.3 on, a queue that is not exclusive must be durable. */
  async make(kind: string): Promise<void> {
    const flags = kind === EXCLUSIVE ? { exclusive: true, durable: false } : { autoDelete: true, durable: true }
    await this.#open.assertQueue(this.#queue, { ...flags, arguments: { 'x-queue-type': 'classic' } })
    // Without acknowledgements, the messages stay in the queue, and a later life of it must not have them.
    const { consumerTag } = await this.#open.consume(this.#queue, (message) => {
      if (message === null) this.#consumerTag = undefined
      else if (Number(message.content) === TRIAL_CONTENT) this.#onTrial?.()
      else this.#contents.push(Number(message.content))
    })
    this.#consumerTag = consumerTag
  }

  use(content: number): Promise<void> {
    return deliver(this.#open, '', this.#queue, content)
  }

  async remove(): Promise<void> {
    await this.#open.deleteQueue(this.#queue)
    await this.release()
  }

  async release(): Promise<void> {
    this.#consumerTag = undefined
    await this.#connection.close()
  }

  async read(): Promise<ObjectState> {
    const delivered = Promise.withResolvers<void>()
    this.#onTrial = delivered.resolve
    const exists = await isRouted(this.#open, '', this.#queue, TRIAL_CONTENT)
    if (exists) await delivered.promise
    return { exists, contents: [...this.#contents], ...(this.isAlive && { isOfOwner: true }) }
  }

  drop(): void {
    this.#consumerTag = undefined
    this.#connection.drop()
  }

  get #open(): ConfirmChannel {
    return this.#channel as ConfirmChannel
  }
}

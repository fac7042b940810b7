/** An exclusive or auto-delete queue, with the connection and the consumer that keep it alive. */
import type { ConfirmChannel } from 'amqplib'
import type { LiveCluster } from '../../../harness/contracts/container-system.ts'
import type { ObjectState } from '../../../harness/core/topology.ts'
import { writtenNumber } from '../../../harness/core/unreadable.ts'
import { TRIAL_CONTENT } from '../../topology.ts'
import { AmqpConnection, type Opened } from '../connection.ts'
import { deliver, isRouted } from './durable-objects.ts'
import { EXCLUSIVE } from './kinds.ts'

const OF_CLUSTERS = new WeakMap<object, Owners>()

/** A client is replaced after each unknown outcome, whereas an owner must outlive a partition. So the owners belong to the cluster. */
export class Owners {
  readonly #byQueue = new Map<string, QueueOwner>()
  readonly #witnesses = new Map<string, Witness>()

  static of(cluster: Pick<LiveCluster, 'stopped'>): Owners {
    const known = OF_CLUSTERS.get(cluster)
    if (known !== undefined) return known
    const owners = new Owners()
    cluster.stopped.addEventListener('abort', () => {
      for (const each of [...owners.#byQueue.values(), ...owners.#witnesses.values()]) each.drop()
    })
    OF_CLUSTERS.set(cluster, owners)
    return owners
  }

  get(queue: string): QueueOwner | undefined {
    return this.#byQueue.get(queue)
  }

  add(target: string, queue: string, kind: string): QueueOwner {
    const witness = this.#witnesses.get(target) ?? new Witness(target)
    const owner = new QueueOwner(target, queue, kind === EXCLUSIVE ? undefined : witness)
    this.#witnesses.set(target, witness)
    this.#byQueue.set(queue, owner)
    return owner
  }
}

/** An idle connection to one node. While it stays open, the node has not restarted. */
class Witness {
  readonly #connection: AmqpConnection
  #opening: Promise<Opened<unknown>> | undefined

  constructor(target: string) {
    this.#connection = new AmqpConnection(target)
  }

  /** Owners that ask at the same time share one attempt, since a second connection would never be closed. */
  open(deadlineMs: number): Promise<Opened<unknown>> {
    this.#opening ??= this.#connection.publishing(deadlineMs, false).finally(() => {
      this.#opening = undefined
    })
    return this.#opening
  }

  drop(): void {
    this.#connection.drop()
  }
}

class QueueOwner {
  readonly #target: string
  readonly #connection: AmqpConnection
  readonly #queue: string
  /** It shows whether the node has restarted. An exclusive queue has no witness, because a restart never restores such a queue. */
  readonly #witness: Witness | undefined
  readonly #contents: number[] = []
  #channel: ConfirmChannel | undefined
  #consumerTag: string | undefined
  #onTrial: (() => void) | undefined
  #hasConsumed = false
  #isClosed = false
  #mayHaveRestarted = false

  constructor(target: string, queue: string, witness: Witness | undefined) {
    this.#target = target
    this.#connection = new AmqpConnection(target)
    this.#queue = queue
    this.#witness = witness
  }

  /** False once the broker has closed the channel or canceled the consumer, by which it tells the owner that the queue may be gone. */
  isAliveAt(target: string): boolean {
    return target === this.#target && this.#consumerTag !== undefined
  }

  /** True if the broker must remove the queue. A restart rightly restores a durable auto-delete queue, which then waits for a new consumer. */
  get hasAbandoned(): boolean {
    return this.#hasConsumed && this.#isClosed && !this.#mayHaveRestarted
  }

  /** Throws NotConnected. */
  async connect(deadlineMs: number): Promise<void> {
    const witnessed = await this.#witness?.open(deadlineMs)
    const { channel, lost } = await this.#connection.publishing(deadlineMs, true)
    this.#channel = channel
    void lost.then(() => this.drop())
    void witnessed?.lost.then(() => {
      this.#mayHaveRestarted = true
    })
  }

  /** From 4.3 on, a queue that is not exclusive must be durable. */
  async make(): Promise<void> {
    const flags =
      this.#witness === undefined ? { exclusive: true, durable: false } : { autoDelete: true, durable: true }
    await this.#open.assertQueue(this.#queue, { ...flags, arguments: { 'x-queue-type': 'classic' } })
    // Without acknowledgements, the messages stay in the queue, and a later life of it must not have them.
    const { consumerTag } = await this.#open.consume(this.#queue, (message) => {
      if (message === null) this.#noteCancel()
      else if (writtenNumber(message.content, 0) === TRIAL_CONTENT) this.#onTrial?.()
      else this.#contents.push(writtenNumber(message.content))
    })
    this.#consumerTag = consumerTag
    this.#hasConsumed = true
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
    this.#isClosed = true
  }

  async read(): Promise<ObjectState> {
    const delivered = Promise.withResolvers<void>()
    this.#onTrial = delivered.resolve
    const exists = await isRouted(this.#open, '', this.#queue, TRIAL_CONTENT)
    if (exists) await delivered.promise
    return { exists, contents: [...this.#contents], ...(this.isAliveAt(this.#target) && { isOfOwner: true }) }
  }

  drop(): void {
    this.#consumerTag = undefined
    this.#isClosed = true
    this.#connection.drop()
  }

  /** The broker may cancel a consumer because the queue's process crashed. The restarted queue has never had a consumer, so it may rightly stay. */
  #noteCancel(): void {
    this.#consumerTag = undefined
    this.#mayHaveRestarted ||= this.#witness !== undefined
  }

  get #open(): ConfirmChannel {
    return this.#channel as ConfirmChannel
  }
}

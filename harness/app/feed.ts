/** Prepares the service's inputs at a pace that it can keep up with, and sends each of them once. */
import { randomInt } from 'node:crypto'
import type { Completion } from '../contracts/client.ts'
import type { Message, ServiceBroker } from '../contracts/service-support.ts'
import { messageOf } from '../core/errors.ts'
import { outputOf } from './commands.ts'
import type { Ledger } from './ledger.ts'
import { hasOneKey, IDS, messageFor, type Template } from './template.ts'
import { until } from './until.ts'

/** The service is behind if more inputs wait than this number plus those that it has recently handled. */
const WAITING_MIN = 20
/** The feed then slows down, but never stops, because only a later result can show that the service has passed an input. */
const TRICKLE = { leastMs: 500, mostMs: 10_000, shareOfWait: 0.2 }
const BACKLOG_MAX = 100
const ACCEPT_MS = 30_000

export type FeedParts = {
  readonly broker: ServiceBroker
  readonly ledger: Ledger
  readonly template: Template
  readonly encode: string | undefined
  readonly signal: AbortSignal
}

export class Feed {
  /** The inputs per second. At 0, the feed rests. */
  rate = 0
  /** Why the last send failed, if it did. */
  problem: string | undefined
  /** The first input of the partition that was kept empty. */
  firstOfSpare: number | undefined
  /** The ids of the encoded inputs by their bodies, since no search can find an id in those. A body that several inputs share has none. */
  readonly encoded: Map<string, number | undefined> = new Map()
  /** The partitions that get inputs, by turns. */
  partitions: number[] = []
  readonly #parts: FeedParts
  readonly #prepared = new Map<number, { readonly message: Message; readonly partition: number }>()
  readonly #due: number[] = []
  #spare: number | undefined
  /** Ids do not come from the seed, because the rows of an earlier run would hide a loss. */
  #id = randomInt(IDS.min, IDS.max)
  #turn = 0

  constructor(parts: FeedParts) {
    this.#parts = parts
  }

  /** Call this once the service has started, because it may add partitions to its input. */
  choosePartitions(): void {
    const { broker, template } = this.#parts
    this.partitions = hasOneKey(template)
      ? [broker.partitionOf(Buffer.from(template.key))]
      : [...Array(broker.partitions).keys()]
    this.#spare = this.partitions.length > 1 ? this.partitions.shift() : undefined
  }

  /** Prepares inputs until the test ends, or until `--encode` fails. */
  async run(): Promise<never> {
    const { ledger, signal } = this.#parts
    let [preparedMs, keptUpMs] = [-Infinity, performance.now()]
    const isDue = (): boolean => {
      const nowMs = performance.now()
      const keepsUp = ledger.ahead <= WAITING_MIN + ledger.recentlyHandled
      if (keepsUp) keptUpMs = nowMs
      const trickleMs = Math.min(TRICKLE.mostMs, Math.max(TRICKLE.leastMs, (nowMs - keptUpMs) * TRICKLE.shareOfWait))
      return (
        this.rate > 0 &&
        this.#due.length === 0 &&
        nowMs - preparedMs >= Math.max(1000 / this.rate, keepsUp ? 0 : trickleMs)
      )
    }
    for (;;) {
      await until(signal, Infinity, isDue)
      preparedMs = performance.now()
      const id = await this.#prepare()
      if (this.rate > 0) this.#due.push(id)
    }
  }

  /** Returns the id of an input that is due, which the caller must then send. */
  take(): number | undefined {
    return this.#due.shift()
  }

  async send(id: number): Promise<Completion> {
    const { broker, ledger } = this.#parts
    const { message, partition } = this.#prepared.get(id) as { message: Message; partition: number }
    this.#prepared.delete(id)
    const input = ledger.noteSent(id, partition)
    const failed = (type: 'fail' | 'info', code: string, why: string): Completion => {
      this.problem = why
      return { type, value: id, error: { code, message: why } }
    }
    try {
      if (!(await broker.send(message, partition)))
        return failed('fail', 'NOT_STORED', 'the broker did not take the input')
    } catch (error) {
      return failed('info', 'NO_ANSWER', messageOf(error))
    }
    this.problem = undefined
    ledger.noteAccepted(input)
    return { type: 'ok', value: id }
  }

  /** Lets many inputs be sent at once, and returns whether the broker took them. A slow service gets fewer. */
  async sendBacklog(): Promise<boolean> {
    const count = Math.min(BACKLOG_MAX, WAITING_MIN + this.#parts.ledger.recentlyHandled)
    const ids: number[] = []
    while (ids.length < count) ids.push(await this.#prepare())
    return this.#deliver(ids)
  }

  /** One partition gets its first input while no instance runs. A consumer that begins at a partition's end skips that input. */
  async openSpare(): Promise<void> {
    const spare = this.#spare
    if (spare === undefined) return
    this.#spare = undefined
    this.firstOfSpare = await this.#prepare(spare)
    await this.#deliver([this.firstOfSpare])
    this.partitions.push(spare)
  }

  #deliver(ids: readonly number[]): Promise<boolean> {
    const { ledger, signal } = this.#parts
    this.#due.push(...ids)
    return until(signal, ACCEPT_MS, () => ledger.inputs.get(ids.at(-1) as number)?.isAccepted === true)
  }

  /** Skips ids until the key belongs to the partition, since a service may rely on that. */
  async #prepare(partition = this.partitions[this.#turn++ % this.partitions.length] as number): Promise<number> {
    const { broker, template, encode, signal } = this.#parts
    let message = messageFor(template, ++this.#id)
    while (!hasOneKey(template) && broker.partitionOf(message.key) !== partition)
      message = messageFor(template, ++this.#id)
    const id = this.#id
    if (encode !== undefined) {
      message = { ...message, body: await outputOf('--encode', encode, signal, message.body) }
      const body = message.body.toString('latin1')
      this.encoded.set(body, this.encoded.has(body) ? undefined : id)
    }
    this.#prepared.set(id, { message, partition })
    return id
  }
}

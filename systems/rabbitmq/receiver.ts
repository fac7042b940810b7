/**
 * Records each delivery to one consumer with its time of receipt, and acknowledges it at once. A consumer that
 * simulates a crash does not acknowledge its last delivery.
 */
import type { Channel, ConsumeMessage } from 'amqplib'
import type { Json } from '../../harness/core/json.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'

export type Consumption = {
  /** The maximum number of unacknowledged deliveries (basic.qos). */
  readonly credit: number
  /** The consumer stops after this many deliveries. */
  readonly take: number
  /** The consumer stops after this long without a delivery. */
  readonly idleMs: number
  /**
   * If this is true, the client simulates a crash at its last delivery: it neither acknowledges that delivery nor
   * notifies the server.
   */
  readonly crash: boolean
}

export type DeliveryRow = readonly [message: Json, redelivered: 0 | 1, timeMs: number, acknowledged: 0 | 1]

export type End = 'taken' | 'idle' | 'deadline' | 'cancelled' | 'crashed' | 'lost'

/**
 * Collects the deliveries to one consumer. `end` resolves with the reason when consuming should stop. Once the receiver
 * is closed, it records and acknowledges nothing.
 */
export class Receiver {
  readonly deliveries: DeliveryRow[] = []
  readonly auto: boolean
  readonly end: Promise<End>
  readonly #channel: Channel
  readonly #consumption: Consumption
  readonly #settle: (end: End) => void
  readonly #beganMs = performance.now()
  readonly #idle: NodeJS.Timeout
  #state: 'taking' | 'ending' | 'closed' = 'taking'

  constructor(channel: Channel, consumption: Consumption, auto: boolean) {
    const { promise, resolve } = Promise.withResolvers<End>()
    this.#channel = channel
    this.#consumption = consumption
    this.auto = auto
    this.end = promise
    this.#settle = resolve
    this.#idle = setTimeout(() => resolve('idle'), consumption.idleMs)
  }

  take(message: ConsumeMessage | null): void {
    if (message === null) this.#settle('cancelled')
    // A closed receiver, such as that of a crashed client, neither records nor acknowledges deliveries.
    if (message === null || this.#state === 'closed') return
    const { take, crash } = this.#consumption
    const isLast = this.#state === 'taking' && this.deliveries.length + 1 >= take
    const isAcknowledged = !this.auto && !(isLast && crash) && this.#acknowledge(message)
    const timeMs = Math.round(performance.now() - this.#beganMs)
    const { redelivered } = message.fields
    this.deliveries.push([writtenNumber(message.content), redelivered ? 1 : 0, timeMs, isAcknowledged ? 1 : 0])
    if (this.#state !== 'taking') return
    this.#idle.refresh()
    if (!isLast) return
    if (crash) this.close()
    this.#settle(crash ? 'crashed' : 'taken')
  }

  stop(): void {
    clearTimeout(this.#idle)
    if (this.#state === 'taking') this.#state = 'ending'
  }

  close(): void {
    this.#state = 'closed'
  }

  #acknowledge(message: ConsumeMessage): boolean {
    try {
      this.#channel.ack(message)
      return true
    } catch {
      return false // The channel has closed, so the broker will redeliver the message.
    }
  }
}

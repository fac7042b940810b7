/** Sends ordeal's own requests to whichever node answers. */
import type { ConfirmChannel } from 'amqplib'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'
import { within } from '../../../harness/contracts/within.ts'
import { AmqpConnection, NotConnected, type Opened } from '../connection.ts'
import { CLIENT_PORT, erlangName } from '../container.ts'
import type { QueueReport } from '../management.ts'

export const CONNECT_MS = 2_000
const REQUEST_MS = 5_000
const TIMED_OUT = Symbol('timed out')

export class Brokers {
  readonly #all: () => readonly NodeAddress[]
  readonly #vhost: string | undefined
  readonly #idle: AmqpConnection[] = []
  #preferred = 0
  isClosed = false

  constructor(all: () => readonly NodeAddress[], vhost?: string) {
    this.#all = all
    this.#vhost = vhost
  }

  get host(): string {
    return this.#all()[this.#preferred]?.address as string
  }

  leaderPosition(queue: QueueReport | undefined): number | undefined {
    const position = this.#all().findIndex(({ name }) => erlangName(name) === queue?.node)
    return position < 0 ? undefined : position
  }

  /** Returns a connection to the queue's leader. */
  connection(queue: QueueReport): AmqpConnection {
    const node = this.#all()[this.leaderPosition(queue) ?? this.#preferred]
    return new AmqpConnection(`${node?.address}:${CLIENT_PORT}`, this.#vhost)
  }

  /** Tries each node once, beginning with the one that answered last. */
  async ask<Answer>(query: (host: string, deadlineMs: number, vhost?: string) => Promise<Answer>): Promise<Answer> {
    for (let tries = 1, position = this.#preferred; ; tries++) {
      try {
        return await query(this.#all()[position]?.address as string, CONNECT_MS, this.#vhost)
      } catch (error) {
        position = (position + 1) % this.#all().length
        this.#preferred = position
        if (tries === this.#all().length) throw error
      }
    }
  }

  /** Each caller has a connection to itself, so a return or an error is its own. NotConnected means that `work` did not run. */
  async use<Answer>(work: (opened: Opened<ConfirmChannel>) => Promise<Answer>, limitMs?: number): Promise<Answer> {
    const { connection, opened } = await this.ask(async (host, deadlineMs) => {
      if (this.isClosed) throw new NotConnected('the test has ended')
      const connection = this.#idle.pop() ?? new AmqpConnection(`${host}:${CLIENT_PORT}`, this.#vhost)
      return { connection, opened: await connection.publishing(deadlineMs, true) }
    })
    try {
      const answer = await inTime(work(opened), limitMs)
      this.#idle.push(connection)
      if (this.isClosed) await this.close()
      return answer
    } catch (error) {
      void connection.close()
      throw error
    }
  }

  async close(): Promise<void> {
    this.isClosed = true
    await Promise.all(this.#idle.splice(0).map((connection) => connection.close()))
  }
}

export async function inTime<Answer>(request: Promise<Answer>, limitMs: number = REQUEST_MS): Promise<Answer> {
  const answer = await within(limitMs, request, TIMED_OUT)
  if (answer === TIMED_OUT) throw new Error(`RabbitMQ did not answer within ${limitMs} ms`)
  return answer as Answer
}

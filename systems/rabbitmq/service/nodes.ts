/** Sends ordeal's own requests to whichever node answers. */
import type { ConfirmChannel } from 'amqplib'
import { within } from '../../../harness/contracts/within.ts'
import { Connection, NotConnected, type Opened } from '../connection.ts'
import { CLIENT_PORT } from '../container.ts'
import type { QueueReport } from '../management.ts'

export const CONNECT_MS = 2_000
const REQUEST_MS = 5_000
const TIMED_OUT = Symbol('timed out')

export class Nodes {
  readonly #hosts: readonly string[]
  readonly #idle: Connection[] = []
  #preferred = 0
  isClosed = false

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts
  }

  connection(position = this.#preferred): Connection {
    return new Connection(`${this.#hosts[position]}:${CLIENT_PORT}`)
  }

  /** Tries each node once, beginning with the one that answered last. */
  async ask<Answer>(query: (host: string, deadlineMs: number) => Promise<Answer>): Promise<Answer> {
    for (let tries = 1, position = this.#preferred; ; tries++) {
      try {
        return await query(this.#hosts[position] as string, CONNECT_MS)
      } catch (error) {
        position = (position + 1) % this.#hosts.length
        this.#preferred = position
        if (tries === this.#hosts.length) throw error
      }
    }
  }

  /** Each caller has a connection to itself, so a return or an error is its own. NotConnected means that `work` did not run. */
  async use<Answer>(work: (opened: Opened<ConfirmChannel>) => Promise<Answer>, limitMs?: number): Promise<Answer> {
    const { connection, opened } = await this.ask(async (host, deadlineMs) => {
      if (this.isClosed) throw new NotConnected('the test has ended')
      const connection = this.#idle.pop() ?? new Connection(`${host}:${CLIENT_PORT}`)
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

/** The hosts are those of rabbit@n1, rabbit@n2 and so on. */
export function leaderPosition(queue: QueueReport | undefined): number | undefined {
  const [, number] = /@n(\d+)$/.exec(queue?.node ?? '') ?? []
  return number === undefined ? undefined : Number(number) - 1
}

export async function inTime<Answer>(request: Promise<Answer>, limitMs: number = REQUEST_MS): Promise<Answer> {
  const answer = await within(limitMs, request, TIMED_OUT)
  if (answer === TIMED_OUT) throw new Error(`RabbitMQ did not answer within ${limitMs} ms`)
  return answer as Answer
}

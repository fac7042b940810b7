/** The two consumers used with the JavaScript client libraries. Neither joins a shared group, so topics must be assigned to them. */
import { setTimeout as later } from 'node:timers/promises'
import type { Json } from '../../harness/core/json.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'
import { type Consumer, type LibraryOptions, type Offsets, POLL_MS, type PollAnswer, REQUEST_MS } from './library.ts'
import { polled } from './records.ts'
import { ProducerSession } from './session.ts'

type Records = readonly (readonly [number, Json])[]

/** Keeps a position in each assigned log. Like Kafka's own consumer, it returns nothing for a log that it cannot read now. */
abstract class PositionedConsumer implements Consumer {
  #positions = new Map<string, number>()

  protected abstract read(log: string, from: number): Promise<{ readonly records: Records; readonly next: number }>
  abstract close(): Promise<void>

  async assign(logs: readonly string[]): Promise<void> {
    this.#positions = new Map(logs.map((log) => [log, this.#positions.get(log) ?? 0]))
  }

  async seek(offsets: Offsets): Promise<void> {
    for (const [log, offset] of Object.entries(offsets)) if (this.#positions.has(log)) this.#positions.set(log, offset)
  }

  async poll(): Promise<PollAnswer> {
    const found = [...this.#positions].map(async ([log, from]) => {
      const { records, next } = await this.read(log, from)
      this.#positions.set(log, next)
      return records.length === 0 ? [] : [[log, records] as const]
    })
    return { records: Object.fromEntries((await Promise.all(found)).flat()), rebalances: [] }
  }
}

/** Sends single Fetch requests, and leaves out aborted records by ordeal's own code (records.ts). */
export class FetchingConsumer extends PositionedConsumer {
  readonly #options: LibraryOptions
  /** Each topic has its own connections, so that an error on one topic does not disturb the others. */
  readonly #sessions = new Map<string, ProducerSession>()

  constructor(options: LibraryOptions) {
    super()
    this.#options = options
  }

  protected async read(log: string, from: number): Promise<{ readonly records: Records; readonly next: number }> {
    const { target, readCommitted } = this.#options
    const session =
      this.#sessions.get(log) ??
      new ProducerSession(target, { acks: -1, idempotent: false, retries: false, readCommitted })
    this.#sessions.set(log, session)
    const silence = later(REQUEST_MS / 2, undefined, { ref: false })
    const answer = await Promise.race([session.fetch(log, from).catch(() => undefined), silence])
    if (answer !== undefined) return polled(from, answer)
    this.#sessions.delete(log)
    void session.close()
    return { records: [], next: from }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#sessions.values()].map((session) => session.close()))
  }
}

/** A library's own consumer, which reads one log from its beginning in a group of its own. `ended` settles if it gives up. */
export type Follower = { readonly ended: Promise<unknown>; close(): Promise<void> }
export type Follow = (log: string, deliver: (offset: number, value: Buffer | null) => void) => Follower

/** Returns what a library's own consumers deliver, so that the library decides which records are aborted. */
export class FollowingConsumer extends PositionedConsumer {
  readonly #follow: Follow
  readonly #followers = new Map<string, Follower>()
  readonly #delivered = new Map<string, (readonly [number, Json])[]>()

  constructor(follow: Follow) {
    super()
    this.#follow = follow
  }

  protected async read(log: string, from: number): Promise<{ readonly records: Records; readonly next: number }> {
    const delivered = this.#delivered.get(log) ?? []
    this.#delivered.set(log, delivered)
    if (!this.#followers.has(log)) {
      const follower = this.#follow(log, (offset, value) => {
        // This consumer commits no offsets, so it restarts at the first record whenever it rejoins its group. Skip the repeated records.
        if (offset > (delivered.at(-1)?.[0] ?? -1)) delivered.push([offset, writtenNumber(value)])
      })
      this.#followers.set(log, follower)
      const replace = () => {
        this.#followers.delete(log)
        return follower.close()
      }
      void follower.ended.then(replace, replace)
    }
    await later(POLL_MS)
    const records = delivered.slice(delivered.findLastIndex(([offset]) => offset < from) + 1)
    return { records, next: (records.at(-1)?.[0] ?? from - 1) + 1 }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#followers.values()].map((follower) => follower.close()))
  }
}

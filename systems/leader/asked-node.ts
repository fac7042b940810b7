/** Asks one node the same question again and again, over one connection and with at most one request under way. */
import type { NodeAddress } from '../../harness/contracts/container-system.ts'

/** A connection to one node. `ask` rejects if the connection may be broken, and it is then closed and replaced. */
export type LeaderConnection<Answer> = {
  ask(deadlineMs: number): Promise<Answer | undefined>
  close(): unknown
}

export type ConnectNode<Answer> = (node: NodeAddress) => LeaderConnection<Answer>

/** A node that has just failed is left alone for this long, so that a dead one does not cost a connection for each call. */
const REST_MS = 100
/** A failure that is older than this says nothing about the node now. */
const FORGET_MS = 3 * REST_MS

export class AskedNode<Answer> {
  readonly #open: () => LeaderConnection<Answer>
  #connection: LeaderConnection<Answer> | undefined
  #request: Promise<Answer | undefined> | undefined
  #abandon: (() => void) | undefined
  #failedAtMs = Number.NEGATIVE_INFINITY
  #waitingSinceMs = 0
  #isClosed = false

  constructor(node: NodeAddress, connect: ConnectNode<Answer>) {
    this.#open = () => connect(node)
  }

  /** The time for which the node has left all requests unanswered. */
  get silentMs(): number {
    return performance.now() - this.#waitingSinceMs
  }

  /** Resolves with undefined if the node does not answer. A caller shares the request that is already under way. */
  ask(deadlineMs: number): Promise<Answer | undefined> {
    if (this.#request !== undefined) return this.#request
    const nowMs = performance.now()
    if (nowMs - this.#failedAtMs < REST_MS) return Promise.resolve(undefined)
    if (nowMs - this.#failedAtMs > FORGET_MS) this.#waitingSinceMs = nowMs
    this.#request = this.#askUntil(nowMs + deadlineMs).finally(() => {
      this.#request = undefined
    })
    return this.#request
  }

  close(): void {
    this.#isClosed = true
    this.#abandon?.()
    this.#disconnect()
  }

  async #askUntil(endMs: number): Promise<Answer | undefined> {
    // A kept connection may have broken since its last use, for example in a restart, so a new one gets a try as well.
    for (let tries = this.#connection === undefined ? 1 : 2; tries > 0 && !this.#isClosed; tries--) {
      const leftMs = Math.ceil(endMs - performance.now())
      if (leftMs <= 0) break
      try {
        const answer = await this.#askWithin(leftMs)
        this.#failedAtMs = Number.NEGATIVE_INFINITY
        return answer
      } catch {
        this.#disconnect()
      }
    }
    this.#failedAtMs = performance.now()
    return undefined
  }

  /** Asks the node once, and gives up at the deadline or on `close`, even if the connection hangs. */
  async #askWithin(deadlineMs: number): Promise<Answer | undefined> {
    this.#connection ??= this.#open()
    const asking = this.#connection.ask(deadlineMs)
    const { promise: abandoned, reject } = Promise.withResolvers<never>()
    const timer = setTimeout(reject, deadlineMs)
    this.#abandon = reject
    return Promise.race([asking, abandoned]).finally(() => clearTimeout(timer))
  }

  #disconnect(): void {
    Promise.resolve(this.#connection?.close()).catch(() => {}) // Nothing more can be done with a broken connection.
    this.#connection = undefined
  }
}

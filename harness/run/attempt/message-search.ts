/**
 * Searches the trace of a simulated cluster for messages. Each record is examined only once, however often the search
 * is polled.
 */

import type { SimMessages } from '../../contracts/cluster.ts'
import type { MessagePattern, TraceRecord } from '../../core/raft/message.ts'

export class MessageSearch {
  readonly #messages: SimMessages
  readonly #patterns: readonly MessagePattern[]
  readonly #found = new Map<MessagePattern, TraceRecord>()
  #seen = 0

  constructor(messages: SimMessages, patterns: readonly MessagePattern[]) {
    this.#messages = messages
    this.#patterns = patterns
  }

  /**
   * Returns the first traced message that matches each pattern, or undefined until every pattern has a match. It scans
   * only the messages since the last call.
   */
  look(): readonly TraceRecord[] | undefined {
    const count = this.#messages.count()
    if (count > this.#seen) {
      for (const pattern of this.#patterns) {
        if (this.#found.has(pattern)) continue
        const [record] = this.#messages.find([pattern], this.#seen) ?? []
        if (record !== undefined) this.#found.set(pattern, record)
      }
      this.#seen = count
    }
    if (this.#found.size < this.#patterns.length) return undefined
    return this.#patterns.flatMap((pattern) => this.#found.get(pattern) ?? [])
  }
}

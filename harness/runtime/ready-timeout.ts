/**
 * Decides how long to wait for nodes that start or recover. A fixed time is too short on a busy machine, and too long
 * for a cluster that is stuck. So the wait continues while the logs show progress, up to a limit.
 */

export type ReadyTimeoutOptions = {
  /** The wait ends after this time without progress. */
  readonly quietMs: number
  /** The wait ends after this time even if there is progress, and even if `quietMs` is longer. */
  readonly limitMs: number
  /** Returns the last log lines of each node. The progress of any node counts, since one often waits for another. */
  readonly logs: () => Promise<readonly (readonly string[])[]>
  readonly nowMs: () => number
}

const READ_EVERY_MS = 2_000
/** Matches a share of some work, such as "40%" or "3 of 12". It is the only kind of number that counts as progress. */
const SHARE = /\b\d+(?:\.\d+)? ?%(?!\w)|\b\d+ of \d+\b/g

export class ReadyTimeout {
  readonly #options: ReadyTimeoutOptions
  readonly #startMs: number
  readonly #seen = new Set<string>()
  #readMs: number
  #progressMs: number
  #hasRead = false

  constructor(options: ReadyTimeoutOptions) {
    this.#options = options
    this.#startMs = options.nowMs()
    this.#readMs = this.#startMs
    this.#progressMs = this.#startMs
  }

  get waitedMs(): number {
    return this.#options.nowMs() - this.#startMs
  }

  /** The time from the start to the end of the wait, unless there is further progress. */
  get allowedMs(): number {
    const { quietMs, limitMs } = this.#options
    return Math.min(limitMs, this.#progressMs - this.#startMs + quietMs)
  }

  /** Reads the logs if they are due, and returns the time that is left. A log that cannot be read shows no progress. */
  async leftMs(): Promise<number> {
    const { nowMs, logs } = this.#options
    if (nowMs() - this.#readMs >= READ_EVERY_MS) {
      this.#readMs = nowMs()
      const known = this.#seen.size
      for (const [node, lines] of (await logs().catch(() => [])).entries())
        for (const line of lines) this.#seen.add(`${node} ${kindOf(line)}`)
      // The first reading of the logs does not count as progress, since its lines may be older than the wait.
      if (this.#hasRead && this.#seen.size > known) this.#progressMs = nowMs()
      this.#hasRead = true
    }
    return this.allowedMs - this.waitedMs
  }
}

/** Drops the times, ids and counters of a line, so that a node that retries in a loop shows no progress. */
function kindOf(line: string): string {
  const words = line.split(/[^\w-]+/).filter((word) => !/\d/.test(word))
  return [...words, ...(line.match(SHARE) ?? [])].join(' ')
}

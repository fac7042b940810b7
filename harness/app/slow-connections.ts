/**
 * Makes one connection to each database slow, from the first request of a new input on. That input's transaction then commits after those
 * of later inputs, which a poller that remembers the highest number of its outbox does not expect.
 */
import { until } from '../contracts/until.ts'
import { BROKERS } from '../core/results/service.ts'
import type { App } from './app.ts'
import type { TracedRequest } from './trails.ts'

/** A poller must get its turn within one delay, but the service's own timeouts should not end the transaction. */
const DELAY_MS = { least: 1_500, most: 8_000 }
const LOOK_AGAIN_MS = 50

export function slowDelayMs({ scenario, usualDelayMs }: App): number {
  return scenario.stallMs ?? Math.min(DELAY_MS.most, Math.max(DELAY_MS.least, usualDelayMs))
}

export class SlowConnections {
  /** The databases at which a connection has been chosen. */
  readonly places: Set<string> = new Set()
  readonly #slow = new Map<string, { readonly destroyed: boolean }>()
  readonly #app: App
  readonly #isNew: (input: number) => boolean
  #hasEnded = false

  constructor(app: App, isNew: (input: number) => boolean) {
    this.#app = app
    this.#isNew = isNew
  }

  /** Resolves when this request may pass. */
  async delay(connection: { readonly destroyed: boolean }, request: TracedRequest): Promise<void> {
    const { place, positions, rank } = request
    if (place === BROKERS) return
    const slow = this.#slow.get(place)
    if (slow === connection) return this.#awaitLaterResult(request)
    const isFirst = rank?.number === 1 || positions.some(({ input, number }) => number === 1 && this.#isNew(input))
    if (!isFirst || slow?.destroyed === false) return
    this.#slow.set(place, connection)
    this.places.add(place)
  }

  end(): void {
    this.#hasEnded = true
  }

  /** The delay has done its work once a later input has its result, and a long transaction then needs the time for its other requests. */
  async #awaitLaterResult(request: TracedRequest): Promise<void> {
    const { feeds, signal } = this.#app
    const ledgers = feeds.map(({ ledger }) => ({ ledger, afterId: ledger.newestId }))
    const isOvertaken = () => ledgers.some(({ ledger, afterId }) => ledger.shown.some((id) => id > afterId))
    request.note('held')
    const wait = { withinMs: slowDelayMs(this.#app), everyMs: LOOK_AGAIN_MS, signal }
    await until(wait, () => this.#hasEnded || isOvertaken())
  }
}

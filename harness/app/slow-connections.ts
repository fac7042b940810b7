/**
 * Makes one connection to each database slow, from the first request of a new input on. That input's transaction then commits after those
 * of later inputs, which a poller that remembers the highest number of its outbox does not expect.
 */
import { until } from '../contracts/until.ts'
import { BROKERS } from '../core/results/service.ts'
import type { App } from './app.ts'
import type { TracedRequest } from './trails.ts'

/** A request is delayed long enough for the outbox to be polled once, but not so long that the service gives its transaction up. */
const DELAY_MS = { least: 1_500, most: 8_000 }
const LOOK_AGAIN_MS = 50

export function slowDelayMs({ scenario, usualDelayMs }: App): number {
  return scenario.stallMs ?? Math.min(DELAY_MS.most, Math.max(DELAY_MS.least, usualDelayMs))
}

type Connection = { readonly destroyed: boolean }
/** `input` is undefined if its requests show no id. Until `awaitedMs`, no other input takes its place, unless it has been delayed. */
type Chosen = { readonly connection: Connection; readonly input: number | undefined; awaitedMs: number }

export class SlowConnections {
  /** The databases at which a connection has been chosen. */
  readonly places: Set<string> = new Set()
  readonly #slow = new Map<string, Chosen>()
  readonly #app: App
  readonly #isNew: (input: number) => boolean
  #hasEnded = false

  constructor(app: App, isNew: (input: number) => boolean) {
    this.#app = app
    this.#isNew = isNew
  }

  /** Resolves when this request may pass. */
  async admit(connection: Connection, request: TracedRequest): Promise<void> {
    const { place, positions, rank } = request
    if (place === BROKERS) return
    const slow = this.#slow.get(place)
    if (slow?.connection === connection) {
      slow.awaitedMs = 0
      return this.#awaitLaterResult(request)
    }
    const first = positions.find(({ input, number }) => number === 1 && this.#isNew(input))
    // A handler may look something up on one connection, and then begin its transaction on another.
    const isOfChosen =
      rank?.follows === false || positions.some(({ input, follows }) => input === slow?.input && !follows)
    // If each new input replaced one that is between its two connections, a busy service would have none delayed.
    const isOver = slow === undefined || (slow.connection.destroyed && performance.now() >= slow.awaitedMs)
    const awaitedMs = performance.now() + DELAY_MS.least
    if (isOfChosen) this.#slow.set(place, { connection, input: slow?.input, awaitedMs })
    else if (first !== undefined && isOver) this.#slow.set(place, { connection, input: first.input, awaitedMs })
    if (this.#slow.has(place)) this.places.add(place)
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

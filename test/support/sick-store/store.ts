/**
 * All nodes share this store, so it is correct until its behaviour says otherwise. A behaviour begins when a node restarts, or at its
 * `fromMs`. From then on, `refuses(call)` may turn a request down, and `dataFor(call)` may let it run on other data than the store's.
 * `answer(call)` may return `{ value }` in place of the model's answer, and `delayMs(call)`, which is also asked earlier, may make it slow.
 */
import { Data, REFUSED } from './data.ts'
import { revisionOf } from './models.ts'

/** The store has its own idea of a write, so that a mistake in ordeal's cannot cancel itself out. */
const WRITES = new Set([
  ...['write', 'w', 'cas', 'add', 'inc', 'remove', 'append', 'change', 'commit'],
  ...['push', 'enqueue', 'publish', 'emit', 'send', 'acquire', 'release', 'grant', 'keep-alive'],
  ...['put', 'put-atomically', 'make-object', 'use-object', 'remove-object'],
])
const STREAM_MS_MAX = 300

export class SickStore {
  data = new Data()
  /** The number of requests that the behaviour has interfered with. */
  fired = 0
  #model
  #behaviour
  #onset
  #calls = 0
  #restarts = 0
  #clients = new Map()

  constructor(model, behaviour) {
    this.#model = model
    this.#behaviour = behaviour
  }

  noteRestart(nowMs) {
    this.#restarts += 1
    if (this.#behaviour.fromMs === undefined) this.#begin(nowMs)
  }

  /** Returns how long a request takes, and the function that then completes it. */
  accept(node, clientId, { f, key, value }) {
    const client = this.#clients.get(clientId) ?? { positions: {} }
    this.#clients.set(clientId, client)
    // A consumer seeks even if its poll then fails.
    if (value === 'beginning' || value === 'after-crash') client.positions[key] = 0
    const isWrite = f === 'transaction' || f === 'txn' ? value.some(([step]) => WRITES.has(step)) : WRITES.has(f)
    const call = { f, key, value, node, client, isWrite, created: revisionOf(this.data) }
    const usualMs = f === 'watch-stream' && value.until === undefined ? Math.min(value.ms, STREAM_MS_MAX) : 1
    return {
      delayMs: this.#behaviour.delayMs?.({ ...call, onset: this.#onset }) || usualMs,
      complete: (nowMs) => this.#complete({ ...call, nowMs, number: ++this.#calls, data: this.data }),
    }
  }

  #begin(nowMs) {
    this.#onset ??= { nowMs, data: new Data(this.data) }
  }

  #complete(call) {
    if (call.nowMs >= this.#behaviour.fromMs) this.#begin(call.nowMs)
    const ask = (hook) => this.#onset && hook?.({ ...call, onset: this.#onset, restarts: this.#restarts })
    const [isRefused, otherData] = [ask(this.#behaviour.refuses), ask(this.#behaviour.dataFor)]
    const answer = ask(this.#behaviour.answer)
    if (isRefused || otherData || answer) this.fired += 1
    const run = answer ? () => answer.value : this.#model[call.f]
    const value = isRefused ? REFUSED : run({ ...call, data: otherData || this.data })
    if (value !== REFUSED) return { type: 'ok', value }
    const error = isRefused
      ? { code: 'REFUSED', message: 'the store refuses' }
      : { code: 'ABORTED', message: 'aborted' }
    return { type: 'fail', value: call.value, error }
  }
}

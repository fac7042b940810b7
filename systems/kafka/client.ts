/**
 * Implements the client of one Kafka node. It sends a record or a window of them, or polls one log from its current position (with
 * assign, never subscribe). It asks its own node for the log's leader and then talks to that leader, which directed
 * scenarios can also query. It never retries unless the settings tell the library to, and only outcomes.ts decides
 * whether an error means `fail` or `info`.
 *
 * A poll's value selects where it starts. `next` continues after the last poll, or at offset 0 the first time.
 * `beginning` starts at 0. `after-crash` also starts at 0, and first drops all connections and cluster metadata, like a
 * client that has restarted.
 */

import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { PUT, READ_TABLE, TAKE_LEAD } from '../../harness/core/tables.ts'
import { idOf } from './access.ts'
import { codesIn, errorOf } from './error-codes.ts'
import { classify, UNACKNOWLEDGED } from './outcomes.ts'
import { type Payload, polled } from './records.ts'
import { type Library, senderOf } from './sender.ts'
import { type Batch, brokerAt, ProducerSession, type Sender, type SessionOptions } from './session.ts'
import { readTable, takeLead } from './tables.ts'
import { createTopic } from './topics.ts'

const OFFSET_OUT_OF_RANGE = 1

/** The controller gives up creating a topic after this long, which is longer than any script waits. */
const CREATE_MS = 60_000

/** Tracks an operation's progress. A timeout is a definite failure as long as the record cannot have been sent. */
type Stage = { isLate: boolean; maySend: boolean }

type Open = { readonly session: ProducerSession; readonly sender: Sender; readonly target: string }

/** Opens a client for the Kafka node at `target`, which is an address with a port. */
export function openClient(target: string, options: SessionOptions, library: Library = 'platformatic'): AsyncClient {
  return new KafkaClient(() => {
    const session = new ProducerSession(target, options)
    return { session, target, sender: senderOf(library, session, target, options) }
  }, options)
}

class KafkaClient implements AsyncClient {
  readonly #connect: () => Open
  readonly #attempts: 'single' | 'several'
  /** This is false with acks=0, where brokers do not reply to a send. */
  readonly #isAnswered: boolean
  readonly #settings: Settings
  #open: Open | undefined
  /** The offset at which the next poll of each log continues. */
  readonly #positions = new Map<string, number>()

  constructor(connect: () => Open, { acks, retries, idempotent, settings = {} }: SessionOptions) {
    this.#settings = settings
    this.#connect = connect
    this.#isAnswered = acks !== 0
    this.#attempts = retries || idempotent ? 'several' : 'single'
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const { f, key, value } = request
    invariant(key !== undefined, 'an operation names its log', { f })
    const stage: Stage = { isLate: false, maySend: false }
    const { promise: timeUp, resolve } = Promise.withResolvers<Completion>()
    const timer = setTimeout(() => {
      stage.isLate = true
      const error = { code: 'NO_ANSWER', message: `no answer within ${deadlineMs} ms` }
      resolve({ type: stage.maySend ? 'info' : 'fail', value, error })
    }, deadlineMs)
    const answer = this.#carryOut(key, request, stage)
    const completion = await Promise.race([answer, timeUp])
    clearTimeout(timer)
    // The connections are dropped after an error, but not after a send with acks=0, whose record may not have left yet.
    if (completion.type !== 'ok' && completion.error?.code !== UNACKNOWLEDGED) void this.close()
    return completion
  }

  async close(): Promise<void> {
    const old = this.#open
    this.#open = undefined
    await old?.sender.close()
    await old?.session.close()
  }

  #carryOut(log: string, request: ClientRequest, stage: Stage): Promise<Completion> {
    const { f, value } = request
    if (f === 'leader') return this.#query(value, async (open) => [...(await open.session.leadership(log))])
    if (f === 'create') return this.#create(log, value, stage)
    if (f === READ_TABLE) return this.#query(value, (open) => readTable(open.session, open.target, log))
    if (f === TAKE_LEAD) return this.#query(value, (open) => takeLead(open.session, open.target, log))
    return f === 'poll' ? this.#poll(log, value, stage) : this.#send(log, request, stage)
  }

  #current(): Open {
    this.#open ??= this.#connect()
    return this.#open
  }

  async #send(log: string, { f, value, window }: ClientRequest, stage: Stage): Promise<Completion> {
    invariant(f === PUT || Number.isSafeInteger(value), 'a log holds integers')
    const { session, sender } = this.#current()
    try {
      await session.leader(log)
      await sender.prepare()
    } catch (error) {
      return { type: 'fail', value, error: errorOf(error, 'NO_LEADER') }
    }
    if (stage.isLate) return { type: 'fail', value, error: { code: 'NO_LEADER', message: 'known too late to send' } }
    stage.maySend = true
    const values = window?.values ?? [value as Payload]
    let place = 0
    const outcomes = await Promise.all(
      sender.send(log, values).map((batch) => {
        const first = place
        place += batch.values.length
        return this.#outcomeOf(batch, (results) => window?.acknowledge(first, results))
      }),
    )
    const worst = outcomes.find(({ type }) => type === 'info') ?? outcomes.find(({ type }) => type === 'fail')
    return worst ?? (outcomes[0] as Completion)
  }

  async #outcomeOf(batch: Batch, acknowledge: (results: readonly Json[]) => void): Promise<Completion> {
    const value = batch.values[0] as Payload
    try {
      const offset = await batch.offset
      if (!this.#isAnswered) return { type: 'info', value, error: { code: UNACKNOWLEDGED, message: 'sent' } }
      acknowledge(batch.values.map((each, i) => [offset === undefined ? null : offset + i, each]))
      return { type: 'ok', value: [offset ?? null, value] }
    } catch (error) {
      return { type: classify(codesIn(error), this.#attempts), value, error: errorOf(error, 'SEND') }
    }
  }

  /** Every error leaves a topic's creation unknown, because the node may still forward the request to a later controller. */
  async #create(log: string, value: Json, stage: Stage): Promise<Completion> {
    const { session, target } = this.#current()
    stage.maySend = true
    try {
      const brokerIds = (value as readonly number[]).map((number) => idOf(target, number))
      const connection = await session.connection(brokerAt(target))
      await createTopic(connection, log, this.#settings, { deadlineMs: CREATE_MS, brokerIds })
      return { type: 'ok', value }
    } catch (error) {
      return { type: 'info', value, error: errorOf(error, 'CREATE') }
    }
  }

  /** These requests change no record, so any error is a failure. */
  async #query(value: Json, ask: (open: Open) => Promise<Json>): Promise<Completion> {
    try {
      return { type: 'ok', value: await ask(this.#current()) }
    } catch (error) {
      return { type: 'fail', value, error: errorOf(error, 'NO_LEADER') }
    }
  }

  async #poll(log: string, value: Json, stage: Stage): Promise<Completion> {
    if (value === 'after-crash') await this.close()
    if (value !== 'next') this.#positions.delete(log)
    const from = this.#positions.get(log) ?? 0
    try {
      const { next, records } = polled(from, await this.#current().session.fetch(log, from))
      if (!stage.isLate) this.#positions.set(log, next)
      return { type: 'ok', value: { from, next, records: records.map(([offset, sent]) => [offset, sent]) } }
    } catch (error) {
      // The next poll starts from the beginning, as with auto.offset.reset=earliest.
      if (codesIn(error).includes(OFFSET_OUT_OF_RANGE)) this.#positions.delete(log)
      return { type: 'fail', value, error: errorOf(error, 'POLL') }
    }
  }
}

/** Drives Apache's Java client, which runs in a container beside the cluster (image/client/Clients.java). */

import type { ClientProgram } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { only, settingsOf } from '../../harness/core/configuration.ts'
import type { Json } from '../../harness/core/json.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'
import { withUsers } from '../config-rules.ts'
import {
  type ClientMaker,
  type Consumer,
  type LibraryOptions,
  type Offsets,
  POLL_MS,
  type PollAnswer,
  type Producer,
  REQUEST_MS,
  type TransactionOptions,
} from './library.ts'
import { type Payload, textsOf } from './records.ts'
import { LONG_MS, RETRIES, RETRY_AFTER_MS, type Sender, type SessionOptions } from './session.ts'

type Config = { readonly [name: string]: string | number | boolean }

/** A call, with all its retries, gives up after this long. */
const CALL_MS = 5_000

const COMMON: Config = {
  'enable.metrics.push': false,
  'request.timeout.ms': REQUEST_MS,
  'socket.connection.setup.timeout.ms': REQUEST_MS,
  'socket.connection.setup.timeout.max.ms': REQUEST_MS,
  'retry.backoff.ms': 20,
  'retry.backoff.max.ms': 250,
  'reconnect.backoff.max.ms': 250,
}

/** Gives classic consumer groups the same short session timeout that container.ts sets on the brokers for the newer protocol. */
const GROUP_PROTOCOLS: { readonly [protocol: string]: Config } = {
  classic: {
    'session.timeout.ms': 3_000,
    'heartbeat.interval.ms': 250,
    // The default assignor divides each topic separately, and so would give all single-partition topics to the same consumer.
    'partition.assignment.strategy': 'org.apache.kafka.clients.consumer.RoundRobinAssignor',
  },
  consumer: { 'group.protocol': 'consumer' },
}

/** The user's values for these Kafka properties become ordeal settings, which apply only to the clients that they are meant for. */
const MAPPED = /^(acks|enable\.idempotence|enable\.auto\.commit|isolation\.level|group\.protocol)$/
/** Kafka refuses inconsistent timeouts within each of these groups. */
const GROUPS = [/^(delivery\.timeout|request\.timeout|linger)\./, /^(session|heartbeat)\./, /backoff/, /^socket\./]

function configured(config: Config, settings: Settings): Config {
  const own = only(settingsOf('client', settings), (key) => !MAPPED.test(key))
  const session = Math.max(
    Number(config['session.timeout.ms']),
    Number(settings['server.group.min.session.timeout.ms']),
  )
  const fitting = { ...config, ...(session > 0 && { 'session.timeout.ms': session }) }
  return withUsers<Config[string]>(fitting, own, GROUPS)
}

let clients = 0

/** A handle on one producer or consumer inside the Java program. The Java object is created before the first call. */
class JavaClient {
  readonly number: number = ++clients
  readonly #program: ClientProgram
  readonly #created: Promise<unknown>
  #isClosed = false

  constructor(program: ClientProgram, kind: 'producer' | 'consumer', config: Config, settings: Settings = {}) {
    this.#program = program
    this.#created = this.#ask(kind, { config: configured({ ...COMMON, ...config }, settings) })
    this.#created.catch(() => {}) // The error is ignored here, because every later call rejects with it.
  }

  async call(call: string, more: { readonly [name: string]: Json } = {}): Promise<Json> {
    await this.#created
    if (this.#isClosed) throw new Error('the client is closed')
    return this.#ask(call, more)
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    // The answer is not awaited, because the library may go on waiting for a node that does not reply.
    this.#ask('close', {}).catch(() => {})
  }

  async #ask(call: string, more: { readonly [name: string]: Json }): Promise<Json> {
    const { value = null, error } = await this.#program.ask({ client: this.number, call, ...more })
    if (error !== undefined) throw Object.assign(new Error(), error)
    return value
  }
}

/** Sends the records of the plain log workload, with the producer's settings that the user chose. */
export function javaSender(program: ClientProgram, target: string, options: SessionOptions): Sender {
  const { acks, idempotent, retries } = options
  const client = new JavaClient(
    program,
    'producer',
    {
      'bootstrap.servers': target,
      acks,
      'linger.ms': 0,
      'enable.idempotence': idempotent,
      ...(!idempotent && { retries: retries ? RETRIES : 0 }),
      'request.timeout.ms': retries ? RETRY_AFTER_MS : LONG_MS,
      'delivery.timeout.ms': LONG_MS,
    },
    options.settings,
  )
  return {
    prepare: async () => {},
    // The library makes its own batches, so each record has its own answer.
    send: (log, values) =>
      values.map((value) => ({
        values: [value],
        offset: client
          .call('send', { log, ...textsOf(value) })
          .then((offset) => (Number(offset) < 0 ? undefined : Number(offset))),
      })),
    close: () => client.close(),
  }
}

export function javaLibrary(
  program: ClientProgram,
  options: LibraryOptions,
  protocol: string,
  settings?: Settings,
): ClientMaker {
  return {
    producer: (transactions) => new JavaProducer(program, options, transactions, settings),
    consumer: (group) =>
      new JavaConsumer(
        program,
        'consumer',
        {
          'bootstrap.servers': options.target,
          'isolation.level': options.readCommitted ? 'read_committed' : 'read_uncommitted',
          'enable.auto.commit': false,
          // With 'earliest', a deposed leader's shorter log could send the consumer back to offset 0 without an error.
          'auto.offset.reset': 'none',
          'fetch.max.wait.ms': 250,
          'metadata.max.age.ms': 2_000,
          'default.api.timeout.ms': CALL_MS,
          ...(group !== undefined && {
            'group.id': group,
            // A consumer must process all that it polls within one operation. Polling one record per transaction also
            // leaves a backlog, on which consumers can work while faults hold up the producers.
            'max.poll.records': 1,
            'max.poll.interval.ms': 6_000,
            ...GROUP_PROTOCOLS[protocol],
          }),
        },
        settings,
      ),
  }
}

class JavaProducer extends JavaClient implements Producer {
  readonly #key: string | undefined
  #isInitialized = false

  constructor(
    program: ClientProgram,
    { target, recordKey }: LibraryOptions,
    transactions?: TransactionOptions,
    settings?: Settings,
  ) {
    super(
      program,
      'producer',
      {
        'bootstrap.servers': target,
        'linger.ms': 0,
        'delivery.timeout.ms': CALL_MS,
        'max.block.ms': CALL_MS,
        ...(transactions && { 'transactional.id': transactions.id, 'transaction.timeout.ms': transactions.timeoutMs }),
      },
      settings,
    )
    this.#key = recordKey
  }

  async begin(): Promise<void> {
    if (!this.#isInitialized) await this.call('init')
    this.#isInitialized = true
    await this.call('begin')
  }

  async send(log: string, value: Payload): Promise<number> {
    return (await this.call('send', { log, ...textsOf(value, this.#key) })) as number
  }

  async sendOffsets(offsets: Offsets, consumer: Consumer): Promise<void> {
    await this.call('send-offsets', { offsets, consumer: (consumer as JavaConsumer).number })
  }

  async end(how: 'commit' | 'abort'): Promise<void> {
    await this.call(how)
  }
}

class JavaConsumer extends JavaClient implements Consumer {
  async assign(logs: readonly string[]): Promise<void> {
    await this.call('assign', { logs })
  }

  async subscribe(logs: readonly string[]): Promise<void> {
    await this.call('subscribe', { logs })
  }

  async poll(): Promise<PollAnswer> {
    const { records, rebalances } = (await this.call('poll', { ms: POLL_MS })) as PollAnswer
    const parsed = Object.entries(records).map(([log, each]) => [
      log,
      each.map(([offset, text]) => [offset, writtenNumber(String(text))]),
    ])
    return { records: Object.fromEntries(parsed), rebalances }
  }

  async seek(offsets: Offsets): Promise<void> {
    await this.call('seek', { offsets })
  }

  async commit(offsets: Offsets): Promise<void> {
    await this.call('commit-offsets', { offsets })
  }
}

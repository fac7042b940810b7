/**
 * Carries out the operations of transactions and consumer groups (harness/workloads/log-steps/schema.ts) with one producer
 * and one consumer of any library. It decides outcomes by what was called, never by the kind of an error:
 *
 * - A transaction has failed as long as its commit was not called, since nothing else can commit it.
 * - From that call on its outcome is unknown until the call returns, and no abort follows.
 * - A send or a commit of offsets outside a transaction is unknown from its call on.
 * - An unanswered poll is unknown, because the consumer may have moved or been rebalanced without the history showing it.
 *
 * After a failure the consumer goes back to the first record that it has not committed. Kafka leaves that to the
 * application (KAFKA-17582).
 */
import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { OpError } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import { CodedError } from '../coded-error.ts'
import { errorOf } from './error-codes.ts'
import { TurnGate } from './gate.ts'
import type { ClientMaker, Consumer, Offsets, Producer, TransactionOptions } from './library.ts'
import type { Payload } from './records.ts'

type Step = readonly [kind: string, ...rest: Json[]]

export type StepClientOptions = {
  readonly group: string
  /** Returns the transaction options, and is called for each new producer. */
  readonly transactions: () => TransactionOptions
  /** If set, the client pauses before each send and each commit or abort of a transaction, until it gets an `advance` operation. */
  readonly isGated?: boolean
}

/** An operation that is under way. */
class Turn {
  /** The finished sends, polls and commits of this operation with their results, and the rebalances between them. */
  readonly done: Json[] = []
  readonly steps: readonly Step[]
  /** The topics that a group rebalance has assigned or taken away during this operation. */
  readonly moved: string[] = []
  /** For each topic, the offset after the last record that this operation polled. */
  readonly polled = new Map<string, number>()
  readonly request: ClientRequest
  isLate = false
  isUncertain = false
  /** True if a log was rebalanced after this operation had polled it. Those records may now be another member's. */
  isStale = false

  constructor(request: ClientRequest) {
    this.request = request
    this.steps = STEP_FUNCTIONS.includes(request.f) ? (request.value as readonly Step[]) : []
  }

  /** Calls the library unless the operation has timed out. With `risks`, any error from here on makes the outcome unknown. */
  call<Result>(call: () => Promise<Result>, risks = false): Promise<Result> {
    if (this.isLate) throw new Stop('NO_ANSWER', 'the deadline has passed')
    this.isUncertain ||= risks
    return call()
  }

  completion(error?: OpError): Completion {
    const { f, value } = this.request
    if (error === undefined) return { type: 'ok', value: STEP_FUNCTIONS.includes(f) ? this.done : value }
    return { type: this.isUncertain ? 'info' : 'fail', value, error }
  }
}

const STEP_FUNCTIONS = ['txn', 'send', 'poll', 'commit']

/** The error with which the client itself ends an operation, for example at its deadline. */
class Stop extends CodedError {}

export class StepClient implements AsyncClient {
  readonly #library: ClientMaker
  readonly #options: StepClientOptions
  readonly #gate = new TurnGate()
  #producer: Producer | undefined
  /** The last producer that was kept after an error. */
  #recovered: Producer | undefined
  #plainProducer: Producer | undefined
  #consumer: Consumer | undefined
  #isSubscribed = false
  /** For each topic, the first polled offset that is not yet committed. The consumer seeks back to it after a failure. */
  readonly #uncommitted = new Map<string, number>()
  #mustRewind = false
  /**
   * The topics that were rebalanced during failed operations, whose results the history omits. The next successful operation
   * lists them without saying whether they were assigned or revoked, so that the late report cannot mislead the checker.
   */
  readonly #unreported = new Set<string>()
  #isClosed = false
  /** An operation that has failed by its deadline still has to abort, and the next one waits for that. */
  #queue: Promise<unknown> = Promise.resolve()

  constructor(library: ClientMaker, options: StepClientOptions) {
    this.#library = library
    this.#options = options
  }

  async invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const turn = new Turn(request)
    const { promise: timeUp, resolve } = Promise.withResolvers<Completion>()
    const timer = setTimeout(() => {
      turn.isLate = true
      resolve(turn.completion({ code: 'NO_ANSWER', message: `no answer within ${deadlineMs} ms` }))
    }, deadlineMs)
    const isAdvance = request.f === 'advance'
    const work = isAdvance ? this.#gate.advance() : this.#queue.then(() => this.#carryOut(turn))
    const answer = work.then(
      () => turn.completion(),
      (error: unknown) => turn.completion(errorOf(error, error instanceof Stop ? error.code : 'LIBRARY')),
    )
    if (!isAdvance) this.#queue = answer
    return Promise.race([answer, timeUp]).finally(() => clearTimeout(timer))
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#crash()
  }

  async #crash(): Promise<void> {
    const open = [this.#producer, this.#plainProducer, this.#consumer]
    this.#producer = this.#plainProducer = this.#consumer = undefined
    await Promise.all(open.map((each) => each?.close()))
  }

  async #carryOut(turn: Turn): Promise<void> {
    const { f, value } = turn.request
    if (this.#isClosed) throw new Stop('CLOSED', 'the client is closed')
    if (f === 'crash') return turn.call(async () => void this.#crash())
    if (!STEP_FUNCTIONS.includes(f)) return turn.call(() => this.#choose(f, value as readonly string[]), true)
    const kinds = turn.steps.map(([kind]) => kind)
    if (this.#unreported.size > 0) turn.done.push(['rebalanced', [...this.#unreported]])
    try {
      if (this.#mustRewind) await this.#rewind(turn)
      await (f === 'txn' ? this.#transact(turn) : this.#takeSteps(turn, undefined))
      if (!this.#isSubscribed || kinds.includes('commit')) this.#uncommitted.clear()
      this.#unreported.clear()
    } catch (error) {
      for (const log of turn.moved) this.#unreported.add(log)
      this.#mustRewind ||= kinds.includes('poll') || kinds.includes('commit')
      throw error
    }
  }

  async #choose(f: string, logs: readonly string[]): Promise<void> {
    const subscribes = f === 'subscribe'
    if (this.#consumer === undefined || f === 'assign-from-beginning' || subscribes !== this.#isSubscribed) {
      void this.#consumer?.close()
      this.#consumer = this.#library.consumer(subscribes ? this.#options.group : undefined)
      this.#isSubscribed = subscribes
      this.#unreported.clear()
      this.#uncommitted.clear()
    }
    if (!subscribes) return this.#consumer.assign(logs)
    invariant(this.#consumer.subscribe !== undefined, 'only a library with groups is asked to subscribe')
    return this.#consumer.subscribe(logs)
  }

  async #rewind(turn: Turn): Promise<void> {
    const offsets = Object.fromEntries(this.#uncommitted)
    if (this.#uncommitted.size > 0) await turn.call(async () => this.#consumer?.seek(offsets))
    this.#uncommitted.clear()
    this.#mustRewind = false
  }

  async #transact(turn: Turn): Promise<void> {
    const producer = await turn.call(async () => {
      this.#producer ??= this.#library.producer(this.#options.transactions())
      return this.#producer
    })
    const ending = turn.steps.at(-1)?.[0]
    let mayAbort = false
    let hasEnded = false
    try {
      await turn.call(() => producer.begin())
      mayAbort = true
      await this.#takeSteps(turn, producer)
      mayAbort = ending !== 'abandon' && ending !== 'abort'
      if (ending === 'abandon') throw new Stop('ABANDONED', 'the producer was dropped on purpose')
      if (ending === 'abort') await this.#gated(() => producer.end('abort'))
      else await this.#gated(() => turn.call(() => producer.end('commit'), true))
      hasEnded = true
      if (ending === 'abort') throw new Stop('ABORTED', 'the transaction was aborted on purpose')
    } finally {
      if (!hasEnded) await this.#recover(producer, mayAbort && !turn.isUncertain)
    }
  }

  /**
   * After an error, keeps the producer if its abort succeeds, as an application would, but only once, because a library
   * may refuse every later send. In all other cases it closes the producer, and the next one fences it.
   */
  async #recover(producer: Producer, mayAbort: boolean): Promise<void> {
    const isAborted = mayAbort && (await succeeds(this.#gated(() => producer.end('abort'))))
    if (isAborted && this.#recovered !== producer) this.#recovered = producer
    else {
      this.#producer = undefined
      void producer.close()
    }
  }

  #gated<Result>(call: () => Promise<Result>): Promise<Result> {
    return this.#options.isGated === true ? this.#gate.pass(call) : call()
  }

  /** Runs the operation's sends, polls and offset commits in order. `producer` is undefined outside a transaction. */
  async #takeSteps(turn: Turn, producer: Producer | undefined): Promise<void> {
    for (const step of turn.steps) {
      if (step[0] === 'send') turn.done.push(await this.#send(turn, step, producer))
      else if (step[0] === 'commit') turn.done.push(await this.#commit(turn, step, producer))
      else if (step[0] === 'poll') await this.#poll(turn)
      if (turn.isStale) throw new Stop('REVOKED', 'the group took away a log that the operation had polled')
    }
  }

  async #send(turn: Turn, step: Step, producer: Producer | undefined): Promise<Json> {
    const [, log, value] = step as readonly [string, string, Payload]
    const offset = await (producer === undefined
      ? turn.call(() => this.#sendPlain(log, value), true)
      : this.#gated(() => turn.call(() => producer.send(log, value))))
    // A broker may acknowledge a repeated batch without its offset.
    return step.with(2, [offset < 0 ? null : offset, value]) as Json
  }

  #sendPlain(log: string, value: Payload): Promise<number> {
    this.#plainProducer ??= this.#library.producer()
    return this.#plainProducer.send(log, value)
  }

  async #poll(turn: Turn): Promise<void> {
    const consumer = this.#consumer
    if (consumer === undefined) throw new Stop('NO_CONSUMER', 'a poll needs an assign or a subscribe before it')
    const { isUncertain } = turn
    const { records, rebalances } = await turn.call(() => consumer.poll(), true)
    turn.isUncertain = isUncertain
    for (const log of rebalances.flatMap(([, logs]) => logs)) {
      turn.moved.push(log)
      this.#uncommitted.delete(log)
      turn.isStale ||= turn.polled.has(log)
    }
    for (const [log, each] of Object.entries(records)) {
      if (!this.#uncommitted.has(log)) this.#uncommitted.set(log, each[0]?.[0] ?? 0)
      turn.polled.set(log, (each.at(-1)?.[0] ?? 0) + 1)
    }
    turn.done.push(...rebalances, ['poll', records])
  }

  async #commit(turn: Turn, [, given]: Step, producer: Producer | undefined): Promise<Json> {
    const offsets = (given ?? Object.fromEntries(turn.polled)) as Offsets
    const consumer = this.#consumer
    if (consumer === undefined) throw new Stop('NO_CONSUMER', 'a commit needs a subscribe before it')
    if (Object.keys(offsets).length === 0) return ['commit', offsets]
    await turn.call(async () => {
      const call = producer === undefined ? consumer.commit?.(offsets) : producer.sendOffsets?.(offsets, consumer)
      invariant(call !== undefined, 'only a library with groups is asked to commit offsets')
      await call
    }, producer === undefined)
    return ['commit', offsets]
  }
}

function succeeds(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    () => false,
  )
}

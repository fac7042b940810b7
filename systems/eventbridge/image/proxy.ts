/**
 * The HTTP server that applications take for EventBridge and SQS. It passes their calls on to moto, except that entries
 * of PutEvents may fail, its answer may be lost, and bus.ts makes the deliveries.
 */
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { text } from 'node:stream/consumers'
import type { StandInReport } from '../../../harness/core/eventbridge.ts'
import { Bus, isQueue } from './bus.ts'
import type { Dice } from './dice.ts'
import { type EventEntry, sizeOf } from './event.ts'
import type { Headers, HttpAnswer, RuleTarget, Upstream } from './upstream.ts'

/** A long poll asks moto at least this often, because nothing announces that a message has become visible again. */
const POLL_MS = 500
const ENTRIES_MAX = 10
const ENTRIES_BYTES_MAX = 2 ** 20
const WAIT_SECONDS_MAX = 20

/** The two errors of an entry after which AWS says to send it again. */
const ENTRY_ERRORS = [
  { ErrorCode: 'InternalFailure', ErrorMessage: 'The entry failed because of an internal error.' },
  { ErrorCode: 'ThrottlingException', ErrorMessage: 'Rate exceeded.' },
]

/** The parameters that the proxy reads, of whichever operation. */
type Parameters = {
  readonly Entries?: readonly EventEntry[]
  readonly Targets?: readonly RuleTarget[]
  readonly QueueUrl?: string
  readonly WaitTimeSeconds?: number
  readonly ReplayName?: string
  readonly EventSourceArn?: string
  readonly EventStartTime?: number
  readonly EventEndTime?: number
  readonly Destination?: { readonly FilterArns?: readonly string[] }
}
type Call = { readonly headers: Headers; readonly parameters: Parameters; readonly isGone: () => boolean }
type EntryResult = { readonly EventId?: string; readonly ErrorCode?: string }

export function proxyServer(upstream: Upstream, dice: Dice): Server {
  const proxy = new StandIn(upstream, dice)
  // An application would see a reset now and then if the server closed idle connections.
  return createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const body = await text(request).catch(() => undefined)
    const answer = body === undefined ? undefined : await proxy.answer(request, body)
    if (answer === undefined) return void response.destroy()
    const { connection: _, 'content-length': __, 'x-amz-crc32': ___, ...headers } = answer.headers
    response.writeHead(answer.status, { ...headers, 'content-length': Buffer.byteLength(answer.body) }).end(answer.body)
  })
}

class StandIn {
  readonly #upstream: Upstream
  readonly #dice: Dice
  readonly #bus: Bus
  /** The names of the queues that a service has read. */
  readonly #read = new Set<string>()
  #deletedAtMs: number | undefined
  #published = 0

  constructor(upstream: Upstream, dice: Dice) {
    this.#upstream = upstream
    this.#dice = dice
    this.#bus = new Bus(upstream, dice)
  }

  /** Resolves with undefined if the answer is lost. */
  async answer({ url, headers, socket }: IncomingMessage, body: string): Promise<HttpAnswer | undefined> {
    if (url === '/ordeal/report') return json(200, await this.#report())
    if (url === '/ordeal/begin' || url === '/ordeal/calm') {
      this.#dice.isOn = url === '/ordeal/begin'
      this.#bus.pump()
      return json(200, {})
    }
    // moto chooses the service by the signature. Its other services are kept out, since some of them call other hosts.
    const [, service] = /\/(events|sqs)\/aws4_request/.exec(headers.authorization?.split(',')[0] ?? '') ?? []
    const [, operation] = /^(?:AWSEvents|AmazonSQS)\.(\w+)$/.exec(String(headers['x-amz-target'])) ?? []
    const parameters = objectIn(body)
    if (service === undefined || operation === undefined || parameters === undefined)
      return refusal('answers only signed calls of EventBridge and SQS in the JSON protocol')
    const call = { headers, parameters, isGone: () => socket.destroyed }
    if (operation === 'PutEvents') return this.#putEvents(call)
    if (operation === 'ReceiveMessage') return this.#receive(call)
    const other = operation === 'PutTargets' && objectsIn(parameters.Targets)?.find(({ Arn }) => !isQueue(Arn))
    if (other) return refusal(`delivers only to SQS queues, and ${other.Arn} is none`)
    const answer = await this.#upstream.call(headers, body)
    if (operation === 'StartReplay' && answer.status === 200) await this.#startReplay(parameters)
    if (operation.startsWith('DeleteMessage')) this.#deletedAtMs = performance.now()
    if (operation.startsWith('SendMessage')) this.#bus.arrivals.emit('message')
    return answer
  }

  async #putEvents({ headers, parameters }: Call): Promise<HttpAnswer | undefined> {
    const entries = objectsIn(parameters.Entries) ?? []
    if (entries.length === 0 || entries.length > ENTRIES_MAX) return refusal(`takes 1 to ${ENTRIES_MAX} entries`)
    if (entries.reduce((sum, entry) => sum + sizeOf(entry), 0) > ENTRIES_BYTES_MAX)
      return json(400, {
        __type: 'ValidationException',
        message: 'Total size of the entries in the request is over the limit.',
      })
    // moto would refuse a bus that does not exist, whereas AWS accepts the entry and drops the event.
    const withoutBuses = entries.map(({ EventBusName: _, ...entry }) => entry)
    const answer = await this.#upstream.call(headers, JSON.stringify({ ...parameters, Entries: withoutBuses }))
    if (answer.status !== 200) return answer
    const results: EntryResult[] = JSON.parse(answer.body).Entries
    const region = /\/([\w-]+)\/events\/aws4_request/.exec(String(headers['authorization']))?.[1] ?? ''
    const events = entries.flatMap((entry, i) => {
      const id = results[i]?.EventId
      if (id === undefined) return []
      if (this.#dice.isOn) this.#published += 1
      if (!this.#dice.hits('failed-entries'))
        return { id, region, entry: { ...entry, Time: Number(entry.Time) || Date.now() / 1000 } }
      const error = ENTRY_ERRORS[Math.floor(this.#dice.fraction('error') * ENTRY_ERRORS.length)] ?? {}
      results[i] = error
      this.#bus.note('failed-entry', { entry })
      return []
    })
    const isLost = events.length > 0 && this.#dice.hits('lost-answers')
    for (const event of events) {
      this.#bus.note('accepted', event)
      if (isLost) this.#bus.note('lost-answer', event)
    }
    await this.#bus.publish(events)
    const body = JSON.stringify({ FailedEntryCount: entries.length - events.length, Entries: results })
    return isLost ? undefined : { ...answer, body }
  }

  /** The proxy does the waiting of a long poll, because moto has one thread, and would not notice that the caller is gone. */
  async #receive({ headers, parameters, isGone }: Call): Promise<HttpAnswer | undefined> {
    const name = String(parameters.QueueUrl).split('/').at(-1) ?? ''
    const seconds =
      parameters.WaitTimeSeconds ??
      (await this.#upstream.queues()).find((queue) => queue.name === name)?.waitSeconds ??
      0
    if (!(seconds >= 0 && seconds <= WAIT_SECONDS_MAX)) return refusal(`waits 0 to ${WAIT_SECONDS_MAX} seconds`)
    this.#read.add(name)
    const endMs = performance.now() + seconds * 1000
    const { arrivals } = this.#bus
    while (!isGone()) {
      const { promise: woken, resolve: wake } = Promise.withResolvers<void>()
      const timer = setTimeout(wake, Math.max(0, Math.min(POLL_MS, endMs - performance.now())))
      arrivals.on('message', wake)
      try {
        const answer = await this.#upstream.call(headers, JSON.stringify({ ...parameters, WaitTimeSeconds: 0 }))
        if (answer.status !== 200 || JSON.parse(answer.body).Messages?.length > 0 || performance.now() >= endMs)
          return answer
        await woken
      } finally {
        clearTimeout(timer)
        arrivals.off('message', wake)
      }
    }
    return undefined
  }

  #startReplay(parameters: Parameters): Promise<void> {
    const { ReplayName = '', EventSourceArn = '', EventStartTime = 0, EventEndTime = 0, Destination } = parameters
    const events = this.#bus
      .archived(EventSourceArn.split('/').at(-1) ?? '')
      .filter(({ entry }) => entry.Time >= EventStartTime && entry.Time <= EventEndTime)
    return this.#bus.replay(ReplayName, events, Destination?.FilterArns?.length ? Destination.FilterArns : undefined)
  }

  async #report(): Promise<StandInReport> {
    // An event only moves from the bus to a queue, so this order of counting misses none.
    const { held } = this.#bus
    const filled = (await this.#upstream.queues()).filter(({ messages }) => messages > 0)
    const { read = [], unread = [] } = Object.groupBy(filled, ({ name }) => (this.#read.has(name) ? 'read' : 'unread'))
    return {
      journal: this.#bus.journal,
      published: this.#published,
      hits: this.#dice.hitCounts,
      held: read.reduce((sum, { messages }) => sum + messages, held),
      unread: Object.fromEntries(unread.map(({ name, messages }) => [name, messages])),
      ...(this.#deletedAtMs !== undefined && { idleMs: performance.now() - this.#deletedAtMs }),
    }
  }
}

function objectIn(body: string): Parameters | undefined {
  try {
    return objectsIn([JSON.parse(body)])?.[0]
  } catch {
    return undefined
  }
}

function objectsIn<Item>(list: readonly Item[] | undefined): readonly Item[] | undefined {
  return Array.isArray(list) && list.every((item) => typeof item === 'object' && item !== null) ? list : undefined
}

function refusal(what: string): HttpAnswer {
  return json(400, { __type: 'ValidationException', message: `Ordeal's stand-in for EventBridge ${what}.` })
}

function json(status: number, value: unknown): HttpAnswer {
  return { status, headers: { 'content-type': 'application/x-amz-json-1.1' }, body: JSON.stringify(value) }
}

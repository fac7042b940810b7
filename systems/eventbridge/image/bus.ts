/** Carries accepted events to the queues of their targets: late, twice, out of order or not at all, as the contract allows. */
import { randomUUID } from 'node:crypto'
import { EventEmitter } from 'node:events'
import type { Happening, JournalLine } from '../../../harness/core/eventbridge.ts'
import type { Dice } from './dice.ts'
import { type BusEvent, busOf, type EventEntry, inputOf, textOf } from './event.ts'
import type { RuleRoute, SqsMessage, Upstream } from './upstream.ts'

/** No delivery waits longer than this, which is a tenth of the usual `quiet`. */
const LONGEST_DELAY_MS = 1_000
/** A target without a RetryPolicy gets this many retries from AWS. */
const USUAL_RETRIES = 185
/** A FIFO queue ignores a message whose body it has taken within this time. */
const DEDUPLICATION_MS = 300_000
/** A replay that the proxy starts covers this many of the newest events of an archive. */
const REPLAYED_EVENTS = 3
const DETAIL_LENGTH = 1_000

type Delivery = {
  /** The events are numbered in the order in which they were accepted. */
  readonly number: number
  readonly event: BusEvent
  readonly route: RuleRoute
  readonly message: SqsMessage
  readonly kind: 'delivered' | 'delayed' | 'duplicated' | 'dead-lettered'
  readonly why?: string
  readonly dueMs: number
}

export class Bus {
  readonly journal: JournalLine[] = []
  /** Emits `message` when a queue may have a new one. */
  readonly arrivals = new EventEmitter().setMaxListeners(0)
  readonly #upstream: Upstream
  readonly #dice: Dice
  readonly #archives = new Map<string, BusEvent[]>()
  readonly #stalledUntilMs = new Map<string, number>()
  readonly #highestDelivered = new Map<string, number>()
  /** The time at which each FIFO queue took each body. moto forgets a body as soon as its message is deleted. */
  readonly #takenAtMs = new Map<string, number>()
  #waiting: Delivery[] = []
  #sending: readonly Delivery[] = []
  #timer: NodeJS.Timeout | undefined
  #count = 0

  constructor(upstream: Upstream, dice: Dice) {
    this.#upstream = upstream
    this.#dice = dice
  }

  get held(): number {
    return this.#waiting.length + this.#sending.length
  }

  note(what: Happening, { id, entry }: { id?: string; entry: EventEntry }, more: Partial<JournalLine> = {}): void {
    const detail = String(entry.Detail).slice(0, DETAIL_LENGTH)
    this.journal.push({ at: new Date().toISOString(), what, ...(id && { id }), detail, ...more })
  }

  /** Resolves when the deliveries are planned. With `rules`, only the rules with these ARNs get the events. */
  async publish(events: readonly BusEvent[], rules?: readonly string[]): Promise<void> {
    if (events.length === 0) return
    const asked = events.map((event) => ({ region: event.region, bus: busOf(event), text: textOf(event) }))
    const routes = await this.#upstream.route(asked)
    const replayed = new Set<string>()
    for (const [i, event] of events.entries()) {
      const number = ++this.#count
      if (routes[i] === null) this.note('no-bus', event, { why: `there is no bus ${busOf(event)}` })
      for (const route of routes[i] ?? []) {
        // moto fills an archive through a rule of this name, whose target is no queue.
        const archive = isQueue(route.target.Arn) ? undefined : route.rule.split('/Events-Archive-')[1]
        if (archive === undefined) {
          if (rules?.includes(route.rule) !== false) this.#plan(number, event, route)
          continue
        }
        if (this.#archives.get(archive)?.push(event) === undefined) this.#archives.set(archive, [event])
        if (this.#dice.hits('replays')) replayed.add(archive)
      }
    }
    this.pump()
    for (const archive of replayed)
      await this.replay(`ordeal-${this.#count}`, this.archived(archive).slice(-REPLAYED_EVENTS))
  }

  archived(archive: string): readonly BusEvent[] {
    return this.#archives.get(archive) ?? []
  }

  /** Publishes the events again, under new ids and with the name of the replay. */
  replay(name: string, events: readonly BusEvent[], rules?: readonly string[]): Promise<void> {
    const copies = events.map((event) => ({ ...event, id: randomUUID(), replay: name }))
    for (const copy of copies) this.note('replayed', copy, { why: name })
    return this.publish(copies, rules)
  }

  #plan(number: number, event: BusEvent, route: RuleRoute): void {
    const dice = this.#dice
    const { Arn: queue, RetryPolicy, SqsParameters } = route.target
    const nowMs = performance.now()
    const later = () => nowMs + LONGEST_DELAY_MS * (0.2 + 0.8 * dice.fraction('wait'))
    const message = { queue, body: inputOf(event, route), group: SqsParameters?.MessageGroupId }
    const first = { number, event, route, message, dueMs: nowMs }
    const retries = RetryPolicy?.MaximumRetryAttempts ?? USUAL_RETRIES
    // A delivery is overtaken while it waits for its retry, so a target that allows no retry is given up instead.
    const isRetried = dice.hits('reordering')
    if (dice.hits('giving-up') || (isRetried && retries === 0 && dice.allows('giving-up'))) {
      const exhausted = { EXHAUSTED_RETRY_CONDITION: 'MaximumRetryAttempts', RETRY_ATTEMPTS: String(retries) }
      this.#giveUp({ ...first, dueMs: later() }, 'the target did not answer', exhausted)
      return
    }
    // A delay holds up the deliveries behind it too, so that it alone changes no order.
    const isDelayed = dice.hits('delays')
    const stalledMs = Math.max(this.#stalledUntilMs.get(queue) ?? 0, isDelayed ? later() : nowMs)
    this.#stalledUntilMs.set(queue, stalledMs)
    const dueMs = Math.max(stalledMs, isRetried ? later() : 0)
    this.#waiting.push({ ...first, kind: isDelayed || isRetried ? 'delayed' : 'delivered', dueMs })
    if (dice.hits('duplicates')) this.#waiting.push({ ...first, kind: 'duplicated', dueMs: Math.max(dueMs, later()) })
  }

  #giveUp(delivery: Omit<Delivery, 'kind'>, why: string, more = {}): void {
    const { event, route } = delivery
    const queue = route.target.DeadLetterConfig?.Arn
    if (queue === undefined) {
      this.note('dropped', event, { queue: nameOf(route.target.Arn), why })
      return
    }
    const about = { RULE_ARN: route.rule, TARGET_ARN: route.target.Arn }
    const attributes = { ...about, ERROR_CODE: 'ERROR_FROM_TARGET', ERROR_MESSAGE: why, ...more }
    this.#waiting.push({ ...delivery, kind: 'dead-lettered', why, message: { queue, body: textOf(event), attributes } })
  }

  /** Sends what is due, which is everything while the dice are off. One batch is under way at a time, which keeps the order. */
  pump(): void {
    clearTimeout(this.#timer)
    if (this.#sending.length > 0 || this.#waiting.length === 0) return
    const nowMs = this.#dice.isOn ? performance.now() : Infinity
    const sorted = this.#waiting.sort((a, b) => a.dueMs - b.dueMs)
    this.#sending = sorted.filter(({ dueMs }) => dueMs <= nowMs)
    this.#waiting = sorted.slice(this.#sending.length)
    if (this.#sending.length === 0) this.#timer = setTimeout(() => this.pump(), (sorted[0]?.dueMs ?? 0) - nowMs)
    // A failure of moto is not caught, so it ends the process. To go on would lose events that AWS would have kept.
    else void this.#send()
  }

  async #send(): Promise<void> {
    const fresh = this.#sending.filter(({ message }) => !this.#isDeduplicated(message))
    const refusals = await this.#upstream.send(fresh.map(({ message }) => message))
    for (const [i, delivery] of fresh.entries()) this.#record(delivery, refusals[i] ?? undefined)
    this.#sending = []
    this.arrivals.emit('message')
    this.pump()
  }

  #isDeduplicated({ queue, body }: SqsMessage): boolean {
    if (!queue.endsWith('.fifo')) return false
    const [key, nowMs] = [`${queue} ${body}`, performance.now()]
    if (nowMs < (this.#takenAtMs.get(key) ?? -Infinity) + DEDUPLICATION_MS) return true
    this.#takenAtMs.set(key, nowMs)
    return false
  }

  #record(delivery: Delivery, refusal: string | undefined): void {
    const { number, event, message, kind, why } = delivery
    const queue = nameOf(message.queue)
    if (refusal !== undefined) {
      if (kind === 'dead-lettered') this.note('dropped', event, { queue, why: refusal })
      else if (kind !== 'duplicated') this.#giveUp(delivery, refusal)
      return
    }
    if (kind === 'dead-lettered' || kind === 'duplicated') {
      this.note(kind, event, { queue, ...(why && { why }) })
      return
    }
    const highest = this.#highestDelivered.get(message.queue) ?? 0
    this.#highestDelivered.set(message.queue, Math.max(highest, number))
    if (kind === 'delayed') this.note(number < highest ? 'overtaken' : 'delayed', event, { queue })
    this.note('delivered', event, { queue })
  }
}

export function isQueue(arn: unknown): boolean {
  return /^arn:[\w-]+:sqs:[\w-]+:\d+:[\w.-]+$/.test(String(arn))
}

function nameOf(queue: string): string {
  return queue.split(':').at(-1) ?? queue
}

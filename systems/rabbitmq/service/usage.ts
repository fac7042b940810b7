/** Records which queues and exchanges a service uses, and declares `--from` and `--to` if it takes them for granted. */
import { randomUUID } from 'node:crypto'
import type { Channel } from 'amqplib'
import type { Habit } from '../../../harness/core/results/service.ts'
import type { AmqpPlace } from './place.ts'

export const OWN_QUEUES = 'ordeal.results.'
const QUORUM = { durable: true, arguments: { 'x-queue-type': 'quorum' } }
/** This is the default of quorum queues since RabbitMQ 4.0. */
const USUAL_DELIVERY_LIMIT = 20

type Output = AmqpPlace & { readonly queue: string }
type Declaration = (channel: Channel) => Promise<unknown>
/** The request must wait for this promise, if there is one. */
type Wait = Promise<void> | undefined

export class Usage {
  readonly habits = new Set<Habit>()
  readonly used = { queue: new Set<string>(), exchange: new Set<string>() }
  readonly consumed = new Set<string>()
  /** Ordeal declared these queues when the service asked whether they exist. */
  readonly declaredOnQuestion = new Set<string>()
  readonly exchangeTypes = new Map(['direct', 'fanout', 'headers'].map((type) => [`amq.${type}`, type]))
  /** Each place of `--to` has a queue from which ordeal reads its results. */
  readonly outputs: readonly Output[]
  readonly hasOutputs: boolean
  setsExpiration = false
  /** No queue was declared for the first time after this moment. */
  declaredMs = Number.NEGATIVE_INFINITY
  readonly #from: AmqpPlace | undefined
  readonly #declare: (declaration: Declaration) => Promise<boolean>
  readonly #declared = { queue: new Map<string, Wait>(), exchange: new Map<string, Wait>() }
  readonly #boundKeys = new Map<string, Wait>()
  readonly #inputs = { queue: new Set<string>(), exchange: new Set<string>() }
  readonly #transient = new Set<string>()
  readonly #deliveryLimits = new Map<string, number>()

  /** `declare` never rejects, and resolves with false if it should be tried again at the next use. Without `from`, every queue is an input. */
  constructor(
    from: AmqpPlace | undefined,
    to: readonly AmqpPlace[],
    declare: (declaration: Declaration) => Promise<boolean>,
  ) {
    this.#from = from
    this.#declare = declare
    this.outputs = to.map((each) => ({
      ...each,
      queue: each.kind === 'exchange' ? OWN_QUEUES + randomUUID() : each.name,
    }))
    this.hasOutputs = from === undefined || to.length > 0
    if (from === undefined) return
    this.#inputs[from.kind].add(from.name)
    this.used[from.kind].add(from.name)
    if (from.kind === 'queue') this.consumed.add(from.name)
  }

  /** Returns the lowest delivery limit of the queues that the service consumes. */
  get deliveryLimit(): number {
    return Math.min(...[...this.consumed].map((queue) => this.#deliveryLimits.get(queue) ?? USUAL_DELIVERY_LIMIT))
  }

  isResultQueue(name: string): boolean {
    return this.outputs.some(({ queue }) => queue === name)
  }

  declareQueue(name: string, lasts: boolean, deliveryLimit?: number): void {
    if (deliveryLimit !== undefined) this.#deliveryLimits.set(name, deliveryLimit)
    if (!lasts) this.#transient.add(name)
    if (!lasts && this.isResultQueue(name)) this.habits.add('transient')
    if (this.#declared.queue.has(name)) return
    this.#declared.queue.set(name, undefined)
    this.used.queue.add(name)
    if (lasts) this.declaredMs = performance.now()
  }

  declareExchange(name: string, type: string, isDurable: boolean): void {
    this.#declared.exchange.set(name, undefined)
    this.used.exchange.add(name)
    this.exchangeTypes.set(name, type)
    // A restart may have removed the exchange, and ordeal's bindings with it.
    if (!isDurable && this.outputs.some((to) => to.name === name)) this.#boundKeys.clear()
  }

  use(kind: AmqpPlace['kind'], name: string): Wait {
    this.used[kind].add(name)
    if (![this.#from, ...this.outputs].some((place) => place?.kind === kind && place.name === name)) return undefined
    return this.#once(this.#declared[kind], name, (channel) =>
      kind === 'queue' ? this.#assertQueue(channel, name) : channel.assertExchange(name, 'topic'),
    )
  }

  /** A passive declaration may be a mere check. The service may also declare the queue itself if the check fails. */
  ask(queue: string): Wait {
    const isNew = !this.#declared.queue.has(queue)
    const wait = this.use('queue', queue)
    if (isNew && wait !== undefined) this.declaredOnQuestion.add(queue)
    return wait
  }

  bind(kind: AmqpPlace['kind'], name: string, source: string): Wait {
    if (this.#inputs.exchange.has(source)) this.#inputs[kind].add(name)
    return both(this.use(kind, name), this.use('exchange', source))
  }

  consume(queue: string, isAutoAck: boolean): Wait {
    this.consumed.add(queue)
    if (this.#from === undefined || this.#inputs.queue.has(queue)) {
      if (isAutoAck) this.habits.add('auto-ack')
      // The broker names a queue that is declared without a name.
      if (this.#transient.has(queue.startsWith('amq.gen-') ? '' : queue)) this.habits.add('transient')
    }
    return this.use('queue', queue)
  }

  publish(exchange: string, routingKey: string): Wait {
    const declared = exchange === '' ? this.use('queue', routingKey) : this.use('exchange', exchange)
    return this.outputs.map((to) => this.#bindResults(to, routingKey, declared)).reduce(both, declared)
  }

  #bindResults({ queue, ...to }: Output, routingKey: string, declared: Wait): Wait {
    // A publish to another place may reach the exchange too, through a binding or as a dead letter.
    if (to.kind !== 'exchange' || !this.#declared.exchange.has(to.name)) return undefined
    // A direct exchange has no wildcard, so each routing key needs a binding.
    const key = to.key ?? (this.exchangeTypes.get(to.name) === 'direct' ? routingKey : '#')
    return this.#once(this.#boundKeys, `${queue} ${key}`, async (channel) => {
      await Promise.all([declared, this.#declared.queue.has(queue) || this.#assertQueue(channel, queue)])
      await channel.bindQueue(queue, to.name, key)
    })
  }

  async #assertQueue(channel: Channel, name: string): Promise<void> {
    await channel.assertQueue(name, QUORUM)
    this.#declared.queue.set(name, undefined)
    this.declaredMs = performance.now()
  }

  #once(waits: Map<string, Wait>, name: string, declaration: Declaration): Wait {
    const finish = (isDone: boolean) => void (isDone ? waits.set(name, undefined) : waits.delete(name))
    if (!waits.has(name)) waits.set(name, this.#declare(declaration).then(finish))
    return waits.get(name)
  }
}

function both(first: Wait, second: Wait): Wait {
  return first?.then(() => second) ?? second
}

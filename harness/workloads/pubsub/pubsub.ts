/**
 * The pubsub workload: subscribers bind durable queues to a fanout exchange and a topic exchange, some before the first
 * event and some during the run. Clients emit unique events, and consume from the queues as in the queue workload. At
 * the end, every client drains every queue.
 */

import type { ClientRequest } from '../../contracts/client.ts'
import { DONE, type Generator, type GeneratorEvent } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Random } from '../../core/random.ts'
import { concurrencyLimit } from '../../generator/concurrency-limit.ts'
import { sequence } from '../../generator/sequence.ts'
import { source } from '../../generator/source.ts'
import { untilOk } from '../../generator/until-ok.ts'
import { drainUntilEmpty, hasDeliveries, heldMessages, throughEachNode } from '../queue/drain-until-empty.ts'
import { drawConsumption, TAKE_ONE } from '../queue/queue.ts'
import { PUBSUB_SCHEMA } from './schema.ts'

type Subscription = { readonly queue: string; readonly exchange: 'fanout' | 'topic'; readonly pattern: string }

const EVERYTHING = 'everything'
/** The broker's queues that are bound to an exchange before any event is published. */
const FIRST: readonly Subscription[] = [
  { queue: EVERYTHING, exchange: 'fanout', pattern: '' },
  { queue: 'orders', exchange: 'topic', pattern: 'order.*.*' },
]
/**
 * The bindings of queues to exchanges that clients create during the run. A queue with two bindings receives an event
 * that matches both only once.
 */
const LATER: readonly Subscription[] = [
  { queue: 'latecomer', exchange: 'fanout', pattern: '' },
  { queue: 'errors', exchange: 'topic', pattern: '#.error' },
  { queue: 'errors', exchange: 'topic', pattern: 'user.#' },
]
export const SUBSCRIPTIONS: readonly Subscription[] = [...FIRST, ...LATER]

const SUBJECTS = ['order', 'user']
const REGIONS = ['eu', 'us']
const KINDS = ['created', 'error']

/**
 * One in OPERATIONS_PER_SUBSCRIBE operations creates one of the LATER bindings, possibly again. One in
 * OPERATIONS_PER_CONSUME of the others consumes from a queue.
 */
const OPERATIONS_PER_SUBSCRIBE = 400
const OPERATIONS_PER_CONSUME = 25

export const pubsub: Workload = {
  name: 'pubsub',
  summary: 'emits events to a fanout and a topic exchange, binds subscribers, consumes, drains every queue at the end',
  schema: PUBSUB_SCHEMA,
  plainValues: false,
  pace: { workersPerNode: 8, rate: 4_000 },
  queues: queues(SUBSCRIPTIONS),
  generator: ({ random }) =>
    sequence(
      ...FIRST.map((first) =>
        untilOk(concurrencyLimit(1, source({ random: random.copy(), state: first, draw: subscription }))),
      ),
      source({ random, state: { event: 1, bound: FIRST.map(({ queue }) => queue) }, draw, observe }),
    ),
  finalGenerator: (context) =>
    throughEachNode(
      context,
      sequence(...queues(SUBSCRIPTIONS).map((queue) => onceBound(queue, FIRST, false, drainUntilEmpty(queue)))),
    ),
  awaited: heldMessages,
  probes: (event) => [
    { f: 'emit', value: { event, exchange: 'topic', route: 'order.eu.created' } },
    ...queues(SUBSCRIPTIONS).map((key) => ({ f: 'consume', value: TAKE_ONE, key })),
  ],
  closing: {
    progress: () => ({
      receives: { consume: hasDeliveries },
      sends: { emit: (value) => (value as Pick<Subscription, 'exchange'>).exchange === 'fanout' },
      alone: { f: 'consume', value: TAKE_ONE, key: EVERYTHING },
      queues: {
        [EVERYTHING]: emitted('fanout'),
        latecomer: emitted('fanout'),
        orders: emitted('topic', /^order\./),
        // Either of its two bindings may be missing.
        errors: emitted('topic', /^user\..*\.error$/),
      },
    }),
  },
  checkers: ['pubsub', 'stats'],
}

/** Returns a test of whether a request has emitted an event to this exchange, on a route that matches. */
function emitted(exchange: Subscription['exchange'], routes = /^/): (send: ClientRequest) => boolean {
  return ({ value }) => {
    const event = value as { readonly exchange: string; readonly route: string }
    return event.exchange === exchange && routes.test(event.route)
  }
}

type State = { readonly event: number; readonly bound: readonly string[] }

function subscription(state: Subscription) {
  return { request: subscribe(state), state }
}

function subscribe({ queue, exchange, pattern }: Subscription) {
  return { f: 'subscribe', key: queue, value: { exchange, pattern } }
}

function draw(state: State, random: Random) {
  const { event, bound } = state
  if (random.integer(1, OPERATIONS_PER_SUBSCRIBE) === 1) return { request: subscribe(random.pick(LATER)), state }
  if (random.integer(1, OPERATIONS_PER_CONSUME) === 1)
    return { request: { f: 'consume', key: random.pick(bound), value: drawConsumption(random) }, state }
  const route = [SUBJECTS, REGIONS, KINDS].map((words) => random.pick(words)).join('.')
  const exchange = random.pick(['fanout', 'topic'])
  return { request: { f: 'emit', value: { event, exchange, route } }, state: { ...state, event: event + 1 } }
}

/** Clients consume from a queue only after its binding was acknowledged, because it may not exist before that. */
function observe(state: State, { type, f, key }: GeneratorEvent): State {
  if (type !== 'ok' || f !== 'subscribe' || key === undefined || state.bound.includes(key)) return state
  return { ...state, bound: [...state.bound, key] }
}

/** Runs `inner` only if the queue is known to be bound, from the start or by an acknowledged subscribe. */
function onceBound(queue: string, first: readonly Subscription[], isBound: boolean, inner: Generator): Generator {
  const bound = isBound || first.some((each) => each.queue === queue)
  return {
    next(context) {
      return bound ? inner.next(context) : DONE
    },
    update(event) {
      const isNow = bound || (event.type === 'ok' && event.f === 'subscribe' && event.key === queue)
      const updated = inner.update(event)
      return isNow === bound && updated === inner ? this : onceBound(queue, [], isNow, updated)
    },
  }
}

function queues(subscriptions: readonly Subscription[]): readonly string[] {
  return [...new Set(subscriptions.map(({ queue }) => queue))]
}

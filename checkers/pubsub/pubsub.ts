/**
 * Checks publish and subscribe. Every confirmed event must reach every subscriber that was bound before its emit began.
 * No subscriber may receive an event that was confirmed before it was bound, that none of its bindings matches, or that
 * nobody emitted. The cost is O((emits + deliveries) × bindings).
 *
 * While a binding is being created, an event may or may not be delivered. If the system confirms a binding before every
 * node has it, this lasts until the publishing node definitely has it. As in total-queue, a duplicate delivery is not
 * an anomaly.
 */

import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { type History, NO_NAME } from '../../harness/core/history/history.ts'
import type { AnomalyName, KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { added, type Figures, namedDamage } from '../figures.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { doubtOf } from '../total-queue/settled.ts'
import { PUBSUB_ANOMALIES } from './declared.ts'
import { type Binding, type Emit, pubsubHistory, type Subscriber } from './pubsub-history.ts'
import { recheckPubsub } from './recheck.ts'

const NAME = 'pubsub'
/** At most this many anomalies of each kind are reported for one subscriber. The statistics count all of them. */
const REPORTED_MAX = 10

/**
 * The facts of an anomaly, from which its sentence is built later. `emit` published the event, and `consumer` is the
 * index of the invocation that received it. `knownBy` is the history index by which the publishing node definitely had
 * the queue's binding.
 */
type Found = {
  readonly name: AnomalyName
  readonly event: number
  readonly emit?: Emit
  readonly consumer?: number
  readonly knownBy?: number
}

type Judged = {
  readonly anomalies: readonly KnownAnomaly[]
  readonly doubt: string | undefined
  readonly figures: Figures
  readonly lost: readonly number[]
}

export const pubsub: Checker = {
  name: NAME,
  summary: 'every confirmed event reaches every subscriber bound before it, and no other event reaches it',
  anomalies: PUBSUB_ANOMALIES,
  applies: ({ schema }) =>
    schema['emit'] !== undefined && schema['subscribe'] !== undefined ? true : 'the workload has no subscribers',
  twin: recheckPubsub,
  check: checked,
}

function checked(history: History, run: RunFacts): CheckResult {
  const read = pubsubHistory(history)
  if (typeof read === 'string')
    return undecided(NAME, because('unreadable-history', `the history has no subscribers' values: ${read}`))
  const { emits, subscribers } = read
  const byEvent = new Map(emits.map((emit) => [emit.event, emit]))
  const judged = subscribers.map((subscriber) => judge(history, run, emits, byEvent, subscriber))
  const confirmed = emits.filter(({ outcome }) => outcome === 'ok').length
  const stats: Figures = { confirmed, ...judged.map(({ figures }) => figures).reduce(added, {}) }
  const anomalies = judged.flatMap((each) => each.anomalies)
  const lost = new Set(judged.flatMap((each) => each.lost))
  const totals = { noun: 'event', verb: 'confirmed', acknowledged: confirmed, lost: lost.size }
  const common = { checker: NAME, anomalies, stats, totals, ...namedDamage(history, { lost: [...lost] }) }
  const doubt = judged.find((each) => each.doubt !== undefined)?.doubt
  if (doubt !== undefined) return { ...common, ...concluded(anomalies, because('no-final-read', doubt)) }
  const isIdle = anomalies.length === 0 && (stats['due'] ?? 0) === 0
  return { ...common, ...concluded(anomalies, isIdle ? because('too-few-operations', nothingDue(run)) : undefined) }
}

function nothingDue({ bindingsMayLag }: RunFacts): string {
  return bindingsMayLag === true
    ? 'no event was confirmed by a node that definitely had a binding for it'
    : 'no event was confirmed after anybody had subscribed to it'
}

const confirmedBy: KnownSince = ({ since }) => since ?? Infinity

/**
 * Returns the earliest history index by which the node that published the event definitely had a binding that matches
 * it, or Infinity if none is known.
 */
function boundBy(emit: Emit, bindings: readonly Binding[], knownSince: KnownSince): number {
  return Math.min(...bindings.filter(({ takes }) => takes(emit)).map((binding) => knownSince(binding, emit.node)))
}

function judge(
  history: History,
  { bindingsMayLag }: RunFacts,
  emits: readonly Emit[],
  byEvent: ReadonlyMap<number, Emit>,
  subscriber: Subscriber,
): Judged {
  const { queue, bindings, received } = subscriber
  const delivered = new Set(received.deliveries.map(({ message }) => message))
  const knownSince = bindingsMayLag === true ? knownBindings(subscriber, byEvent) : confirmedBy
  const bound = emits
    .filter((emit) => emit.outcome === 'ok' && boundBy(emit, bindings, confirmedBy) < emit.invocation)
    .map((emit) => ({ emit, knownBy: boundBy(emit, bindings, knownSince) }))
  const due = bound.filter(({ emit, knownBy }) => knownBy < emit.invocation)
  const missed = due.filter(({ emit }) => !delivered.has(emit.event))
  const notDelivered = bound.filter(({ emit }) => !delivered.has(emit.event)).length
  const odd = received.deliveries.flatMap(({ message: event, completion, invocation: consumer }): Found[] => {
    const emit = byEvent.get(event)
    const name = oddity(emit, bindings, completion)
    return name === undefined ? [] : [{ name, event, consumer, ...(emit === undefined ? {} : { emit }) }]
  })
  const doubt = doubtOf(history, {
    ...received,
    publishes: due.map(({ emit }) => emit),
  })
  const lost = missed.map(
    ({ emit, knownBy }): Found => ({
      name: 'missed',
      event: emit.event,
      emit,
      ...(bindingsMayLag === true ? { knownBy } : {}),
    }),
  )
  const proof = received.reports.at(-1)?.invocation
  return {
    lost: doubt === undefined ? missed.map(({ emit }) => emit.invocation) : [],
    anomalies: firstOfEach([...(doubt === undefined ? lost : []), ...odd]).map((found) =>
      anomalyOf(history, queue, found, proof),
    ),
    doubt:
      missed.length > 0 && doubt !== undefined
        ? `${missed.length} events did not reach ${queue}, but ${doubt}`
        : undefined,
    figures: {
      due: due.length,
      deliveries: received.deliveries.length,
      'not delivered': missed.length,
      odd: odd.length,
      ...(bindingsMayLag === true ? { 'perhaps not routed': notDelivered - missed.length } : {}),
    },
  }
}

/**
 * Returns the name of the anomaly if this event should not have reached the queue, and otherwise undefined.
 * `receivedBy` is the history index of the completion that delivered it.
 */
function oddity(emit: Emit | undefined, bindings: readonly Binding[], receivedBy: number): AnomalyName | undefined {
  if (emit === undefined || emit.invocation > receivedBy) return 'unexpected'
  if (emit.outcome === 'fail') return 'delivered-though-failed'
  const takers = bindings.filter((binding) => binding.notBefore < receivedBy && binding.takes(emit))
  if (takers.length === 0) return 'misrouted'
  const { outcome, completion } = emit
  if (outcome !== 'ok' || completion === undefined) return undefined
  return takers.every(({ notBefore }) => notBefore > completion) ? 'before-bind' : undefined
}

function firstOfEach(found: readonly Found[]): readonly Found[] {
  const counts = new Map<string, number>()
  return found.filter(({ name }) => {
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    return count <= REPORTED_MAX
  })
}

const CLAUSES: { readonly [name: string]: string } = {
  unexpected: 'which nobody had emitted by then',
  'delivered-though-failed': 'the emit of which definitely failed',
  misrouted: 'which no binding of its queue takes',
  'before-bind': 'which was confirmed before the queue was bound',
}

function anomalyOf(
  history: History,
  queue: string,
  { name, event, emit, consumer, knownBy }: Found,
  proof: number | undefined,
): KnownAnomaly {
  const invocations = [emit?.invocation, consumer ?? proof].filter((each) => each !== undefined)
  const route = emit === undefined ? '' : ` (${emit.exchange} ${emit.route})`
  const sentence =
    consumer === undefined
      ? `event ${event}${route} was confirmed to ${whoWhen(history, emit?.invocation ?? 0)} when queue '${queue}' was ` +
        `bound to it${bindingText(history, emit, knownBy)}, but never came out of that, and at the end the queue is empty`
      : `${whoWhen(history, consumer)} received event ${event}${route} from queue '${queue}', ${CLAUSES[name]}`
  return { name, sentence, ops: opsOf(history, invocations), key: queue }
}

/**
 * Returns text such as ' (n1 had the binding by 2.500 s)' for the report of a missed event. It is '' unless the
 * system's bindings reach the nodes with a delay.
 */
function bindingText({ columns }: History, emit: Emit | undefined, knownBy: number | undefined): string {
  if (emit === undefined || knownBy === undefined) return ''
  const seconds = ((columns.time[knownBy] as number) / 1e9).toFixed(3)
  return ` (${columns.nodes[emit.node]} had the binding by ${seconds} s)`
}

/**
 * Returns the history index by which the binding was both confirmed and definitely present on this node, or Infinity if
 * nothing shows that.
 */
type KnownSince = (binding: Binding, node: number) => number

/**
 * Determines since when each node definitely routes by a binding, for systems that confirm a binding before every node
 * has it. A node has it once the binding was created through that node, or once an event published through that node
 * reached the queue and no other binding can have brought it there. RabbitMQ with Khepri is such a system
 * (rabbitmq.com/docs/metadata-store/everyday-operations, "Example Scenarios", scenario B). The cost is O(deliveries ×
 * bindings).
 */
function knownBindings({ bindings, received }: Subscriber, byEvent: ReadonlyMap<number, Emit>): KnownSince {
  const known = new Map(bindings.map((binding) => [binding, new Map(binding.sinceByNode)]))
  for (const { message, completion } of received.deliveries) {
    const emit = byEvent.get(message)
    if (emit === undefined || emit.invocation > completion) continue
    const routedBy = emit.outcome === 'ok' ? Math.min(emit.completion ?? completion, completion) : completion
    const [taker, ...others] = bindings.filter((binding) => binding.notBefore < routedBy && binding.takes(emit))
    const nodes = taker === undefined || others.length > 0 ? undefined : known.get(taker)
    nodes?.set(emit.node, Math.min(nodes.get(emit.node) ?? routedBy, routedBy))
  }
  return (binding, node) => {
    // If the history does not record which node an emit used, the binding is never known to be there. Two operations
    // without a recorded node may have used different ones.
    const shown = node === NO_NAME ? undefined : known.get(binding)?.get(node)
    return Math.max(shown ?? Infinity, binding.since ?? Infinity)
  }
}

/**
 * The recheck of pubsub, an independent second implementation. The checker first collects all bindings with their times
 * and then looks back. This code goes through the ops once, in recorded order, and decides from what is known so far:
 * at an emit, which subscribers must get the event, and at a delivery, whether any binding matched it. It matches
 * patterns with regular expressions, whereas the checker uses a table. The cost is O((emits + deliveries) × bindings).
 *
 * If bindings may lag, the required deliveries are decided at the end, because only a drain may show that a node had a
 * binding.
 */

import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, MADE_BY_HARNESS } from '../../harness/core/history/op.ts'

type Emit = {
  readonly exchange: string
  readonly route: string
  readonly node: string
  readonly index: number
  outcome: 'under way' | 'ok' | 'fail' | 'info'
  confirmedAt: number
}
type Binding = {
  readonly takes: (emit: Emit) => boolean
  readonly triedAt: number
  isMade: boolean
  /**
   * For each node, the index of the first op that proves that the node knows this binding: an ok subscribe through that
   * node, or a message that only this binding can have routed.
   */
  readonly shownAt: Map<string, number>
}
type Drained = { readonly at: number; readonly node: string; readonly isEmpty: boolean }

type Subscriber = {
  readonly bindings: Map<string, Binding>
  /**
   * The ids of the published messages that this subscriber must receive. Each maps to the subscriber's matching
   * bindings that were confirmed before the publish (`emit`) began.
   */
  readonly owed: Map<number, readonly Binding[]>
  /**
   * The ids of the messages that this subscriber received. Each maps to true if its publish had begun by the time it
   * was received.
   */
  readonly received: Map<number, boolean>
  /**
   * The deliveries of messages that were not yet published, matched no binding, or were confirmed before a matching
   * binding was requested. If the publish fails, the last two kinds are reported as `delivered-though-failed` instead.
   */
  readonly odd: Map<string, { readonly name: string; readonly event: number }>
  readonly drains: Drained[]
  isUnaccounted: boolean
}

export function recheckPubsub(history: History, run?: Pick<RunFacts, 'bindingsMayLag'>): readonly RecheckFinding[] {
  const emits = new Map<number, Emit>()
  const subscribers = new Map<string, Subscriber>()
  const open = new Map<number, ClientOp>()
  for (const op of history.ops()) {
    if (!isClientOp(op) || !['emit', 'subscribe', 'consume', 'drain'].includes(op.f)) continue
    const call = open.get(op.process)
    if (op.type === 'invoke') {
      open.set(op.process, op)
      if (op.f === 'emit') emit(emits, subscribers, op)
      if (op.f === 'subscribe') bindingOf(subscriberAt(subscribers, op), op)
    } else if (call !== undefined) {
      open.delete(op.process)
      if (call.f === 'emit') answered(emits, call, op)
      else if (call.f !== 'subscribe') ended(emits, subscriberAt(subscribers, call), call, op)
      else if (op.type === 'ok') isNowMade(bindingOf(subscriberAt(subscribers, call), call), call.node, op.index)
    }
  }
  for (const call of open.values())
    if (call.f === 'consume' || call.f === 'drain') subscriberAt(subscribers, call).isUnaccounted = true
  return [...subscribers].flatMap(([key, subscriber]) =>
    [...wrongWith(subscriber, emits, run?.bindingsMayLag === true)].map((name) => ({ name, key })),
  )
}

/**
 * Records the start of a publish (`emit`), and marks the message as required for every subscriber that has a confirmed
 * matching binding.
 */
function emit(emits: Map<number, Emit>, subscribers: ReadonlyMap<string, Subscriber>, op: ClientOp): void {
  const { event, exchange, route } = op.value as { event: number; exchange: string; route: string }
  const made: Emit = {
    exchange,
    route,
    node: op.node ?? '',
    index: op.index,
    outcome: 'under way',
    confirmedAt: Infinity,
  }
  emits.set(event, made)
  for (const { bindings, owed } of subscribers.values()) {
    const takers = [...bindings.values()].filter(({ isMade, takes }) => isMade && takes(made))
    if (takers.length > 0) owed.set(event, takers)
  }
}

function isNowMade(binding: Binding, node: string | undefined, at: number): void {
  binding.isMade = true
  shows(binding, node, at)
}

function shows({ shownAt }: Binding, node = '', at: number): void {
  if (node !== '') shownAt.set(node, Math.min(at, shownAt.get(node) ?? at))
}

function answered(emits: ReadonlyMap<number, Emit>, call: ClientOp, op: ClientOp): void {
  const made = emits.get((call.value as { readonly event: number }).event)
  if (made === undefined) return
  made.outcome = op.type === 'invoke' ? 'under way' : op.type
  if (op.type === 'ok') made.confirmedAt = op.index
}

/**
 * Records the messages that a consume or drain operation received, and whether a drain found the subscriber's queue
 * empty.
 */
function ended(emits: ReadonlyMap<number, Emit>, subscriber: Subscriber, call: ClientOp, op: ClientOp): void {
  if (op.type === 'info' && MADE_BY_HARNESS.includes(op.error?.code ?? 'deadline')) subscriber.isUnaccounted = true
  if (op.type !== 'ok') return
  const { deliveries, ready, held } = op.value as unknown as { deliveries: [number][]; ready?: number; held?: number }
  for (const [event] of deliveries) {
    const emitted = emits.get(event)
    subscriber.received.set(event, emitted !== undefined || subscriber.received.get(event) === true)
    const bindings = [...subscriber.bindings.values()]
    if (emitted !== undefined) showsBinding(emitted, bindings, op.index)
    const name = oddity(emitted, bindings)
    if (name !== undefined) subscriber.odd.set(`${name} ${event}`, { name, event })
  }
  const isEmpty = ready === 0 && held === 0
  if (call.f === 'drain') subscriber.drains.push({ at: call.index, node: call.node ?? '', isEmpty })
}

/**
 * Infers from a delivered message that the node where it was published knew a binding, if no other binding can have
 * routed it. The node knew the binding by the time the publish was confirmed or, without a confirm, the message was
 * received.
 */
function showsBinding(made: Emit, bindings: readonly Binding[], receivedAt: number): void {
  const routedBefore = made.outcome === 'ok' ? made.confirmedAt : receivedAt
  const takers = bindings.filter(({ triedAt, takes }) => triedAt < routedBefore && takes(made))
  if (takers.length === 1) shows(takers[0] as Binding, made.node, routedBefore)
}

/**
 * Returns the anomaly name for a delivered message: `unexpected` if it was not yet published, `misrouted` if no binding
 * matches it, and `before-bind` if it was confirmed before any matching binding was requested. Otherwise it returns
 * undefined.
 */
function oddity(made: Emit | undefined, bindings: readonly Binding[]): string | undefined {
  if (made === undefined) return 'unexpected'
  const takers = bindings.filter(({ takes }) => takes(made))
  if (takers.length === 0) return 'misrouted'
  return takers.some(({ triedAt }) => triedAt < made.confirmedAt) ? undefined : 'before-bind'
}

function wrongWith(subscriber: Subscriber, emits: ReadonlyMap<number, Emit>, mayLag: boolean): ReadonlySet<string> {
  const { owed, received, odd } = subscriber
  const wrong = new Set<string>()
  const hasFailed = (event: number) => emits.get(event)?.outcome === 'fail'
  for (const { name, event } of odd.values()) if (name === 'unexpected' || !hasFailed(event)) wrong.add(name)
  for (const [event, wasEmitted] of received) if (wasEmitted && hasFailed(event)) wrong.add('delivered-though-failed')
  const due = [...owed].flatMap(([event, takers]) => {
    const made = emits.get(event)
    const isOwed =
      !mayLag || takers.some(({ shownAt }) => (shownAt.get(made?.node ?? '') ?? Infinity) < (made?.index ?? 0))
    return made?.outcome === 'ok' && isOwed ? [event] : []
  })
  const isMissed = due.some((event) => !received.has(event))
  if (
    isMissed &&
    isKnownEmpty(
      subscriber,
      due.map((event) => emits.get(event) as Emit),
    )
  )
    wrong.add('missed')
  return wrong
}

/**
 * Returns true if the subscriber's queue is known to be empty. After the last required message was published, the queue
 * must have been drained through every node that published such a message, and each node's last drain must report it
 * empty. It returns false if a consume or drain never answered, since that may have taken messages.
 */
function isKnownEmpty({ drains, isUnaccounted }: Subscriber, due: readonly Emit[]): boolean {
  const last = due.reduce((most, { index }) => Math.max(most, index), -1)
  const lastDrains = new Map<string, Drained>()
  for (const drain of drains)
    if (drain.at > last && drain.at > (lastDrains.get(drain.node)?.at ?? -1)) lastDrains.set(drain.node, drain)
  const isDrainedByAll = lastDrains.size > 0 && due.every(({ node }) => lastDrains.has(node))
  return isDrainedByAll && !isUnaccounted && [...lastDrains.values()].every(({ isEmpty }) => isEmpty)
}

function bindingOf({ bindings }: Subscriber, { value, index }: ClientOp): Binding {
  const { exchange, pattern } = value as { readonly exchange: string; readonly pattern: string }
  const name = JSON.stringify([exchange, pattern])
  const known = bindings.get(name)
  if (known !== undefined) return known
  const takes = (made: Emit) => made.exchange === exchange && (exchange === 'fanout' || isTaken(made.route))
  const isTaken = matching(pattern)
  const fresh: Binding = { takes, triedAt: index, isMade: false, shownAt: new Map() }
  bindings.set(name, fresh)
  return fresh
}

/** Compiles a topic pattern into a regular expression, which matches a route that has a dot put before each word. */
function matching(pattern: string): (route: string) => boolean {
  const words = pattern.split('.').map((word) => {
    if (word === '#') return '(\\.[^.]*)*'
    return word === '*' ? '\\.[^.]*' : `\\.${word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}`
  })
  const expression = new RegExp(`^${words.join('')}$`)
  return (route) => expression.test(route === '' ? '' : `.${route}`)
}

function subscriberAt(subscribers: Map<string, Subscriber>, { key = '' }: ClientOp): Subscriber {
  const known = subscribers.get(key)
  if (known !== undefined) return known
  const fresh: Subscriber = {
    bindings: new Map(),
    owed: new Map(),
    received: new Map(),
    odd: new Map(),
    drains: [],
    isUnaccounted: false,
  }
  subscribers.set(key, fresh)
  return fresh
}

/**
 * The recheck of total-queue, an independent second implementation. The checker joins lists of publishes and
 * deliveries. This code goes through the ops once, in recorded order, keeps only the fate of each message, and decides
 * at the end which messages are lost or unexpected. The cost is O(ops + deliveries).
 */

import type { RecheckFinding } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, MADE_BY_HARNESS } from '../../harness/core/history/op.ts'
import { clientOf, type Windows } from '../../harness/core/windows.ts'

type Fate = 'under way' | 'ok' | 'fail' | 'info' | 'sent'

/**
 * The state of one queue. `lastDrains` gives for each node the invocation of its latest ok drain, and whether that
 * drain found the queue empty.
 */
type Queue = {
  readonly fates: Map<number, Fate>
  readonly received: Set<number>
  /** The messages that were received before their publish began. They are unexpected, but not lost. */
  readonly early: Set<number>
  readonly askedNodes: Set<string>
  readonly lastDrains: Map<string, { readonly at: number; readonly isEmpty: boolean }>
  lastPublish: number
  isUnaccounted: boolean
  /** Dequeues of unknown outcome may have taken this many messages. */
  excused: number
}

/**
 * The value of an ok consume or drain: the messages received from the queue and from its dead-letter queue. A drain
 * also reports how many messages are still waiting (`ready`) or unacknowledged (`held`).
 */
type Received = {
  readonly deliveries: readonly (readonly [message: number, redelivered?: number])[]
  readonly deadLetters?: readonly (readonly [number])[]
  readonly ready: unknown
  readonly held: unknown
}

export function recheckQueue(history: History): readonly RecheckFinding[] {
  const queues = new Map<string | undefined, Queue>()
  const open = new Map<number, ClientOp>()
  for (const given of history.ops()) {
    if (!isClientOp(given)) continue
    const op = given.f === 'enqueue' ? { ...given, f: 'publish' } : given
    if (!['publish', 'consume', 'drain', 'dequeue'].includes(op.f)) continue
    const call = open.get(op.process)
    const queue = queueAt(queues, op.type === 'invoke' ? op.key : call?.key)
    if (op.type === 'invoke') {
      open.set(op.process, op)
      if (op.f === 'publish') begin(queue, op)
    } else if (call !== undefined) {
      open.delete(op.process)
      if (call.f === 'publish')
        queue.fates.set(call.value as number, op.error?.code === 'UNCONFIRMED' ? 'sent' : op.type)
      else if (call.f === 'dequeue') dequeue(queue, call, op)
      else if (op.type === 'ok') receive(queue, call, op.value as unknown as Received)
      else if (op.type === 'info' && MADE_BY_HARNESS.includes(op.error?.code ?? 'deadline')) queue.isUnaccounted = true
    }
  }
  for (const { f, key } of open.values()) if (f !== 'publish') queueAt(queues, key).isUnaccounted = true
  return [...queues].flatMap(([key, queue]) =>
    [...new Set([...(queue.early.size > 0 ? ['unexpected'] : []), ...atTheEnd(queue)])].map((name) =>
      key === undefined ? { name } : { name, key },
    ),
  )
}

function begin(queue: Queue, { index, value, node = '' }: ClientOp): void {
  queue.fates.set(value as number, 'under way')
  queue.lastPublish = index
  queue.askedNodes.add(node)
}

function receive(queue: Queue, call: ClientOp, { deliveries, deadLetters = [], ready, held }: Received): void {
  for (const [message] of [...deliveries, ...deadLetters]) {
    if (queue.fates.has(message)) queue.received.add(message)
    else queue.early.add(message)
  }
  if (call.f !== 'drain') return
  const { index: at, node = '' } = call
  if ((queue.lastDrains.get(node)?.at ?? -1) < at)
    queue.lastDrains.set(node, { at, isEmpty: ready === 0 && held === 0 })
}

/** Treats a dequeue as a drain of at most one message. */
function dequeue(queue: Queue, call: ClientOp, { type, value }: ClientOp): void {
  if (type === 'info') queue.excused += 1
  const deliveries = type === 'ok' && value !== null ? [[value as number] as const] : []
  receive(queue, { ...call, f: 'drain' }, { deliveries, ready: type === 'ok' ? deliveries.length : null, held: 0 })
}

function atTheEnd(queue: Queue): readonly string[] {
  const { fates, received, early } = queue
  const missing = [...fates].filter(([message, fate]) => ['ok', 'sent'].includes(fate) && !received.has(message))
  const isEmpty = isKnownEmpty(queue) && missing.length > queue.excused
  return [...fates].flatMap(([message, fate]): readonly string[] => {
    if (received.has(message)) return fate === 'fail' ? ['delivered-though-failed'] : []
    if (!isEmpty || early.has(message)) return []
    return fate === 'ok' ? ['lost'] : fate === 'sent' ? ['lost-sent'] : []
  })
}

/**
 * Returns true if, after the last publish began, every node that was published to reported the queue empty, and no node
 * reported otherwise. It returns false if a consume or drain never answered, since that may have taken messages.
 */
function isKnownEmpty({ lastDrains, askedNodes, lastPublish, isUnaccounted }: Queue): boolean {
  const finalDrains = [...lastDrains].filter(([, { at }]) => at > lastPublish)
  const nodes = new Set(finalDrains.map(([node]) => node))
  const isDrainedByAll = finalDrains.length > 0 && [...askedNodes].every((node) => nodes.has(node))
  return isDrainedByAll && !isUnaccounted && finalDrains.every(([, { isEmpty }]) => isEmpty)
}

function queueAt(queues: Map<string | undefined, Queue>, key: string | undefined): Queue {
  const known = queues.get(key)
  if (known !== undefined) return known
  const fresh: Queue = {
    fates: new Map(),
    received: new Set(),
    early: new Set(),
    askedNodes: new Set(),
    lastDrains: new Map(),
    lastPublish: -1,
    isUnaccounted: false,
    excused: 0,
  }
  queues.set(key, fresh)
  return fresh
}

/** The recheck of queue-order. It groups what one consumer received by publisher, and compares neighbours. */
export function recheckOrder(history: History, windows: Windows | undefined): readonly RecheckFinding[] {
  const calls = history
    .ops()
    .filter(isClientOp)
    .filter(({ type }) => type === 'invoke')
  return [...Map.groupBy(calls, ({ key }) => key)].flatMap(([key, ofQueue]) => {
    const publishes = new Map(ofQueue.filter(({ f }) => f === 'publish').map((call) => [call.value, call]))
    const isDisordered = ofQueue.some(({ f, index }) => {
      const answer = history.columns.value[history.columns.pair[index] as number] as Partial<Received> | null
      const received = f === 'publish' ? [] : (answer?.deliveries ?? [])
      const sent = received.flatMap(([message, again]) => (again === 1 ? [] : (publishes.get(message) ?? [])))
      return Map.groupBy(sent, ({ process }) => clientOf(process, windows))
        .values()
        .some((own) => own.some((call, i) => call.index < (own[i - 1]?.index ?? 0)))
    })
    return isDisordered ? [{ name: 'out-of-order', ...(key !== undefined && { key }) }] : []
  })
}

/**
 * Extracts the sends, deliveries, bindings and drains of messages from a history, in O(operations + deliveries). It
 * depends only on the shapes of the values of the queue and pubsub workloads (harness/workloads/queue/schema.ts and
 * pubsub/schema.ts).
 */
import type { History } from '../../harness/core/history/history.ts'
import { fieldsOf, listIn, type Told, toldBy } from './operation.ts'

/** The delivery of one message to one consumer. */
export type Handed = {
  readonly message: number
  readonly by: Told
  /** The position of this delivery among the consumer's deliveries, counted from 1. */
  readonly place: number
  readonly timeNs: number
  readonly redelivered: boolean
  readonly acknowledged: boolean
}

export type QueueEvents = {
  /** The operation that sent each message, in order of sending. */
  readonly sent: ReadonlyMap<number, Told>
  /** The deliveries of each message from all queues, ordered by the invocation of their consumers. */
  readonly handed: ReadonlyMap<number, readonly Handed[]>
  readonly bound: readonly Told[]
  /** The consume and drain operations that ended ok. */
  readonly consumers: readonly Told[]
}

const QUEUE_FUNCTIONS = ['publish', 'emit', 'subscribe', 'consume', 'drain']

/** Collects everything that a history records about its messages. Values of an unexpected shape are ignored. */
export function queueEvents(history: History): QueueEvents {
  const sent = new Map<number, Told>()
  const bound: Told[] = []
  const consumers: Told[] = []
  for (const told of toldBy(history, QUEUE_FUNCTIONS)) {
    const message = told.f === 'emit' ? fieldsOf(told.asked)['event'] : told.asked
    if ((told.f === 'publish' || told.f === 'emit') && typeof message === 'number') sent.set(message, told)
    if (told.outcome !== 'ok') continue
    if (told.f === 'subscribe') bound.push(told)
    if (told.f === 'consume' || told.f === 'drain') consumers.push(told)
  }
  const handed = new Map<number, Handed[]>()
  for (const each of consumers.flatMap((by) => handedTo(by, sent))) {
    const known = handed.get(each.message)
    if (known === undefined) handed.set(each.message, [each])
    else known.push(each)
  }
  return { sent, handed, bound, consumers }
}

/**
 * Reads a consumer's deliveries. The history stores each as [message, redelivered, ms since the invocation,
 * acknowledged].
 */
function handedTo(by: Told, sent: QueueEvents['sent']): readonly Handed[] {
  return listIn(fieldsOf(by.value)['deliveries']).flatMap((delivery, i) => {
    const [message, redelivered, ms, acknowledged] = listIn(delivery)
    if (typeof message !== 'number') return []
    // The milliseconds are rounded, so the time is clamped: no message arrives before it was sent or after its consumer
    // ended.
    const earliestNs = sent.get(message)?.startNs ?? 0
    const toldNs = by.startNs + (typeof ms === 'number' ? ms : 0) * 1e6
    const timeNs = Math.min(Math.max(toldNs, earliestNs), by.endNs ?? by.startNs)
    return [{ message, by, place: i + 1, timeNs, redelivered: redelivered === 1, acknowledged: acknowledged === 1 }]
  })
}

/** Describes how a consumer ended: it crashed, lost its channel, or stopped normally. */
export function endWords({ value }: Told): string {
  const { ended } = fieldsOf(value)
  if (ended === 'crashed') return 'crashed'
  return ended === 'lost' || ended === 'cancelled' ? 'lost its channel' : 'stopped'
}

/** Returns 'event' for something that was emitted to an exchange, and 'message' otherwise. */
export function nounOf(send: Told | undefined): string {
  return send?.f === 'emit' ? 'event' : 'message'
}

/**
 * Extracts the sends, deliveries, bindings and drains of messages from a history, in O(operations + deliveries). It
 * depends only on the shapes of the values of the queue and pubsub workloads (harness/workloads/queue/schema.ts and
 * pubsub/schema.ts).
 */
import type { History } from '../../harness/core/history/history.ts'
import { fieldsIn } from '../../harness/core/json.ts'
import { type LifeOperation, listIn, operationsNamed } from './operation.ts'

/** The delivery of one message to one consumer. */
export type DeliveryEvent = {
  readonly message: number
  readonly by: LifeOperation
  /** The position of this delivery among the consumer's deliveries, counted from 1. */
  readonly place: number
  readonly timeNs: number
  readonly redelivered: boolean
  readonly acknowledged: boolean
}

export type QueueEvents = {
  /** The operation that sent each message, in order of sending. */
  readonly sent: ReadonlyMap<number, LifeOperation>
  /** The deliveries of each message from all queues, ordered by the invocation of their consumers. */
  readonly deliveries: ReadonlyMap<number, readonly DeliveryEvent[]>
  readonly bound: readonly LifeOperation[]
  /** The consume and drain operations that ended ok. */
  readonly consumers: readonly LifeOperation[]
}

const QUEUE_FUNCTIONS = ['publish', 'emit', 'subscribe', 'consume', 'drain']

/** Collects everything that a history records about its messages. Values of an unexpected shape are ignored. */
export function queueEvents(history: History): QueueEvents {
  const sent = new Map<number, LifeOperation>()
  const bound: LifeOperation[] = []
  const consumers: LifeOperation[] = []
  for (const operation of operationsNamed(history, QUEUE_FUNCTIONS)) {
    const message = operation.f === 'emit' ? fieldsIn(operation.asked)['event'] : operation.asked
    if ((operation.f === 'publish' || operation.f === 'emit') && typeof message === 'number')
      sent.set(message, operation)
    if (operation.outcome !== 'ok') continue
    if (operation.f === 'subscribe') bound.push(operation)
    if (operation.f === 'consume' || operation.f === 'drain') consumers.push(operation)
  }
  const delivered = consumers.flatMap((by) => deliveriesTo(by, sent))
  const deliveries = Map.groupBy(delivered, ({ message }) => message)
  return { sent, deliveries, bound, consumers }
}

/**
 * Reads a consumer's deliveries. The history stores each as [message, redelivered, ms since the invocation,
 * acknowledged].
 */
function deliveriesTo(by: LifeOperation, sent: QueueEvents['sent']): readonly DeliveryEvent[] {
  return listIn(fieldsIn(by.value)['deliveries']).flatMap((delivery, i) => {
    const [message, redelivered, ms, acknowledged] = listIn(delivery)
    if (typeof message !== 'number') return []
    // The milliseconds are rounded, so the time is clamped: no message arrives before it was sent or after its consumer
    // ended.
    const earliestNs = sent.get(message)?.startNs ?? 0
    const reportedNs = by.startNs + (typeof ms === 'number' ? ms : 0) * 1e6
    const timeNs = Math.min(Math.max(reportedNs, earliestNs), by.endNs ?? by.startNs)
    return [{ message, by, place: i + 1, timeNs, redelivered: redelivered === 1, acknowledged: acknowledged === 1 }]
  })
}

/** Describes how a consumer ended: it crashed, lost its channel, or stopped normally. */
export function endText({ value }: LifeOperation): string {
  const { ended } = fieldsIn(value)
  if (ended === 'crashed') return 'crashed'
  return ended === 'lost' || ended === 'cancelled' ? 'lost its channel' : 'stopped'
}

/** Returns 'event' for something that was emitted to an exchange, and 'message' otherwise. */
export function nounOf(send: LifeOperation | undefined): string {
  return send?.f === 'emit' ? 'event' : 'message'
}

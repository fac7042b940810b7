/**
 * Adds context to a message that was never delivered: the deliveries of the messages sent just before and after it, and
 * a consumer that ended abnormally in the meantime. A queue is ordered, so these steps show roughly when the message
 * was at its head, and which consumer was active then.
 */
import type { LifeStep } from './life-line.ts'
import { whoOf } from './operation.ts'
import { type DeliveryEvent, endText, nounOf, type QueueEvents } from './queue-events.ts'

export function neighbourSteps(events: QueueEvents, message: number, key: string | undefined): readonly LifeStep[] {
  const { sent, deliveries } = events
  const row = [...sent.keys()]
  const place = row.indexOf(message)
  if (place < 0) return []
  const out = (other: number) => deliveries.get(other)?.find(({ by }) => by.key === key)
  const before = row
    .slice(0, place)
    .map(out)
    .findLast((each) => each !== undefined)
  const next = row
    .slice(place + 1)
    .map(out)
    .find((each) => each !== undefined)
  const noun = nounOf(sent.get(message))
  return [
    ...(before === undefined ? [] : [wentTo(noun, before, 'sent before it')]),
    ...(next === undefined ? [] : [wentTo(noun, next, 'sent after it')]),
    ...badEnd(events, sent.get(message)?.startNs ?? 0, next?.timeNs ?? Infinity, key),
  ]
}

function wentTo(noun: string, { message, by, timeNs }: DeliveryEvent, which: string): LifeStep {
  const description = `${noun} ${message}, ${which}, was delivered to ${whoOf(by)}`
  return { kind: 'beside', tone: 'plain', operation: by.invocation, fromNs: timeNs, toNs: timeNs, description }
}

/**
 * Finds the first consumer that crashed or lost its channel after the message was sent, among those that started before
 * the next message was delivered.
 */
function badEnd(
  { consumers }: QueueEvents,
  sentNs: number,
  nextNs: number,
  key: string | undefined,
): readonly LifeStep[] {
  const ends = consumers
    .filter((by) => by.key === key && by.startNs <= nextNs && endText(by) !== 'stopped')
    .map((by) => ({ by, atNs: by.endNs ?? by.startNs }))
    .filter(({ atNs }) => atNs >= sentNs)
    .sort((a, b) => a.atNs - b.atNs)
  return ends.slice(0, 1).map(({ by, atNs }) => {
    const description = `${whoOf(by)}, a consumer of the queue, ${endText(by)}`
    return { kind: 'end', tone: 'doubtful', operation: by.invocation, fromNs: atNs, toNs: atNs, description }
  })
}

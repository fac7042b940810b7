/**
 * Builds the life line of a message in a queue, or of an event that an exchange routes to queues: its publication, its
 * deliveries and their acknowledgements. For a lost message it also shows where the neighbouring messages went, and
 * that the queue ended empty.
 */
import { fieldsIn, type Json } from '../../harness/core/json.ts'
import { fewest, type LifeLine, type LifeStep, type Tone } from './life-line.ts'
import { neighbourSteps } from './neighbours.ts'
import { type LifeOperation, named, outcomeText, whoOf } from './operation.ts'
import { type DeliveryEvent, endText, nounOf, type QueueEvents } from './queue-events.ts'

/** The context of an anomaly: its queue, and the invocation indexes of its witness. */
export type Question = {
  readonly key: string | undefined
  readonly witness: ReadonlySet<number>
  /** True if the anomaly is a message that was never delivered. */
  readonly isLoss: boolean
  /** True if the broker treats every delivery as acknowledged (ack=auto). */
  readonly isAutomatic: boolean
}

/** Returns undefined if the history has no step for this message. */
export function messageLine(events: QueueEvents, message: number, question: Question): LifeLine | undefined {
  const send = events.sent.get(message)
  const deliveries = events.deliveries.get(message) ?? []
  const key = question.key ?? send?.key
  const isOut = deliveries.some(({ by }) => by.key === key)
  const steps = [
    ...bindingSteps(events, send, key),
    ...(send === undefined ? [] : [sentStep(send, deliveries.length > 0)]),
    ...deliveries.flatMap((each, i) => deliverySteps(each, deliveries.slice(0, i), send, key, question)),
    ...(question.isLoss && !isOut ? [...neighbourSteps(events, message, key), ...emptySteps(events, key)] : []),
  ]
  if (steps.length === 0) return undefined
  const { kept, left } = fewest(steps, ({ kind, tone, operation }) => {
    if (kind === 'sent' || tone === 'bad') return 0
    return question.witness.has(operation) || kind === 'beside' || kind === 'end' ? 1 : 2
  })
  return {
    subject: `${nounOf(send)} ${message}`,
    ...(key === undefined ? {} : { place: `queue ${named(key)}` }),
    steps: kept,
    ...(left.length === 0 ? {} : { left: `and ${left.length} more deliveries and bindings` }),
  }
}

function moment(
  kind: LifeStep['kind'],
  tone: Tone,
  { invocation }: LifeOperation,
  timeNs: number,
  description: string,
): LifeStep {
  return { kind, tone, operation: invocation, fromNs: timeNs, toNs: timeNs, description }
}

function sentStep(send: LifeOperation, isOut: boolean): LifeStep {
  const { exchange, route } = fieldsIn(send.asked)
  const where = send.f === 'emit' ? ` to ${text(exchange)} ${text(route)}` : ''
  const description = `${send.f === 'emit' ? 'emitted' : 'published'} by ${whoOf(send)}${where}, ${outcomeText(send, 'confirmed')}`
  const tone = send.outcome === 'ok' ? 'good' : send.outcome === 'fail' && !isOut ? 'plain' : 'doubtful'
  // The end of an unknown operation is only the time at which the client stopped waiting, so it is not shown.
  const toNs = send.outcome === 'info' ? send.startNs : (send.endNs ?? send.startNs)
  return { ...moment('sent', tone, send, send.startNs, description), toNs }
}

/**
 * Returns one step for each binding of the queue to the event's exchange, at the time when that binding was first
 * acknowledged.
 */
function bindingSteps(
  { bound }: QueueEvents,
  send: LifeOperation | undefined,
  key: string | undefined,
): readonly LifeStep[] {
  if (send?.f !== 'emit') return []
  const { exchange } = fieldsIn(send.asked)
  const seen = new Set<string>()
  return bound.flatMap((operation) => {
    const { exchange: other, pattern } = fieldsIn(operation.asked)
    const name = text(pattern)
    if (operation.key !== key || other !== exchange || seen.has(name)) return []
    seen.add(name)
    const description = `queue ${named(key ?? '')} bound to ${text(exchange)}${name === '' ? '' : ` ${name}`} by ${whoOf(operation)}`
    return [moment('bound', 'plain', operation, operation.endNs ?? operation.startNs, description)]
  })
}

function deliverySteps(
  { by, place, timeNs, redelivered, acknowledged }: DeliveryEvent,
  before: readonly DeliveryEvent[],
  send: LifeOperation | undefined,
  key: string | undefined,
  { isLoss, witness, isAutomatic }: Question,
): readonly LifeStep[] {
  const isOdd = !isLoss && witness.has(by.invocation) && by.key === key
  const isAgain = before.some((other) => other.by.key === by.key)
  const description = [
    `delivered to ${whoOf(by)}${by.f === 'drain' ? ', at the final drain' : ''}`,
    ...(isOdd ? [`its delivery no. ${place}`] : []),
    ...(by.key === key ? [] : [`from queue ${named(by.key ?? '')}`]),
    ...(send === undefined ? ['though nobody had sent it'] : []),
    ...(send?.outcome === 'fail' ? ['though its publish definitely failed'] : []),
    ...(redelivered ? ['flagged redelivered'] : []),
    ...(isAgain && !redelivered ? ['again, and not flagged redelivered'] : []),
    acknowledged ? 'acknowledged' : isAutomatic ? 'auto-acknowledged (ack=auto)' : 'not acknowledged',
  ].join(', ')
  const tone = isOdd ? 'bad' : isAgain && !redelivered ? 'doubtful' : by.key === key ? 'good' : 'plain'
  const step = moment('delivery', tone, by, timeNs, description)
  if (acknowledged || isAutomatic || by.key !== key) return [step]
  const back = `${whoOf(by)} ${endText(by)} without acknowledging it: it should be requeued`
  return [step, moment('end', 'plain', by, by.endNs ?? timeNs, back)]
}

/** Returns the step for the last drain of the queue, which shows how many messages were left in it. */
function emptySteps({ consumers }: QueueEvents, key: string | undefined): readonly LifeStep[] {
  const last = consumers.findLast(({ f, key: other }) => f === 'drain' && other === key)
  if (last === undefined) return []
  const { ready, held } = fieldsIn(last.value)
  const isEmpty = ready === 0 && held === 0
  const remaining = `${count(ready)} ready, ${count(held)} held by consumers`
  const description = `never delivered: ${whoOf(last)} drained the queue, and ${isEmpty ? `it is empty (${remaining})` : `it says: ${remaining}`}`
  return [moment('empty', isEmpty ? 'bad' : 'doubtful', last, last.endNs ?? last.startNs, description)]
}

function count(left: Json | undefined): string {
  return typeof left === 'number' ? String(left) : 'it is not known how many are left'
}

function text(json: Json | undefined): string {
  return typeof json === 'string' ? named(json) : ''
}

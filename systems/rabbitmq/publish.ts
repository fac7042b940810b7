/**
 * Implements the client functions `publish`, which sends a message to one queue through the default exchange, and
 * `emit`, which sends an event to an exchange. Both send once, set the mandatory flag and wait for the confirm.
 * A window of messages is sent before any of its confirms is awaited. outcomes.ts decides what a missing reply means.
 */
import type { ConfirmChannel, Message } from 'amqplib'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import { invariant, messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { ended } from './answers.ts'
import type { AmqpConnection, Opened } from './connection.ts'

const TIMED_OUT = Symbol('timed out')

/** Messages and their destination. */
type Messages = { readonly exchange: string; readonly routingKey: string; readonly values: readonly Json[] }

type Answer = 'acked' | 'nacked' | 'returned' | { readonly lost: string }

export function publish(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  endMs: number,
): Promise<Completion> {
  const messages = { exchange: '', routingKey: queueOf(request), values: request.window?.values ?? [request.value] }
  return deliver(connection, settings, request, messages, endMs)
}

export function emit(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  prefix: string,
  endMs: number,
): Promise<Completion> {
  const { event, exchange, route } = request.value as { readonly [name: string]: Json | undefined }
  invariant(
    typeof event === 'number' && typeof exchange === 'string' && typeof route === 'string',
    'emit is invoked with { event, exchange, route }',
  )
  return deliver(
    connection,
    settings,
    request,
    { exchange: prefix + exchange, routingKey: route, values: [event] },
    endMs,
  )
}

function contentOf(value: Json): Buffer {
  return Buffer.from(JSON.stringify(value))
}

async function deliver(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  messages: Messages,
  endMs: number,
): Promise<Completion> {
  const confirms = setting(settings, 'confirms') === 'on'
  const opened = await connection.publishing(endMs - performance.now(), confirms)
  const options = { persistent: setting(settings, 'messages') === 'persistent', mandatory: true }
  if (!confirms) {
    for (const value of messages.values)
      opened.channel.publish(messages.exchange, messages.routingKey, contentOf(value), options)
    return ended(request, 'UNCONFIRMED', 'sent')
  }
  const answer = await within(endMs - performance.now(), send(opened, messages, options, request), TIMED_OUT)
  if (answer === TIMED_OUT) {
    // The connection is dropped because a late confirm would be mistaken for that of the next message.
    connection.drop()
    return ended(request, 'NO_ANSWER', 'no confirm in time')
  }
  if (answer === 'acked') return { type: 'ok', value: request.value }
  if (answer === 'returned') return ended(request, 'UNROUTABLE', `no queue takes '${messages.routingKey}'`)
  if (answer === 'nacked') return ended(request, 'NACKED', 'message nacked')
  return ended(request, 'CHANNEL_LOST', answer.lost)
}

/**
 * Publishes the messages and waits for all their confirms. The answer holds for every message that was not acknowledged, so one nack
 * outweighs any number of returns. A basic.return has no sequence number, and is recognised by its content.
 */
async function send(
  { channel }: Opened<ConfirmChannel>,
  { exchange, routingKey, values }: Messages,
  options: { readonly persistent: boolean; readonly mandatory: boolean },
  { window }: ClientRequest,
): Promise<Answer> {
  const confirmed = Promise.withResolvers<Answer>()
  const returned = new Set<string>()
  const onReturn = ({ content }: Message) => returned.add(content.toString())
  let [awaited, isNacked] = [values.length, false]
  // A race with the promise `lost` would leave a reaction on it for every message, for as long as the channel is open.
  const onError = (error: unknown) => confirmed.resolve({ lost: messageOf(error) })
  const onClose = () => confirmed.resolve({ lost: 'channel closed' })
  const onConfirm = (place: number, value: Json) => (error: unknown) => {
    if (error && messageOf(error) !== 'message nacked') return onError(error)
    if (error) isNacked = true
    else if (returned.size === 0 || !returned.has(JSON.stringify(value))) window?.acknowledge(place, [value])
    if (--awaited === 0) confirmed.resolve(isNacked ? 'nacked' : returned.size > 0 ? 'returned' : 'acked')
  }
  channel.on('return', onReturn).on('error', onError).on('close', onClose)
  try {
    for (const [place, value] of values.entries())
      channel.publish(exchange, routingKey, contentOf(value), options, onConfirm(place, value))
    return await confirmed.promise
  } finally {
    channel.off('return', onReturn).off('error', onError).off('close', onClose)
  }
}

export function queueOf({ f, key }: ClientRequest): string {
  invariant(key !== undefined, 'an operation on a queue names it by its key', { f })
  return key
}

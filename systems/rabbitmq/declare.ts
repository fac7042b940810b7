/**
 * Implements the client functions `declare` and `subscribe`. `declare` creates a durable queue of the configured type,
 * plus a dead-letter queue if that is enabled. `subscribe` also creates an exchange and binds the queue to it. Both
 * also succeed if everything already exists with the same arguments.
 */
import type { Channel } from 'amqplib'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import { settingsOf } from '../../harness/core/configuration.ts'
import { invariant, messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { ended } from './answers.ts'
import type { AmqpConnection } from './connection.ts'
import { deadLetterArguments, declareDeadLetters, hasDeadLetters } from './dead-letter.ts'
import { brokerVersion, deliveryLimit, type QueueArguments } from './delivery-limit.ts'
import { queueOf } from './publish.ts'

const TIMED_OUT = Symbol('timed out')

export function declare(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  endMs: number,
): Promise<Completion> {
  return make(connection, request, request.value, endMs, (channel) => assertQueue(channel, settings, queueOf(request)))
}

/** Declares the stream for the log that the request names. */
export function declareStream(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  endMs: number,
): Promise<Completion> {
  return make(connection, request, request.value, endMs, (channel) =>
    channel.assertQueue(queueOf(request), {
      durable: true,
      arguments: { ...usersArguments(settings), 'x-queue-type': 'stream' },
    }),
  )
}

export function subscribe(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  prefix: string,
  endMs: number,
): Promise<Completion> {
  const { exchange, pattern } = request.value as { readonly exchange?: Json; readonly pattern?: Json }
  invariant(
    typeof exchange === 'string' && typeof pattern === 'string',
    'subscribe is invoked with { exchange, pattern }',
  )
  const queue = queueOf(request)
  return make(connection, request, null, endMs, async (channel) => {
    // Each of the two exchanges is named after its type.
    await channel.assertExchange(prefix + exchange, exchange, { durable: true })
    await assertQueue(channel, settings, queue)
    await channel.bindQueue(queue, prefix + exchange, pattern)
  })
}

/** Runs a declaration on a separate channel, because the server closes the channel if it refuses. */
async function make(
  connection: AmqpConnection,
  request: ClientRequest,
  value: Json,
  endMs: number,
  ask: (channel: Channel) => Promise<unknown>,
): Promise<Completion> {
  const { channel, lost } = await connection.channel(endMs - performance.now())
  const asked = ask(channel).then(
    () => 'made' as const,
    (error: unknown) => ({ lost: messageOf(error) }),
  )
  const answer = await within(endMs - performance.now(), asked, TIMED_OUT)
  if (answer === TIMED_OUT) {
    connection.drop()
    return ended(request, 'NO_ANSWER', `no answer to ${request.f} in time`)
  }
  if (answer === 'made') {
    await within(
      endMs - performance.now(),
      channel.close().catch(() => {}),
      undefined,
    )
    return { type: 'ok', value }
  }
  const reason = await within(0, lost, answer.lost)
  return ended(request, REFUSAL.test(reason) ? 'REFUSED' : 'CHANNEL_LOST', reason)
}

/**
 * Matches a 4xx refusal in an amqplib error such as 'Operation failed: QueueDeclare; 406 (PRECONDITION-FAILED) with
 * message "..."'. The quoted part is ignored because it can hold any text.
 */
const REFUSAL = /^[^"]*\b4\d\d \([A-Z-]+\)/

async function assertQueue(channel: Channel, settings: Settings, queue: string): Promise<void> {
  if (hasDeadLetters(settings)) await declareDeadLetters(channel, queue)
  await channel.assertQueue(queue, {
    durable: true,
    arguments: queueArguments(settings, queue, brokerVersion(channel)),
  })
}

/** Returns the arguments with which a queue is declared. This function is exported for tests. */
export function queueArguments(settings: Settings, queue: string, version?: string): QueueArguments {
  const type = setting(settings, 'queue-type')
  if (type !== 'quorum') return { ...usersArguments(settings), 'x-queue-type': type }
  return {
    'x-queue-type': type,
    ...deliveryLimit(setting(settings, 'delivery-limit'), version),
    ...(hasDeadLetters(settings) ? deadLetterArguments(queue) : {}),
    ...usersArguments(settings),
  }
}

/** Parses numbers and booleans, as the broker checks types. A delivery limit of -1 depends on the version: see `deliveryLimit`. */
function usersArguments(settings: Settings): QueueArguments {
  const own = Object.entries(settingsOf('queue', settings))
    .filter(([key, value]) => key.startsWith('x-') && `${key}=${value}` !== 'x-delivery-limit=-1')
    .map(([key, value]) => [key, /^(0|-?[1-9]\d*|true|false)$/.test(value) ? JSON.parse(value) : value])
  return Object.fromEntries(own)
}

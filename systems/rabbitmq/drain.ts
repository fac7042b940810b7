/**
 * Implements the client function `drain`. It consumes from a queue, and then from its dead-letter queue, until no more
 * messages arrive. It then counts what is left in both. The queue's leader counts the ready messages, and the node's
 * management API counts those that are held by a consumer or are being dead-lettered. A held message may be requeued
 * later, so it is not lost.
 */

import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import type { Json } from '../../harness/core/json.ts'
import type { AmqpConnection } from './connection.ts'
import { consume } from './consume.ts'
import { deadLetterQueue, hasDeadLetters } from './dead-letter.ts'
import { queueOf } from './publish.ts'
import type { Consumption, DeliveryRow } from './receiver.ts'

const CREDIT = 500
const IDLE_MS = 300
/** This much of the deadline is reserved for counting the remaining messages at the end. */
const COUNTING_MS = 500
/** The client does not start consuming dead letters if less time than this is left. */
const LEAST_MS = 500

/**
 * Counts the messages of a queue that are not ready, because consumers hold them or they are being dead-lettered. It
 * rejects if the count is not available.
 */
export type Remainder = (queue: string, deadlineMs: number) => Promise<number>

type Remaining = { readonly ready: number | null; readonly held: number | null }

const UNKNOWN_COUNTS: Remaining = { ready: null, held: null }

/**
 * Drains a queue. In the result, `ready` and `held` count the remaining messages including dead letters, and are null
 * if the count was not available.
 */
export async function drain(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  remainder: Remainder | undefined,
  endMs: number,
): Promise<Completion> {
  const consumption = { credit: CREDIT, take: Number.MAX_SAFE_INTEGER, idleMs: IDLE_MS, crash: false }
  const received = await consume(connection, settings, request, consumption, endMs - COUNTING_MS)
  if ('type' in received) return received
  const queue = queueOf(request)
  if (!hasDeadLetters(settings))
    return {
      type: 'ok',
      value: { ...received, ...(await leftIn(connection, queue, remainder, endMs)) } as unknown as Json,
    }
  const letters = { ...request, key: deadLetterQueue(queue) }
  const deadLetters = await deadLettersIn(connection, settings, letters, consumption, endMs - COUNTING_MS)
  const left =
    deadLetters === undefined
      ? UNKNOWN_COUNTS
      : together(
          await leftIn(connection, queue, remainder, endMs),
          await leftIn(connection, letters.key, remainder, endMs),
        )
  return { type: 'ok', value: { ...received, deadLetters: deadLetters ?? [], ...left } as unknown as Json }
}

/**
 * Consumes the dead letters. Returns undefined if that fails or no time is left. It never throws, so the deliveries
 * from the main queue are always reported.
 */
async function deadLettersIn(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  consumption: Consumption,
  endMs: number,
): Promise<readonly DeliveryRow[] | undefined> {
  if (endMs - performance.now() < LEAST_MS) return undefined
  try {
    const received = await consume(connection, settings, request, consumption, endMs)
    return 'type' in received ? undefined : received.deliveries
  } catch {
    return undefined // No channel could be opened, so nothing was received.
  }
}

function together(a: Remaining, b: Remaining): Remaining {
  const sum = (x: number | null, y: number | null) => (x === null || y === null ? null : x + y)
  return { ready: sum(a.ready, b.ready), held: sum(a.held, b.held) }
}

async function leftIn(
  connection: AmqpConnection,
  queue: string,
  remainder: Remainder | undefined,
  endMs: number,
): Promise<Remaining> {
  if (performance.now() >= endMs) return UNKNOWN_COUNTS
  const [ready, held] = await Promise.all([
    readyIn(connection, queue, endMs),
    within(
      endMs - performance.now(),
      remainder?.(queue, endMs - performance.now()) ?? Promise.resolve(null),
      null,
    ).catch(() => null),
  ])
  return { ready, held }
}

async function readyIn(connection: AmqpConnection, queue: string, endMs: number): Promise<number | null> {
  try {
    const { channel } = await connection.channel(endMs - performance.now())
    const answer = await within(endMs - performance.now(), channel.checkQueue(queue), undefined)
    if (answer === undefined) connection.drop()
    else await within(endMs - performance.now(), channel.close(), undefined)
    return answer?.messageCount ?? null
  } catch {
    return null // The count is not available.
  }
}

/**
 * Implements the client function `consume`, which runs a push consumer on its own channel for the duration of the
 * operation. Its result lists every delivery with the time of receipt, the broker's redelivered flag, and whether it
 * was acknowledged.
 *
 * Received messages count as observed however the operation ends, so the outcome is `ok` and the field `ended` gives
 * the reason for the end. The outcome is an error only if nothing arrived and the server never confirmed the consumer.
 */
import type { Channel } from 'amqplib'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import { messageOf } from '../../harness/core/errors.ts'
import { ended } from './answers.ts'
import type { AmqpConnection } from './connection.ts'
import { queueOf } from './publish.ts'
import { type Consumption, type DeliveryRow, type End, Receiver } from './receiver.ts'

/** Consuming stops this long before the deadline, to leave time to close the channel and report the deliveries. */
const LEAD_MS = 300

export type Received = { readonly deliveries: readonly DeliveryRow[]; readonly ended: End }

export async function consume(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  consumption: Consumption,
  endMs: number,
): Promise<Completion | Received> {
  const { channel, lost } = await connection.channel(endMs - performance.now())
  const receiver = new Receiver(channel, consumption, setting(settings, 'ack') === 'auto')
  const begun = begin(channel, queueOf(request), consumption, receiver)
  const leftMs = () => endMs - LEAD_MS - performance.now()
  const start = await within(leftMs(), begun, 'no answer' as const)
  // The receiver is closed because it would otherwise acknowledge later deliveries that nobody records.
  if (typeof start !== 'object') receiver.close()
  if (start === 'no answer') connection.drop()
  if (typeof start !== 'object' && receiver.deliveries.length === 0)
    return start === 'no answer'
      ? ended(request, 'NO_ANSWER', 'no answer to basic.consume in time')
      : ended(request, 'CHANNEL_LOST', start)
  if (typeof start !== 'object') return { deliveries: receiver.deliveries, ended: 'lost' }
  const end = await within(leftMs(), Promise.race([receiver.end, lost.then((): End => 'lost')]), 'deadline' as const)
  receiver.stop()
  if (end === 'crashed') connection.drop()
  else if (end !== 'lost') await giveBack(connection, channel, mustCancel(settings) ? start.tag : undefined, endMs)
  receiver.close()
  return { deliveries: receiver.deliveries, ended: end }
}

/** Starts the consumer. Returns its tag, or the error message if it could not start. */
async function begin(
  channel: Channel,
  queue: string,
  { credit }: Consumption,
  receiver: Receiver,
): Promise<{ readonly tag: string } | string> {
  try {
    await channel.prefetch(credit)
    const { consumerTag } = await channel.consume(queue, (message) => receiver.take(message), { noAck: receiver.auto })
    return { tag: consumerTag }
  } catch (error) {
    return messageOf(error)
  }
}

/**
 * basic.cancel can make the broker hold a consumer's messages, which then cannot be judged. If the queue's leader is cut
 * off, it blocks the channel for net_ticktime + 5 s (rabbit_fifo_client, `cancel_checkout`). If the consumer's node dies
 * before the channel has closed, rabbit_fifo does not requeue them when that node returns. So a consumer only closes its
 * channel, unless a delivery that crosses the close could be lost: with automatic acknowledgements, or with a delivery limit.
 */
function mustCancel(settings: Settings): boolean {
  return setting(settings, 'ack') === 'auto' || setting(settings, 'delivery-limit') !== 'none'
}

/**
 * Closes the channel, which requeues unacknowledged messages. With a tag it first cancels that consumer, and deliveries
 * are still recorded until the server has processed the cancellation.
 */
async function giveBack(
  connection: AmqpConnection,
  channel: Channel,
  tag: string | undefined,
  endMs: number,
): Promise<void> {
  const closed = Promise.resolve(tag === undefined ? undefined : channel.cancel(tag)).then(() => channel.close())
  const isClosed = await within(
    endMs - LEAD_MS / 4 - performance.now(),
    closed.then(
      () => true,
      () => false,
    ),
    false,
  )
  if (!isClosed) connection.drop()
}

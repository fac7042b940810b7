/**
 * Reads a stream from a given offset over AMQP 0-9-1, with a temporary consumer. Each delivery carries its offset in a
 * header (rabbitmq.com/docs/4.0/streams, "Consuming").
 *
 * The reader acknowledges nothing. On a stream, acknowledgements only restore the consumer's credit, and a read never
 * takes more records than its initial credit.
 */
import type { Channel, ConsumeMessage } from 'amqplib'
import { within } from '../../harness/contracts/within.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { writtenNumber } from '../../harness/core/unreadable.ts'
import type { AmqpConnection } from './connection.ts'

/** One read returns at most this many records. */
const CREDIT = 1_000
/** This much of the deadline is reserved for closing the channel. */
const CLOSING_MS = 100

type Record = readonly [offset: number, value: Json]

/**
 * The result of a read. If it ended early, `problem` gives the reason, and the records received until then are still
 * valid.
 */
type Read = { readonly records: readonly Record[]; readonly problem?: string }

/** Reads a stream from offset `from` until no record has arrived for `idleMs`. Throws NotConnected. */
export async function read(
  connection: AmqpConnection,
  log: string,
  { from, idleMs }: { readonly from: number; readonly idleMs: number },
  endMs: number,
): Promise<Read> {
  const { channel, lost } = await connection.channel(endMs - performance.now())
  const records: Record[] = []
  const enough = Promise.withResolvers<string | undefined>()
  let idle: NodeJS.Timeout | undefined
  const restartIdleTimer = () => {
    clearTimeout(idle)
    idle = setTimeout(() => enough.resolve(undefined), idleMs)
  }
  let isOver = false
  const take = (message: ConsumeMessage | null) => {
    if (isOver) return
    if (message === null) return enough.resolve('the server ended the consumer')
    const offset: unknown = message.properties.headers?.['x-stream-offset']
    if (typeof offset !== 'number') return enough.resolve('a delivery without an offset')
    // The server delivers whole chunks, which may begin before the requested offset.
    if (offset >= from) records.push([offset, writtenNumber(message.content)])
    if (records.length >= CREDIT) enough.resolve(undefined)
    else restartIdleTimer()
  }
  const begun = begin(channel, log, from, take).then((problem) => {
    if (problem !== undefined) enough.resolve(problem)
    else if (records.length === 0) restartIdleTimer()
  })
  const problem = await within(
    endMs - CLOSING_MS - performance.now(),
    Promise.race([enough.promise, lost]),
    'not done in time',
  )
  isOver = true
  clearTimeout(idle)
  const isClosed = await within(
    endMs - performance.now(),
    begun
      .then(() => channel.close())
      .then(
        () => true,
        () => false,
      ),
    false,
  )
  if (!isClosed) connection.drop()
  return problem === undefined ? { records } : { records, problem }
}

/** Starts the consumer. Returns undefined on success, and the error message otherwise. */
async function begin(
  channel: Channel,
  log: string,
  from: number,
  take: (message: ConsumeMessage | null) => void,
): Promise<string | undefined> {
  try {
    await channel.prefetch(CREDIT)
    await channel.consume(log, take, { noAck: false, arguments: { 'x-stream-offset': from } })
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

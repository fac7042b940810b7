/**
 * Implements the client functions `send` and `poll` on a RabbitMQ stream, which is a queue from which reading removes
 * nothing. A record's offset is known only from its deliveries, not from the confirm. A record is sent once, and
 * outcomes.ts decides what a missing reply means.
 */

import type { ClientRequest, Completion, MessageWindow } from '../../harness/contracts/client.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import type { Json } from '../../harness/core/json.ts'
import { ended } from './answers.ts'
import type { AmqpConnection } from './connection.ts'
import { declareStream } from './declare.ts'
import { publish, queueOf } from './publish.ts'
import { read } from './stream-reader.ts'

/**
 * A poll ends after this long without a record. A busy server needs longer to deliver the first record, so each empty
 * poll doubles the wait.
 */
const IDLE_MS = 50
const IDLE_MS_MAX = 800

/** The state that a client keeps about its logs. It is lost when the client crashes. */
export type LogMemory = {
  /** The streams that are known to exist. */
  readonly made: Set<string>
  /** The offset at which the next poll of each log continues. */
  readonly positions: Map<string, number>
  /** The number of consecutive empty polls of each log. */
  readonly emptyPolls: Map<string, number>
}

/** Sends a record to a log, first declaring its stream unless that is known to exist. */
export async function send(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  memory: LogMemory,
  endMs: number,
): Promise<Completion> {
  const refused = await withStream(connection, settings, request, memory, endMs)
  if (refused !== undefined) return refused
  const window = request.window && { window: withoutOffsets(request.window) }
  const answer = await publish(connection, settings, { ...request, ...window }, endMs)
  return answer.type === 'ok' ? { type: 'ok', value: [null, request.value] } : answer
}

function withoutOffsets({ values, acknowledge }: MessageWindow): MessageWindow {
  const withoutOffset = (value: Json) => [null, value]
  return { values, acknowledge: (first, confirmed) => acknowledge(first, confirmed.map(withoutOffset)) }
}

export async function poll(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  memory: LogMemory,
  endMs: number,
): Promise<Completion> {
  const log = queueOf(request)
  if (request.value === 'after-crash') {
    connection.drop()
    memory.made.clear()
  }
  if (request.value !== 'next') memory.positions.delete(log)
  const refused = await withStream(connection, settings, request, memory, endMs)
  if (refused !== undefined) return refused
  const from = memory.positions.get(log) ?? 0
  const empty = memory.emptyPolls.get(log) ?? 0
  const idleMs = Math.max(IDLE_MS, Math.min(IDLE_MS * 2 ** empty, IDLE_MS_MAX, (endMs - performance.now()) / 2))
  const { records, problem } = await read(connection, log, { from, idleMs }, endMs)
  if (problem !== undefined && records.length === 0) return ended(request, 'NOT_POLLED', problem)
  const next = (records.at(-1)?.[0] ?? from - 1) + 1
  memory.positions.set(log, next)
  memory.emptyPolls.set(log, records.length === 0 ? empty + 1 : 0)
  return { type: 'ok', value: { from, next, records: records.map(([offset, value]) => [offset, value]) } }
}

/**
 * Declares the stream unless it is known to exist. Returns undefined on success, and otherwise the completion with
 * which the operation fails.
 */
async function withStream(
  connection: AmqpConnection,
  settings: Settings,
  request: ClientRequest,
  { made }: LogMemory,
  endMs: number,
): Promise<Completion | undefined> {
  const log = queueOf(request)
  if (made.has(log)) return undefined
  const { type, error } = await declareStream(connection, settings, request, endMs)
  if (type !== 'ok') return ended(request, 'NO_STREAM', error?.message ?? 'not declared')
  made.add(log)
  return undefined
}

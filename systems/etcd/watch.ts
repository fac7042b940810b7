/**
 * Implements the client function `watch`, which watches all registers with a prefix from a given revision for the
 * duration of the operation. Its result holds every event and progress notification with the time of receipt.
 */

import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import type { Connection } from './connection.ts'
import { WATCH, type WatchResponse } from './messages.ts'

/** A watch ends early, before it reaches `until`, once it has received this many events and progress notifications. */
export const RECEIVED_MAX = 10_000
/** A watch stops this long before the operation's deadline, so that it can report its events in time. */
export const LEAD_MS = 100

/** The responses that a watch has received. Revisions are etcd's, and times are in ms since the watch was requested. */
type Received = {
  created: number | null
  canceled: string | null
  readonly events: [revision: number, key: string, timeMs: number][]
  readonly progress: [revision: number, timeMs: number][]
}

/**
 * Runs a watch for the value { prefix, start, until }. It completes as `ok` with the received events once revision
 * `until` is reached or the deadline is near. A watch changes nothing, so it completes as `fail` on any error, or if
 * the server never replies.
 */
export async function watch(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  const { prefix, start, until } = parameters(request.value)
  const received: Received = { created: null, canceled: null, events: [], progress: [] }
  const key = Buffer.from(`r/${prefix}`)
  const began = process.hrtime.bigint()
  const create_request = { key, range_end: endOfPrefix(key), start_revision: start, progress_notify: true }
  const error = await connection.follow(WATCH, { create_request }, Math.max(1, deadlineMs - LEAD_MS), (response) => {
    const revision = note(received, response, Number(process.hrtime.bigint() - began) / 1e6)
    const isFull = received.events.length + received.progress.length >= RECEIVED_MAX
    return revision >= until || received.canceled !== null || isFull ? 'enough' : 'more'
  })
  if (error !== undefined)
    return { type: 'fail', value: request.value, error: { code: error.code, message: error.details } }
  if (received.created === null && received.canceled === null)
    return { type: 'fail', value: request.value, error: { code: 'NO_ANSWER', message: 'the watch was never created' } }
  return { type: 'ok', value: received as unknown as Json }
}

/**
 * Records a watch response and returns the highest revision that the watch has reached. Returns 0 for the response that
 * confirms the watch's creation.
 */
function note(received: Received, response: WatchResponse, timeMs: number): number {
  const current = Number(response.header?.revision ?? 0)
  const time = Math.round(timeMs)
  if (response.canceled) received.canceled = response.cancel_reason
  if (response.created) {
    received.created = current
    return 0
  }
  for (const { kv } of response.events)
    if (kv !== null) received.events.push([Number(kv.mod_revision), kv.key.toString().replace(/^r\//, ''), time])
  if (response.events.length === 0 && !response.canceled) {
    received.progress.push([current, time])
    return current
  }
  return received.events.at(-1)?.[0] ?? 0
}

function parameters(value: Json): { readonly prefix: string; readonly start: number; readonly until: number } {
  const { prefix, start, until } = value as { prefix?: Json; start?: Json; until?: Json }
  invariant(
    typeof prefix === 'string' && typeof start === 'number' && typeof until === 'number',
    'a watch is invoked with { prefix, start, until }',
  )
  return { prefix, start, until }
}

/** Returns the first key after all keys with this prefix. etcd expresses a prefix as a range that ends there. */
export function endOfPrefix(prefix: Buffer): Buffer {
  const end = Buffer.from(prefix)
  end[end.length - 1] = (end.at(-1) ?? 0) + 1
  return end
}

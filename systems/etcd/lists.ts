/**
 * Implements lists of integers for the set workload. Each list is one etcd key that holds the whole list as JSON. An
 * append sends two requests within one deadline: a linearizable read, then a transaction that writes the longer list if
 * the key's mod_revision is unchanged. Jepsen's etcd set test does the same in a retry loop, but this client never
 * retries.
 */

import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { UNREADABLE, writtenNumber } from '../../harness/core/unreadable.ts'
import { complete, failed, malformed, nothingWritten, revisionOf, storedValue } from './answers.ts'
import type { Connection } from './connection.ts'
import { type KeyValue, RANGE, TXN } from './messages.ts'

export async function readList(
  connection: Connection,
  request: ClientRequest,
  serializable: boolean,
  deadlineMs: number,
): Promise<Completion> {
  const reply = await connection.call(RANGE, { key: keyOf(request), serializable }, deadlineMs)
  return complete(request, reply, ({ kvs }) => versionedList(kvs))
}

/**
 * Appends an element to a list. The outcome is `fail` if the initial read fails, because no write was sent, or if the
 * list changed before the write.
 */
export async function append(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  const { value } = request
  const key = keyOf(request)
  const endMs = Date.now() + deadlineMs
  const read = await connection.call(RANGE, { key, serializable: false }, deadlineMs)
  if (read.type === 'failed') return nothingWritten(value, read.error.code, read.error.details)
  const [revision, items] = versionedList(read.response.kvs)
  if (items.includes(UNREADABLE)) return nothingWritten(value, 'MALFORMED_ANSWER', JSON.stringify(read.response))
  const leftMs = endMs - Date.now()
  if (leftMs < 1) return nothingWritten(value, 'NO_TIME_LEFT', 'the read before the write took the whole deadline')
  const reply = await connection.call(TXN, putIfUnchanged(key, revision, [...items, value]), leftMs)
  if (reply.type === 'failed') return failed(request, reply.error)
  const made = revisionOf(reply.response.header)
  if (made === undefined) return malformed(request, reply.response)
  return reply.response.succeeded
    ? { type: 'ok', value: [made, value] }
    : nothingWritten(value, 'COMPARE_FAILED', 'the list changed between the read and the write')
}

function keyOf({ f, key }: ClientRequest): Buffer {
  invariant(key !== undefined, 'an operation on a list names its key', { f })
  return Buffer.from(`a/${key}`)
}

/**
 * Builds a transaction that writes the list if the key's mod_revision is unchanged. A missing key has mod_revision 0.
 */
function putIfUnchanged(key: Buffer, revision: number, items: readonly Json[]) {
  return {
    compare: [{ result: 'EQUAL', target: 'MOD', key, mod_revision: String(revision) }],
    success: [{ request_put: { key, value: Buffer.from(JSON.stringify(items)) } }],
    failure: [],
  } as const
}

/** Returns [mod_revision, items], or [0, []] if the key was never written. A corrupt list has the single item UNREADABLE. */
function versionedList([found]: readonly KeyValue[]): [number, readonly number[]] {
  if (found === undefined) return [0, []]
  const revision = writtenNumber(found.mod_revision)
  const items = storedValue(found)
  const isWhole = revision !== UNREADABLE && Array.isArray(items) && items.every((item) => item > 0)
  return [revision, isWhole ? items : [UNREADABLE]]
}

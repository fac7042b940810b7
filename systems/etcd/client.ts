/**
 * Implements the client of one etcd node. A read, write or cas of one key is a single gRPC call. The client also
 * supports lists (lists.ts), transactions (transactions.ts), changes and watches (changes.ts, watch-stream.ts),
 * compaction and defragmentation. It never retries, and only outcomes.ts decides whether an error means `fail` or
 * `info`.
 *
 * Every returned revision belongs to the operation itself, since a separate call would return a later revision. A range
 * reports its mod_revision. A put or transaction reports the revision in its header, which etcd sets when it applies
 * the request (etcdserver/txn/txn.go). api/v3rpc/header.go substitutes the store's current revision only where that is
 * 0.
 */

import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import { invariant } from '../../harness/core/errors.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import { UNREADABLE, writtenNumber } from '../../harness/core/unreadable.ts'
import { CHANGE, WATCH_STREAM } from '../../harness/core/watch.ts'
import { complete, revisionOf, safeInteger } from './answers.ts'
import { ballastOf } from './ballast.ts'
import { change, WATCHED_KEYS } from './changes.ts'
import { Connection } from './connection.ts'
import { invokeLease, LEASE_FUNCTIONS } from './leases.ts'
import { append, readList } from './lists.ts'
import { LOCK_FUNCTIONS, LockClient, type Recipe } from './lock.ts'
import { COMPACT, DEFRAGMENT, DELETE, type KeyValue, PUT, RANGE, TXN } from './messages.ts'
import { transact } from './transactions.ts'
import { watch } from './watch.ts'
import { watchStream } from './watch-stream.ts'

/**
 * A linearizable read is confirmed by the leader. A serializable read uses the node's own state, which may be stale.
 */
export type ReadMode = 'linearizable' | 'serializable'

/** Opens a client for the etcd server at `target`, which is an address with a port. */
export function openClient(target: string, reads: ReadMode, recipe: Recipe = 'lock', hasBallast = false): AsyncClient {
  const connection = new Connection(target)
  const lock = new LockClient(connection, recipe)
  const sendBallast = hasBallast ? ballastOf(connection) : undefined

  async function invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    const { f, value } = request
    sendBallast?.(deadlineMs)
    const call = CALLS.get(f)
    if (call !== undefined) return call(connection, request, deadlineMs)
    if (f === TRANSACTION) return transact(connection, request, reads === 'serializable', deadlineMs)
    if (LOCK_FUNCTIONS.includes(f)) return lock.invoke(request, deadlineMs)
    if (LEASE_FUNCTIONS.includes(f)) return invokeLease(connection, request, deadlineMs)
    if (f === 'read-list') return readList(connection, request, reads === 'serializable', deadlineMs)
    const key = Buffer.from(`r/${keyOf(request)}`)
    if (f === 'read' || f === 'read-local') {
      const serializable = f === 'read-local' || reads === 'serializable'
      const reply = await connection.call(RANGE, { key, serializable }, deadlineMs)
      return complete(request, reply, (range) => versioned(range.kvs))
    }
    if (f === 'write') {
      const reply = await connection.call(PUT, { key, value: bytesOf(value) }, deadlineMs)
      return complete(request, reply, (put) => {
        const revision = revisionOf(put.header)
        return revision === undefined ? undefined : [revision, value]
      })
    }
    if (f === 'write-after-range' || f === 'slow-write') {
      const reply = await connection.call(
        TXN,
        (f === 'slow-write' ? slowWrite : writeAfterRange)(key, value),
        deadlineMs,
      )
      return complete(request, reply, ({ header }) => {
        const revision = revisionOf(header)
        return revision === undefined ? undefined : [revision, value]
      })
    }
    const reply = await connection.call(TXN, compareAndSet(key, value), deadlineMs)
    return complete(request, reply, ({ header, succeeded, responses }) => {
      if (!succeeded) {
        const seen = versioned(responses[0]?.response_range?.kvs)
        return seen === undefined ? undefined : { applied: false, seen }
      }
      const revision = revisionOf(header)
      return revision === undefined ? undefined : { applied: true, revision }
    })
  }

  return {
    invoke,
    async close() {
      lock.close()
      connection.close()
    },
  }
}

const CALLS = new Map([
  ['append', append],
  ['watch', watch],
  [WATCH_STREAM, watchStream],
  [CHANGE, change],
  ['delete', deleteKey],
  ['compact', compact],
  ['start-compaction', compact],
  ['defragment', defragment],
])

async function deleteKey(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  const reply = await connection.call(DELETE, { key: Buffer.from(`r/${keyOf(request)}`) }, deadlineMs)
  return complete(request, reply, ({ header, deleted }) => {
    const revision = revisionOf(header)
    return revision === undefined ? undefined : [revision, Number(deleted)]
  })
}

async function compact(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  const compaction = { revision: Number(request.value), physical: request.f === 'compact' }
  return complete(request, await connection.call(COMPACT, compaction, deadlineMs), () => request.value)
}

async function defragment(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  return complete(request, await connection.call(DEFRAGMENT, {}, deadlineMs), () => null)
}

const KEYED: readonly string[] = ['read', 'read-local', 'write', 'write-after-range', 'slow-write', 'cas', 'delete']

function keyOf({ f, key }: ClientRequest): string {
  invariant(KEYED.includes(f), 'the workload uses only functions that the system names', {
    f,
  })
  invariant(key !== undefined, 'an operation on a register names its key', { f })
  return key
}

/**
 * Builds a transaction that writes `to` if the key's value is `from`. Otherwise it reads the key, so that a failed cas
 * reports the value that it saw.
 */
function compareAndSet(key: Buffer, value: Json) {
  invariant(Array.isArray(value) && value.length === 2, 'cas is invoked with [from, to]')
  const [from, to] = value as readonly Json[]
  return {
    compare: [{ result: 'EQUAL', target: 'VALUE', key, value: bytesOf(from) }],
    success: [{ request_put: { key, value: bytesOf(to) } }],
    failure: [{ request_range: { key, serializable: false } }],
  } as const
}

/**
 * Builds a transaction that reads the key at revision 1 and then writes it. etcd rejects it if that revision has been
 * compacted.
 */
function writeAfterRange(key: Buffer, value: Json) {
  return {
    compare: [],
    success: [
      { request_range: { key, serializable: false, revision: 1 } },
      { request_put: { key, value: bytesOf(value) } },
    ],
    failure: [],
  } as const
}

/** The number of comparisons in a slow write stays below etcd's default for --max-txn-ops. */
const COMPARISONS = 100

/**
 * Builds a write that etcd is slow to apply. Each of its comparisons reads all keys from w/ on, and holds if each was
 * written exactly once. The key is written whether the comparisons hold or not.
 */
function slowWrite(key: Buffer, value: Json) {
  const all = { key: Buffer.from(WATCHED_KEYS), range_end: Buffer.of(0) }
  const compare = Array.from(
    { length: COMPARISONS },
    () => ({ ...all, result: 'EQUAL', target: 'VERSION', version: 1 }) as const,
  )
  const write = [{ request_put: { key, value: bytesOf(value) } }]
  return { compare, success: write, failure: write }
}

function bytesOf(value: Json | undefined): Buffer {
  invariant(typeof value === 'number' && Number.isSafeInteger(value), 'a register holds integers')
  return Buffer.from(String(value))
}

/** Returns the key's [mod_revision, value], or [0, null] if the key was never written. */
function versioned(kvs: readonly KeyValue[] | undefined): [number, Json] | undefined {
  if (kvs === undefined) return undefined
  const [found] = kvs
  if (found === undefined) return [0, null]
  const revision = safeInteger(found.mod_revision)
  return revision === undefined ? [UNREADABLE, UNREADABLE] : [revision, writtenNumber(found.value)]
}

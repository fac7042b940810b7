/**
 * Lets the client check see what an etcd server really did with a key, over a separate connection. It counts a key's
 * changes by its version, which starts at 1 and grows by one with each write (api/mvccpb/kv.proto).
 */

import { isDeepStrictEqual } from 'node:util'
import type { PreparedOperation, ServerView } from '../../harness/contracts/checked-client.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import { CHANGE, type StreamResult, WATCH_STREAM } from '../../harness/core/watch.ts'
import { serverLost } from '../server-lost.ts'
import { WATCHED_KEYS } from './changes.ts'
import { Connection, type Reply } from './connection.ts'
import { invokeLease, LEASE_FUNCTIONS } from './leases.ts'
import { PUT, RANGE } from './messages.ts'
import { storedKey } from './transaction-plan.ts'

const DEADLINE_MS = 10_000

/** Describes where a client stores its keys and how it formats its results. */
type Layout = {
  readonly prefix: (f: string) => string
  /** Extracts the value that a read saw from the read's completion. */
  readonly read: (value: Json) => Json | undefined
  readonly casApplied: (value: Json) => boolean
}

/** ordeal's own client (client.ts) stores registers under r/ and lists under a/. Its reads return [revision, value]. */
const ADAPTER: Layout = {
  prefix: (f) => (isListFunction(f) ? 'a/' : 'r/'),
  read: (value) => (Array.isArray(value) ? value[1] : undefined),
  casApplied: (value) => (value as { readonly applied?: Json } | null)?.applied === true,
}

/** A user's own client uses keys without a prefix. Its reads return the plain value, as a number or as text. */
const PLAIN: Layout = { prefix: () => '', read: (value) => value, casApplied: () => true }

export function adapterView(target: string): ServerView {
  return viewOf(target, ADAPTER)
}

export function plainView(target: string): ServerView {
  return viewOf(target, PLAIN)
}

function isListFunction(f: string): boolean {
  return f === 'append' || f === 'read-list'
}

const WITHOUT_VALUE: readonly string[] = ['write', 'write-after-range', 'slow-write', 'append', CHANGE]

function viewOf(target: string, layout: Layout): ServerView {
  const connection = new Connection(target)
  /** For each prepared key, this holds its name on the server and the number of changes made during preparation. */
  const prepared = new Map<string, { readonly key: Buffer; readonly changes: number }>()
  let written = 0

  async function prepare(f: string, name: string): Promise<PreparedOperation> {
    if (LEASE_FUNCTIONS.includes(f)) {
      prepared.set(name, { key: Buffer.from(`l/${name}`), changes: f === 'grant' ? 0 : 1 })
      return prepareLease(connection, f, name)
    }
    // Each operation gets a unique value, so that a reply that belongs to another operation can be detected.
    const value = ++written
    if (f === TRANSACTION) return prepareTransaction(name, value)
    const key = Buffer.from(`${f === CHANGE || f === WATCH_STREAM ? WATCHED_KEYS : layout.prefix(f)}${name}`)
    const isPut = !WITHOUT_VALUE.includes(f)
    prepared.set(name, { key, changes: isPut ? 1 : 0 })
    if (!isPut) return { value: f === CHANGE ? { writes: [[name, value]] } : value, isRight: () => true }
    const stored = Buffer.from(f === 'read-list' ? JSON.stringify([value]) : String(value))
    const { header } = answerOf(await connection.call(PUT, { key, value: stored }, DEADLINE_MS))
    const revision = Number(header?.revision)
    if (f === 'cas') return { value: [value, ++written], isRight: layout.casApplied }
    return (
      afterPut(f, name, revision) ?? { value: null, isRight: (seen) => String(layout.read(seen)) === String(value) }
    )
  }

  /**
   * Prepares an etcd transaction that appends to a list and reads it back. The key is a name instead of the usual
   * integer, because the proxy recognises requests by that name.
   */
  function prepareTransaction(key: string, element: number): PreparedOperation {
    prepared.set(key, { key: storedKey(key), changes: 0 })
    const append = ['append', key, element]
    return {
      value: [append, ['r', key, null]],
      isRight: (seen) => isDeepStrictEqual(seen, [append, ['r', key, [element]]]),
    }
  }

  async function effects(name: string): Promise<number> {
    const { key, changes } = prepared.get(name) ?? { key: Buffer.from(name), changes: 0 }
    const { kvs } = answerOf(await connection.call(RANGE, { key, serializable: false }, DEADLINE_MS))
    return Number(kvs[0]?.version ?? 0) - changes
  }

  return { prepare, effects, close: () => connection.close() }
}

/** Prepares an operation on a key that was written at `revision`. Returns undefined for a read. */
function afterPut(f: string, key: string, revision: number): PreparedOperation | undefined {
  switch (f) {
    case 'compact':
    case 'start-compaction':
      return { value: revision, isRight: () => true }
    case 'defragment':
      return { value: null, isRight: () => true }
    case 'delete':
      return { value: null, isRight: (seen) => Array.isArray(seen) && seen[1] === 1 }
    case 'watch':
      return { value: { prefix: key, start: revision, until: revision }, isRight: (seen) => sees(seen, key, revision) }
    case WATCH_STREAM:
      return {
        value: { watches: [{ key, start: revision }], ms: DEADLINE_MS, until: revision },
        // A watch stream that ends early still completes as `ok`, with the messages that it received.
        isRight: (seen) =>
          (seen as StreamResult).watches.every(({ messages }) => messages.every((each) => sees(each, key, revision))),
      }
    default:
      return undefined
  }
}

async function prepareLease(connection: Connection, f: string, key: string): Promise<PreparedOperation> {
  const ttlMs = 3_600_000
  const isRight = (seen: Json) => seen === (f === 'exists' ? true : ttlMs)
  if (f === 'grant') return { value: ttlMs, isRight }
  const { error } = await invokeLease(connection, { f: 'grant', key, value: ttlMs }, DEADLINE_MS)
  if (error !== undefined) throw serverLost(`the server grants no lease: ${error.message}`)
  return { value: null, isRight }
}

function answerOf<Response>(reply: Reply<Response>): Response {
  if (reply.type === 'answered') return reply.response
  const { code, details } = reply.error
  throw serverLost(`the server does not answer past the proxy: ${code} ${details}`)
}

function sees(value: Json, key: string, revision: number): boolean {
  const { events = [] } = value as { readonly events?: readonly (readonly Json[])[] }
  return events.some(([at, name]) => at === revision && name === key)
}

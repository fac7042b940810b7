/**
 * Implements the client function `change`, which puts and deletes keys under w/ in one transaction and returns their
 * previous values.
 */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Change, Version } from '../../harness/core/watch.ts'
import { complete, revisionOf, safeInteger } from './answers.ts'
import type { Connection } from './connection.ts'
import { type KeyValue, type RequestOp, TXN } from './messages.ts'

export const WATCHED_KEYS = 'w/'
/** A value that no client can have written is cut to this many characters. */
const SHOWN_CHARACTERS = 64

export async function change(connection: Connection, request: ClientRequest, deadlineMs: number): Promise<Completion> {
  const { writes, valueBytes = 0 } = request.value as Change
  const success = writes.map(([name, value]): RequestOp => {
    const key = Buffer.from(WATCHED_KEYS + name)
    return value === null
      ? { request_delete_range: { key, prev_kv: true } }
      : { request_put: { key, value: Buffer.from(String(value).padEnd(valueBytes)), prev_kv: true } }
  })
  const reply = await connection.call(TXN, { compare: [], success, failure: [] }, deadlineMs)
  return complete(request, reply, ({ header, responses }) => {
    const revision = revisionOf(header)
    if (revision === undefined || responses.length !== writes.length) return undefined
    const replaced = responses.map((each) => each.response_put?.prev_kv ?? each.response_delete_range?.prev_kvs[0])
    return { revision, previous: replaced.map((old) => (old === undefined ? null : versionOf(old))) }
  })
}

export function versionOf({ mod_revision, value }: KeyValue): Version {
  const text = value.toString().trimEnd()
  return [Number(mod_revision), safeInteger(text) ?? text.slice(0, SHOWN_CHARACTERS)]
}

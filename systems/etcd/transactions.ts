/**
 * Runs the statements of a transaction as one Txn request. etcd can neither append nor increment, so for those
 * statements the client reads the keys first, and the Txn checks that their revisions are unchanged. Each request is
 * sent once, and both share one deadline.
 */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { Statement } from '../../harness/core/isolation.ts'
import type { Json } from '../../harness/core/json.ts'
import { UNREADABLE } from '../../harness/core/unreadable.ts'
import { isWrite, type Value } from '../statement-values.ts'
import { failed, malformed, nothingWritten, revisionOf, storedValue } from './answers.ts'
import type { Connection } from './connection.ts'
import { type RangeResponse, TXN, type TxnCompare, type TxnResponse } from './messages.ts'
import { keysToReadFirst, planOf, storedKey, type TxnLayout } from './transaction-plan.ts'

type Before = { readonly values: Map<number, Value>; readonly compare: TxnCompare[] }

/**
 * Runs a transaction. With `serializable`, the node may answer a read-only transaction from its own, possibly stale,
 * state.
 */
export async function transact(
  connection: Connection,
  request: ClientRequest,
  serializable: boolean,
  deadlineMs: number,
): Promise<Completion> {
  const statements = request.value as readonly Statement[]
  const endMs = Date.now() + deadlineMs
  const before = await readFirst(connection, statements, deadlineMs)
  if ('type' in before) return before
  const leftMs = endMs - Date.now()
  if (leftMs < 1) return nothingWritten(statements, 'NO_TIME_LEFT', 'the read before the write took the whole deadline')
  const isReadOnly = !statements.some(isWrite)
  const plan = planOf(statements, before.values, serializable && isReadOnly)
  const reply = await connection.call(TXN, { compare: before.compare, success: plan.ops, failure: [] }, leftMs)
  if (reply.type === 'failed')
    return isReadOnly ? nothingWritten(statements, reply.error.code, reply.error.details) : failed(request, reply.error)
  return completionOf(request, plan, reply.response)
}

async function readFirst(
  connection: Connection,
  statements: readonly Statement[],
  deadlineMs: number,
): Promise<Before | Completion> {
  const keys = keysToReadFirst(statements)
  const before: Before = { values: new Map(), compare: [] }
  if (keys.length === 0) return before
  const success = keys.map((key) => ({ request_range: { key: storedKey(key), serializable: false } }))
  const reply = await connection.call(TXN, { compare: [], success, failure: [] }, deadlineMs)
  if (reply.type === 'failed') return nothingWritten(statements, reply.error.code, reply.error.details)
  for (const [at, key] of keys.entries()) {
    const range = reply.response.responses[at]?.response_range
    const value = range && valueIn(range)
    const isList = statements.some(([f, of]) => f === 'append' && of === key)
    if (value === UNREADABLE || (value !== null && !(isList ? Array.isArray(value) : typeof value === 'number')))
      return nothingWritten(statements, 'MALFORMED_ANSWER', JSON.stringify(reply.response))
    before.values.set(key, value as Value)
    before.compare.push({
      result: 'EQUAL',
      target: 'MOD',
      key: storedKey(key),
      mod_revision: range?.kvs[0]?.mod_revision ?? '0',
    })
  }
  return before
}

function completionOf(request: ClientRequest, { results }: TxnLayout, response: TxnResponse): Completion {
  if (revisionOf(response.header) === undefined) return malformed(request, response)
  if (!response.succeeded)
    return nothingWritten(request.value, 'COMPARE_FAILED', 'a key changed between the read and the write')
  const value = results.map(({ statement, op }): Json | undefined => {
    if (op === undefined) return statement
    const range = response.responses[op]?.response_range
    return range && ['r', statement[1], valueIn(range)]
  })
  return value.every((each) => each !== undefined) ? { type: 'ok', value } : malformed(request, response)
}

function valueIn({ kvs: [found] }: RangeResponse): Json {
  return found === undefined ? null : storedValue(found)
}

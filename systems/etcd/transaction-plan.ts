/**
 * Translates statements into the operations of one etcd transaction. Each key has the prefix t/ and holds JSON. etcd
 * rejects two puts of the same key in one transaction, so only the last write of a key is sent, and the client itself
 * answers the reads between those writes.
 */
import type { Statement } from '../../harness/core/isolation.ts'
import type { LoggedWrite } from '../../harness/core/raft/log.ts'
import { isWrite, type Value, valueAfter } from '../statement-values.ts'
import type { RequestOp } from './messages.ts'

export type TxnLayout = {
  readonly ops: readonly RequestOp[]
  /**
   * There is one result for each statement. For a read that etcd answers, `op` is the index of its range request in
   * `ops`.
   */
  readonly results: readonly { readonly statement: Statement; readonly op?: number }[]
}

export function storedKey(key: number | string): Buffer {
  return Buffer.from(`t/${key}`)
}

/** Returns the keys whose new value depends on their old value. */
export function keysToReadFirst(statements: readonly Statement[]): readonly number[] {
  return [...new Set(statements.filter(([f]) => f === 'append' || f === 'inc').map(([, key]) => key))]
}

/**
 * Plans the etcd operations for the statements. `before` holds the current values of the keys that `keysToReadFirst`
 * returned.
 */
export function planOf(
  statements: readonly Statement[],
  before: ReadonlyMap<number, Value>,
  serializable: boolean,
): TxnLayout {
  const ops: RequestOp[] = []
  const unsent = new Map<number, Value>()
  const results = statements.map((statement, at): TxnLayout['results'][number] => {
    const [, key] = statement
    const own = unsent.get(key)
    if (!isWrite(statement)) {
      if (own !== undefined) return { statement: ['r', key, own] }
      ops.push({ request_range: { key: storedKey(key), serializable } })
      return { statement, op: ops.length - 1 }
    }
    const value = valueAfter(own ?? before.get(key) ?? null, statement)
    if (statements.slice(at + 1).some((later) => isWrite(later) && later[1] === key)) unsent.set(key, value)
    else {
      unsent.delete(key)
      ops.push({ request_put: { key: storedKey(key), value: Buffer.from(JSON.stringify(value)) } })
    }
    return { statement }
  })
  return { ops, results }
}

/**
 * Returns the write that identifies this transaction in etcd's Raft log. Returns undefined for a transaction with a
 * comparison, because the log contains such a transaction even if it failed.
 */
export function loggedWrite(statements: readonly Statement[]): LoggedWrite | undefined {
  const last = statements.findLast(isWrite)
  if (last === undefined || keysToReadFirst(statements).length > 0) return undefined
  return { key: storedKey(last[1]).toString(), value: String(last[2]) }
}

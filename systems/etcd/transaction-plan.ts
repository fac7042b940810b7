/**
 * Translates statements to the operations of one etcd transaction. Each key lies under t/ and holds JSON.
 * etcd refuses two puts of a key in one transaction, so only the last write of a key is sent, and the client answers the reads
 * between those writes itself.
 */
import type { Statement } from '../../harness/core/isolation.ts'
import type { LoggedWrite } from '../../harness/core/raft/log.ts'
import { isWrite, type Value, valueAfter } from '../statement-values.ts'
import type { RequestOp } from './messages.ts'

export type Plan = {
  readonly ops: readonly RequestOp[]
  /** One for each statement. `op` is the place of the range that answers a read. */
  readonly results: readonly { readonly statement: Statement; readonly op?: number }[]
}

export function storedKey(key: number | string): Buffer {
  return Buffer.from(`t/${key}`)
}

/** The keys whose new value depends on the old one. */
export function keysToReadFirst(statements: readonly Statement[]): readonly number[] {
  return [...new Set(statements.filter(([f]) => f === 'append' || f === 'inc').map(([, key]) => key))]
}

/** `before` has the values of `keysToReadFirst`. */
export function planOf(
  statements: readonly Statement[],
  before: ReadonlyMap<number, Value>,
  serializable: boolean,
): Plan {
  const ops: RequestOp[] = []
  const unsent = new Map<number, Value>()
  const results = statements.map((statement, at): Plan['results'][number] => {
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

/** A write by which the log shows the transaction. One with a comparison has none: the log holds it even if it failed. */
export function loggedWrite(statements: readonly Statement[]): LoggedWrite | undefined {
  const last = statements.findLast(isWrite)
  if (last === undefined || keysToReadFirst(statements).length > 0) return undefined
  return { key: storedKey(last[1]).toString(), value: String(last[2]) }
}

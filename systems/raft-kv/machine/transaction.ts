/**
 * Executes transactions of micro-operations. A transaction is a single log entry, so it is atomic and strictly
 * serializable.
 *
 * An applied transaction returns { applied: true, revision, ops }, where `revision` is the store's new revision. As
 * Elle expects, each read in `ops` carries its result: a register's value, a list's items, or null for a key that was
 * never written. A refused transaction returns { applied: false, failed: [compare, ...] }, which lists each failed
 * comparison with the value that it saw. A transaction that was sent as statements returns only its statements.
 */
import type { Json } from '../../../harness/core/json.ts'
import type { Compare, TxnCommand } from './command.ts'
import type { Executed } from './execute.ts'
import type { MachineRules } from './rules.ts'
import { type KvStore, withAppended, withRegister } from './store.ts'

export function executeTransaction(
  before: KvStore,
  index: number,
  transaction: TxnCommand,
  rules: MachineRules,
): Executed {
  const { compares, ops } = transaction
  const failed: Json[] = []
  for (const compare of compares) {
    const seen = seenBy(before, compare)
    if (seen !== compare[2]) failed.push([compare[0], compare[1], seen])
  }
  if (failed.length > 0) return { store: before, value: { applied: false, failed } }
  let store = before
  const done: (readonly [f: string, key: string, value: Json])[] = []
  for (const op of ops) {
    const [f, key, value] = op
    const base = rules.changedInTransaction(store, before)
    if (f === 'w') store = withRegister(base, index, key, value)
    else if (f === 'inc') store = withRegister(base, index, key, (base.registers.get(key)?.value ?? 0) + value)
    else if (f === 'append') store = withAppended(base, index, key, value)
    done.push(f === 'r' ? ['r', key, current(rules.seenInTransaction(store, before), key)] : op)
  }
  if (transaction.asStatements) return { store, value: done.map(([f, key, value]) => [f, Number(key), value]) }
  return { store, value: { applied: true, revision: store.revision, ops: done } }
}

function seenBy(store: KvStore, [what, key]: Compare): number | null {
  if (what === 'value') return store.registers.get(key)?.value ?? null
  return (store.lists.get(key) ?? store.registers.get(key))?.revision ?? 0
}

function current(store: KvStore, key: string): Json {
  return store.lists.get(key)?.items ?? store.registers.get(key)?.value ?? null
}

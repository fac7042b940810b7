/**
 * Defines the read-only queries of the state machine.
 *
 * | query     | result                                                                                    |
 * |-----------|-------------------------------------------------------------------------------------------|
 * | read      | [revision, value], or [0, null] if the register was never written                         |
 * | read-list | [revision, items], or [0, []] if nothing was appended                                     |
 * | read-txn  | the same as for a transaction (transaction.ts)                                            |
 * | holder    | [owner, fencing token], or null if the lock is free                                       |
 * | watch     | { events: [[revision, value], ...], next }, or { compacted: floor } if events are missing |
 */
import type { Json } from '../../../harness/core/json.ts'
import type { TxnCommand } from './command.ts'
import { eventsSince, holderOf, readList, readRegister } from './reads.ts'
import { MACHINE_RULES } from './rules.ts'
import type { KvStore } from './store.ts'
import { executeTransaction } from './transaction.ts'

export type Query =
  | { readonly type: 'read'; readonly key: string }
  | { readonly type: 'read-list'; readonly key: string }
  /** A read-only transaction. All its `ops` must be reads. */
  | ({ readonly type: 'read-txn' } & Omit<TxnCommand, 'type'>)
  | { readonly type: 'holder'; readonly lock: string }
  /** A watch returns the key's changes from `revision` (inclusive) on. */
  | { readonly type: 'watch'; readonly key: string; readonly revision: number }

/** Answers a query. The cost is logarithmic in the number of keys, except that a watch scans all retained events. */
export function readStore(store: KvStore, appliedIndex: number, query: Query): Json {
  switch (query.type) {
    case 'read':
      return readRegister(store, query.key)
    case 'read-list':
      return readList(store, query.key)
    case 'read-txn':
      return executeTransaction(store, appliedIndex, { ...query, type: 'txn' }, MACHINE_RULES).value
    case 'holder':
      return holderOf(store, query.lock)
    case 'watch': {
      const watched = eventsSince(store, appliedIndex, query.key, query.revision)
      if (watched.type === 'compacted') return { compacted: watched.floor }
      return { events: watched.events, next: watched.next }
    }
  }
}

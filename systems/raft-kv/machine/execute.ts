/**
 * Executes commands on the store. Every command has a result, and the same store, index and command give the same
 * result on every node (Raft paper, section 2).
 *
 * | command | result                                                                             |
 * |---------|------------------------------------------------------------------------------------|
 * | no-op   | null                                                                               |
 * | write   | [revision, value], with the revision that the write created                        |
 * | append  | [revision, value], as for a write                                                  |
 * | cas     | { applied: true, revision } or { applied: false, seen: [revision, value or null] } |
 * | txn     | { applied: true, revision, ops } or { applied: false, failed }, see transaction.ts |
 * | acquire | { applied: true, fence } or { applied: false, holder: [owner, fence] }             |
 * | release | { applied: true } or { applied: false, holder: [owner, fence] or null }            |
 *
 * A refusal (`applied: false`) is a normal result: the command observed the object and changed nothing.
 */
import type { Json } from '../../../harness/core/json.ts'
import { executeChange, executeCompaction } from './changes.ts'
import type { Acquire, CompareAndSet, KvCommand, Release } from './command.ts'
import { holderOf, readRegister } from './reads.ts'
import type { MachineRules } from './rules.ts'
import { type KvStore, withAppended, withLock, withoutLock, withRegister } from './store.ts'
import { executeTransaction } from './transaction.ts'

/** The new store and the command's result. `store` is the same object as before if nothing changed. */
export type Executed = { readonly store: KvStore; readonly value: Json }

/** Executes one command. `index` is the index of its log entry. */
export function execute(store: KvStore, index: number, command: KvCommand, rules: MachineRules): Executed {
  switch (command.type) {
    case 'no-op':
      return { store, value: null }
    case 'write':
      return { store: withRegister(store, index, command.key, command.value), value: [index, command.value] }
    case 'append':
      return { store: withAppended(store, index, command.key, command.value), value: [index, command.value] }
    case 'cas':
      return compareAndSet(store, index, command)
    case 'txn':
      return executeTransaction(store, index, command, rules)
    case 'change':
      return executeChange(store, index, command.writes)
    case 'compact':
      return executeCompaction(store, command.revision)
    case 'acquire':
      return acquire(store, rules.fenceOf(index, store), command)
    case 'release':
      return release(store, command, rules)
  }
}

function compareAndSet(store: KvStore, index: number, { key, from, to }: CompareAndSet): Executed {
  if (store.registers.get(key)?.value !== from)
    return { store, value: { applied: false, seen: readRegister(store, key) } }
  return { store: withRegister(store, index, key, to), value: { applied: true, revision: index } }
}

function acquire(store: KvStore, fence: number, { lock, owner }: Acquire): Executed {
  const held = store.locks.get(lock)
  if (held === undefined) return { store: withLock(store, lock, owner, fence), value: { applied: true, fence } }
  if (held.owner === owner) return { store, value: { applied: true, fence: held.fence } }
  return { store, value: { applied: false, holder: holderOf(store, lock) } }
}

function release(store: KvStore, request: Release, rules: MachineRules): Executed {
  const { lock } = request
  const held = store.locks.get(lock)
  if (held === undefined || !rules.mayRelease(held, request))
    return { store, value: { applied: false, holder: holderOf(store, lock) } }
  return { store: withoutLock(store, lock, held), value: { applied: true } }
}

/**
 * Holds the data that clients see: registers, lists, locks and their recent changes. A store is immutable, so each
 * change returns a new one. Its hash is the sum of the hashes of all objects, and is updated in O(1) per change.
 */
import type { WatchEvent } from '../../../harness/core/watch.ts'
import { bytesOfWindow, type EventWindow, emptyWindow, withEvent } from './events.ts'
import { hashOf, hashOfText, hashReplaced, KIND } from './hash.ts'
import { PersistentMap } from './persistent-map.ts'

/** A register's `revision` is the index of the log entry that last changed it. Its `hash` also covers its key. */
export type KvRegister = { readonly revision: number; readonly value: number; readonly hash: number }

export type List = {
  readonly revision: number
  readonly items: readonly number[]
  readonly itemsHash: number
  readonly hash: number
}

/**
 * A held lock. Its fencing token `fence` is the index of the log entry that granted it, so a lock's tokens increase
 * (Kleppmann, 2016).
 */
export type HeldLock = { readonly owner: string; readonly fence: number; readonly hash: number }

export type KvStore = {
  /** The index of the log entry that last changed a register or a list, or 0 if none has. */
  readonly revision: number
  readonly registers: PersistentMap<KvRegister>
  readonly lists: PersistentMap<List>
  readonly locks: PersistentMap<HeldLock>
  readonly events: EventWindow
  /** All events from the revision `compacted` on, which are kept for watch streams (changes.ts). */
  readonly history: { readonly events: readonly WatchEvent[]; readonly compacted: number }
  readonly hash: number
  /** The estimated size of the registers, lists and locks, excluding the retained events. */
  readonly bytes: number
}

const OBJECT_BYTES = 24
const ITEM_BYTES = 8

/** Returns an empty store that will keep at least `events` recent changes for watchers. */
export function emptyStore(events: number): KvStore {
  return {
    revision: 0,
    registers: PersistentMap.empty(),
    lists: PersistentMap.empty(),
    locks: PersistentMap.empty(),
    events: emptyWindow(events),
    history: { events: [], compacted: 0 },
    hash: 0,
    bytes: 0,
  }
}

export function withRegister(store: KvStore, index: number, key: string, value: number): KvStore {
  const old = store.registers.get(key)
  const hash = hashOf(KIND.register, hashOfText(key), index, value)
  return {
    revision: index,
    registers: store.registers.set(key, { revision: index, value, hash }),
    lists: store.lists,
    locks: store.locks,
    events: withEvent(store.events, { revision: index, kind: 'write', key, value }),
    history: store.history,
    hash: hashReplaced(store.hash, old?.hash ?? 0, hash),
    bytes: old === undefined ? store.bytes + OBJECT_BYTES + key.length : store.bytes,
  }
}

/** Deletes a register. `old` must be the register that is currently stored under `key`. */
export function withoutRegister(store: KvStore, index: number, key: string, old: KvRegister): KvStore {
  return {
    ...store,
    revision: index,
    registers: store.registers.delete(key),
    hash: hashReplaced(store.hash, old.hash, 0),
    bytes: store.bytes - OBJECT_BYTES - key.length,
  }
}

/** Appends a value to a list. The list is copied, in linear time, so that readers can keep the old one. */
export function withAppended(store: KvStore, index: number, key: string, value: number): KvStore {
  const old = store.lists.get(key)
  const itemsHash = hashOf(KIND.item, old?.itemsHash ?? 0, value, 0)
  const hash = hashOf(KIND.list, hashOfText(key), index, itemsHash)
  const items = old === undefined ? [value] : [...old.items, value]
  return {
    revision: index,
    registers: store.registers,
    lists: store.lists.set(key, { revision: index, items, itemsHash, hash }),
    locks: store.locks,
    events: withEvent(store.events, { revision: index, kind: 'append', key, value }),
    history: store.history,
    hash: hashReplaced(store.hash, old?.hash ?? 0, hash),
    bytes: store.bytes + ITEM_BYTES + (old === undefined ? OBJECT_BYTES + key.length : 0),
  }
}

/** Grants a lock, which must be free. */
export function withLock(store: KvStore, name: string, owner: string, fence: number): KvStore {
  const hash = hashOf(KIND.lock, hashOfText(name), hashOfText(owner), fence)
  return {
    ...store,
    locks: store.locks.set(name, { owner, fence, hash }),
    hash: hashReplaced(store.hash, 0, hash),
    bytes: store.bytes + bytesOfLock(name, owner),
  }
}

/** Releases a lock. `lock` must be the lock that is currently stored under `name`. */
export function withoutLock(store: KvStore, name: string, lock: HeldLock): KvStore {
  return {
    ...store,
    locks: store.locks.delete(name),
    hash: hashReplaced(store.hash, lock.hash, 0),
    bytes: store.bytes - bytesOfLock(name, lock.owner),
  }
}

export function bytesOfStore(store: KvStore): number {
  return store.bytes + bytesOfWindow(store.events) + store.history.events.length * OBJECT_BYTES
}

function bytesOfLock(name: string, owner: string): number {
  return OBJECT_BYTES + name.length + owner.length
}

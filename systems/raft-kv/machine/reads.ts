/** Reads the store's contents in the format that clients receive. */
import type { Json } from '../../../harness/core/json.ts'
import { eventsFrom } from './events.ts'
import type { KvStore } from './store.ts'

/** Returns [revision, value], or [0, null] if the register was never written. */
export function readRegister(store: KvStore, key: string): Json {
  const register = store.registers.get(key)
  return register === undefined ? [0, null] : [register.revision, register.value]
}

/** Returns [revision, items], or [0, []] if nothing was appended to the list. */
export function readList(store: KvStore, key: string): Json {
  const list = store.lists.get(key)
  return list === undefined ? [0, []] : [list.revision, list.items]
}

/** Returns [owner, fencing token], or null if the lock is free. */
export function holderOf(store: KvStore, lock: string): Json {
  const held = store.locks.get(lock)
  return held === undefined ? null : [held.owner, held.fence]
}

/** The result of a watch. `next` is the revision from which the following watch should start. */
export type WatchReply =
  | {
      readonly type: 'events'
      readonly events: readonly (readonly [revision: number, value: number])[]
      readonly next: number
    }
  /** Some of the requested events were discarded. Events are available from revision `floor` on. */
  | { readonly type: 'compacted'; readonly floor: number }

/**
 * Returns the changes of the register or list `key` from `revision` (inclusive) up to `appliedIndex`. A watcher that
 * asks for a future revision never receives an earlier change, even in later calls.
 */
export function eventsSince(store: KvStore, appliedIndex: number, key: string, revision: number): WatchReply {
  const events = eventsFrom(store.events, key, revision)
  if (events === undefined) return { type: 'compacted', floor: store.events.floor }
  return {
    type: 'events',
    events: events.map((event) => [event.revision, event.value]),
    next: Math.max(revision, appliedIndex + 1),
  }
}

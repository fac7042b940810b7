/**
 * Implements the commands of the watch workload. Their keys are registers with the prefix w/, and their events are kept
 * until a client compacts them.
 */
import type { Json } from '../../../harness/core/json.ts'
import type { Version, WatchEvent, Write } from '../../../harness/core/watch.ts'
import type { Executed } from './execute.ts'
import { isArray, isText, isValue } from './json-checks.ts'
import { type KvStore, withoutRegister, withRegister } from './store.ts'

export const WATCHED_KEYS = 'w/'

/** Parses the writes of a `change` request. Returns undefined if they are malformed. */
export function parseWrites(value: Json): readonly Write[] | undefined {
  const writes = (value as { readonly writes?: Json } | null)?.writes
  const isWrite = (write: Json): write is Write =>
    isArray(write) && isText(write[0]) && (write[1] === null || isValue(write[1]))
  if (!isArray(writes) || !writes.every(isWrite)) return undefined
  return new Set(writes.map(([key]) => key)).size === writes.length ? writes : undefined
}

/** Applies the writes of a `change` and records their events. It takes O(events since the last compaction). */
export function executeChange(before: KvStore, index: number, writes: readonly Write[]): Executed {
  let store = before
  const events: WatchEvent[] = [...before.history.events]
  const previous = writes.map(([key, value]) => {
    const name = WATCHED_KEYS + key
    const old = store.registers.get(name)
    const replaced: Version | null = old === undefined ? null : [old.revision, old.value]
    if (value !== null) store = withRegister(store, index, name, value)
    else if (old !== undefined) store = withoutRegister(store, index, name, old)
    else return null
    events.push([index, key, value, replaced])
    return replaced
  })
  const value = { revision: store.revision, previous }
  return { store: store === before ? store : { ...store, history: { ...store.history, events } }, value }
}

/** Discards the watch events before `revision`. A revision in the future is capped at the current one. */
export function executeCompaction(store: KvStore, revision: number): Executed {
  const compacted = Math.min(revision, store.revision)
  if (compacted <= store.history.compacted) return { store, value: revision }
  const events = store.history.events.filter((event) => event[0] >= compacted)
  return { store: { ...store, history: { events, compacted } }, value: revision }
}

/** Collects the decisions of a watch as replaceable functions. A deliberate bug replaces one of them. */
import { selects, type WatchEvent, type WatchOptions } from '../../../harness/core/watch.ts'

/** A watch that is catching up receives about this many events per response. */
export const BATCH_EVENTS = 16

/**
 * In these rules, `next` is the first revision that the watch has not delivered, and `current` is the node's revision.
 */
export type WatchRules = {
  first(options: WatchOptions, current: number): number
  afterSnapshot(next: number, current: number, first: number): number
  isCompacted(next: number, compacted: number): boolean
  delivers(options: WatchOptions, event: WatchEvent, compacted: number): boolean
  /** Selects the pending events that go into the next response. */
  batch(pending: readonly WatchEvent[]): readonly WatchEvent[]
  previous(event: WatchEvent, history: readonly WatchEvent[]): WatchEvent[3]
  mayNotify(next: number, current: number): boolean
}

export const WATCH_RULES: WatchRules = {
  first: ({ start }, current) => start || current + 1,
  afterSnapshot: (next) => next,
  isCompacted: (next, compacted) => next < compacted,
  delivers: (options, [, key, value]) => selects(options, key, value),
  batch: (pending) => pending.filter(([revision]) => revision <= (pending[BATCH_EVENTS - 1]?.[0] ?? revision)),
  previous: (event) => event[3],
  mayNotify: (next, current) => next === current + 1,
}

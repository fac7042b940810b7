/**
 * Serves a node's watch streams on a timer. A simulated request has only one reply, so the node collects a stream's
 * responses and sends them all when the stream ends. If the node crashes first, the client sees none of them.
 */
import type { SimEffect } from '../../../harness/contracts/sim-system.ts'
import type { Json } from '../../../harness/core/json.ts'
import { finishes, type StreamRequest } from '../../../harness/core/watch.ts'
import { isIndex } from '../machine/json-checks.ts'
import type { KvStore } from '../machine/store.ts'
import type { WatchRules } from './rules.ts'
import { advance, type Watcher } from './watcher.ts'

const TICK_MS = 20
const PROGRESS_MS = 300

export const STREAM_TICK = { type: 'set-timer', timer: 'streams', delayUs: TICK_MS * 1000 } as const satisfies SimEffect

const CANCELED = { type: 'mark', name: 'watch canceled by a compaction' } as const

export type WatchStream = {
  readonly request: number
  readonly asked: StreamRequest
  readonly ageMs: number
  readonly watchers: readonly Watcher[]
}

/** Creates a watch stream from a request's value. Returns undefined if the value is malformed. */
export function openStream(request: number, value: Json): WatchStream | undefined {
  const asked = value as StreamRequest | null
  if (asked === null || !isIndex(asked.ms) || !Array.isArray(asked.watches)) return undefined
  if (!asked.watches.every((watch) => typeof watch?.key === 'string' && isIndex(watch.start))) return undefined
  const watchers = asked.watches.map((options) => ({ options, created: null, messages: [], next: 0, hasEnded: false }))
  return { request, asked, ageMs: 0, watchers }
}

/**
 * Advances all watch streams by one tick. Returns those that stay open, and adds the replies of the others to
 * `effects`.
 */
export function serveStreams(
  streams: readonly WatchStream[],
  store: KvStore,
  rules: WatchRules,
  effects: SimEffect[],
): readonly WatchStream[] {
  const { open = [], ended = [] } = Object.groupBy(
    streams.map((stream) => serve(stream, store, rules)),
    (stream) => (hasEnded(stream) ? 'ended' : 'open'),
  )
  for (const { request, watchers } of ended) {
    if (watchers.some(({ messages }) => messages.some((message) => 'compacted' in message))) effects.push(CANCELED)
    const value = { watches: watchers.map(({ created, messages }) => ({ created, messages })) }
    effects.push({ type: 'reply', request, completion: { type: 'ok', value } })
  }
  if (open.length > 0) effects.push(STREAM_TICK)
  return open
}

export function streamsAfterSnapshot(
  streams: readonly WatchStream[],
  store: KvStore,
  rules: WatchRules,
): readonly WatchStream[] {
  const restored = (watcher: Watcher) => ({
    ...watcher,
    next: rules.afterSnapshot(watcher.next, store.revision, rules.first(watcher.options, watcher.created ?? 0)),
  })
  return streams.map((stream) => ({ ...stream, watchers: stream.watchers.map(restored) }))
}

function serve(stream: WatchStream, store: KvStore, rules: WatchRules): WatchStream {
  const { stallMs = 0, progressEveryMs } = stream.asked
  const ageMs = stream.ageMs + TICK_MS
  const tick = {
    ageMs,
    isStalled: ageMs < stallMs,
    isProgressRequested: progressEveryMs !== undefined && (stream.ageMs - TICK_MS) % progressEveryMs < TICK_MS,
    isProgressDue: ageMs % PROGRESS_MS === 0,
  }
  return { ...stream, ageMs, watchers: stream.watchers.map((watcher) => advance(watcher, tick, store, rules)) }
}

function hasEnded({ asked: { ms, until = Number.POSITIVE_INFINITY }, ageMs, watchers }: WatchStream): boolean {
  return ageMs >= ms || watchers.every(({ messages }) => messages.some((message) => finishes(message, until)))
}

/** Implements one watch of a stream. It reads the node's own store, which holds only committed changes. */
import type { WatchEvent, WatchMessage, WatchOptions, WatchResult } from '../../../harness/core/watch.ts'
import type { KvStore } from '../machine/store.ts'
import type { WatchRules } from './rules.ts'

/** Fragments are small, so that they often split a transaction. */
const FRAGMENT_EVENTS = 3

export type Watcher = WatchResult & {
  readonly options: WatchOptions
  /** The first revision that the watch has not yet delivered. */
  readonly next: number
  readonly hasEnded: boolean
}

/** The state of a watch stream in the current timer tick. */
export type Tick = {
  readonly ageMs: number
  readonly isStalled: boolean
  readonly isProgressRequested: boolean
  readonly isProgressDue: boolean
}

export function advance(watcher: Watcher, tick: Tick, store: KvStore, rules: WatchRules): Watcher {
  const { options, created, hasEnded, next } = watcher
  const ageMs = tick.ageMs - (options.createAfterMs ?? 0)
  if (hasEnded || ageMs < 0) return watcher
  if (created === null) return { ...watcher, created: store.revision, next: rules.first(options, store.revision) }
  if (tick.isStalled) return watcher
  if (ageMs >= (options.cancelAfterMs ?? Number.POSITIVE_INFINITY))
    return { ...append(watcher, { sent: 'cancel' }, { canceled: '' }), hasEnded: true }
  const { compacted } = store.history
  if (rules.isCompacted(next, compacted)) return { ...append(watcher, { compacted }), hasEnded: true }
  const served = deliver(tick.isProgressRequested ? append(watcher, { sent: 'progress' }) : watcher, store, rules)
  const wantsProgress = tick.isProgressRequested || (tick.isProgressDue && options.progress === true)
  return wantsProgress && rules.mayNotify(served.next, store.revision)
    ? append(served, { progress: store.revision })
    : served
}

function deliver(watcher: Watcher, { history, revision }: KvStore, rules: WatchRules): Watcher {
  const { options, next } = watcher
  if (next > revision) return watcher
  const pending = history.events
    .slice(history.events.findLastIndex((event) => event[0] < next) + 1)
    .filter((event) => rules.delivers(options, event, history.compacted))
  const events = rules
    .batch(pending)
    .map(
      (event): WatchEvent => [
        event[0],
        event[1],
        event[2],
        options.previous === true ? rules.previous(event, history.events) : null,
      ],
    )
  const size = options.fragments === true ? FRAGMENT_EVENTS : events.length
  const responses: WatchMessage[] = []
  for (let from = 0; from < events.length; from += size)
    responses.push({ events: events.slice(from, from + size), ...(from + size < events.length && { more: true }) })
  return { ...append(watcher, ...responses), next: pending[events.length]?.[0] ?? revision + 1 }
}

function append(watcher: Watcher, ...messages: readonly WatchMessage[]): Watcher {
  return { ...watcher, messages: [...watcher.messages, ...messages] }
}

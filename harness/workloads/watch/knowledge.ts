/**
 * The state that the watch workload learns from operations, and uses to choose revisions for watches and compactions.
 */
import type { GeneratorEvent, Worker } from '../../contracts/generator.ts'
import {
  CHANGE,
  type Change,
  type Changed,
  deliveredThrough,
  type StreamRequest,
  type StreamResult,
  WATCH_STREAM,
  type WatchOptions,
  type WatchResult,
} from '../../core/watch.ts'

export type Knowledge = {
  /** The highest acknowledged revision. */
  readonly revision: number
  /** The highest revision that a client has asked to compact. */
  readonly compacted: number
  /**
   * The revision of a write with large values, which new watches request in order to get a fragmented response. It is
   * cleared once a watch has received fragments or a compaction has passed it.
   */
  readonly large: number | undefined
  /** Watches whose stream has ended, with the revision at which they continue. */
  readonly interrupted: readonly WatchOptions[]
  readonly requests: ReadonlyMap<Worker, GeneratorEvent['value']>
}

export const NO_KNOWLEDGE: Knowledge = {
  revision: 1,
  compacted: 1,
  large: undefined,
  interrupted: [],
  requests: new Map(),
}

const INTERRUPTED_MAX = 6

export function learn<State extends Knowledge>(state: State, { type, f, value, worker }: GeneratorEvent): State {
  if (f === 'compact') return { ...state, compacted: Math.max(state.compacted, value as number) }
  if (f !== CHANGE && f !== WATCH_STREAM) return state
  if (type === 'invoke') return { ...state, requests: new Map(state.requests).set(worker, value) }
  const request = state.requests.get(worker)
  if (type !== 'ok' || request === undefined) return state
  if (f === CHANGE) {
    const { revision } = value as Changed
    const large = (request as Change).valueBytes === undefined ? state.large : revision
    return { ...state, revision: Math.max(state.revision, revision), large }
  }
  const { watches } = value as StreamResult
  const interrupted = (request as StreamRequest).watches.flatMap((options, at) => continuation(options, watches[at]))
  const hasFragments = watches.some(({ messages }) => messages.some((message) => 'more' in message))
  const large = hasFragments || (state.large ?? 0) <= state.compacted ? undefined : state.large
  return { ...state, large, interrupted: [...state.interrupted, ...interrupted].slice(-INTERRUPTED_MAX) }
}

/** Returns the options that resume a watch after its last event or progress notification, as etcd's own client does. */
function continuation(options: WatchOptions, watched: WatchResult | undefined): readonly WatchOptions[] {
  if (watched === undefined || watched.created === null || options.cancelAfterMs !== undefined) return []
  const compaction = watched.messages.find((message) => 'compacted' in message)
  if (compaction !== undefined) return [{ ...options, start: compaction.compacted, resumed: false }]
  const first = options.start || watched.created + 1
  const start = watched.messages.reduce((next, message) => Math.max(next, deliveredThrough(message) + 1), first)
  return [{ ...options, start, resumed: true }]
}

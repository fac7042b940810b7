/**
 * Reads the changes (transactions of puts and deletes), watches and compactions of a history. Operations that failed
 * had no effect and are left out.
 */
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import {
  CHANGE,
  type Change,
  type Changed,
  type StreamRequest,
  type StreamResult,
  WATCH_STREAM,
  type WatchEvent,
  type WatchOptions,
  type WatchResult,
} from '../../harness/core/watch.ts'

/** The op indexes and the node of an operation. `completion` is infinite if the outcome is unknown. */
export type WatchSpan = { readonly invocation: number; readonly completion: number; readonly node: string | undefined }

export type ChangeCall = WatchSpan & Change & { readonly result: Changed | undefined }

export type WatchCall = WatchSpan &
  WatchResult & {
    readonly options: WatchOptions
    readonly until: number | undefined
    /** The highest revision that any client had asked to compact when the stream ended. */
    readonly compactedAtMost: number
  }

export type WatchHistory = {
  /** The transactions of puts and deletes that did not fail, in order of invocation. */
  readonly changes: readonly ChangeCall[]
  readonly watches: readonly WatchCall[]
  readonly brokenStreams: number
}

export function watchHistory(history: History): WatchHistory {
  const changes: ChangeCall[] = []
  const watches: WatchCall[] = []
  const compacted = compactionBounds(history)
  let brokenStreams = 0
  for (const { invocation, completion: end, outcome } of history.operations()) {
    if (outcome === 'fail') continue
    const { f, node, value } = history.op(invocation) as ClientOp
    const completion = outcome === 'ok' ? (end as number) : Number.POSITIVE_INFINITY
    const result = history.columns.value[completion]
    const call = { invocation, completion, node }
    if (f === CHANGE) changes.push({ ...call, writes: (value as Change).writes, result: result as Changed | undefined })
    if (f !== WATCH_STREAM || result === undefined) continue
    const { watches: asked, until } = value as StreamRequest
    const stream = result as StreamResult
    if (stream.broken !== undefined) brokenStreams++
    for (const [at, options] of asked.entries()) {
      const watched = stream.watches[at]
      if (watched !== undefined)
        watches.push({ ...call, ...watched, options, until, compactedAtMost: compacted[completion] ?? 0 })
    }
  }
  return { changes, watches, brokenStreams }
}

/** Returns for each op the highest revision of a compaction that had been invoked by then and did not fail. */
function compactionBounds(history: History): Float64Array {
  const { f, functions, value } = history.columns
  const compact = functions.indexOf('compact')
  const bounds = new Float64Array(history.length)
  for (const { invocation, outcome } of history.operations())
    if (f[invocation] === compact && outcome !== 'fail') bounds[invocation] = value[invocation] as number
  for (let at = 1; at < bounds.length; at++) bounds[at] = Math.max(bounds[at] as number, bounds[at - 1] as number)
  return bounds
}

export function eventsOf({ messages }: Pick<WatchResult, 'messages'>): readonly WatchEvent[] {
  return messages.flatMap((message) => ('events' in message ? message.events : []))
}

export function opsOf(calls: readonly (WatchSpan | undefined)[]): readonly number[] {
  const ops = calls.flatMap((call) => (call === undefined ? [] : [call.invocation, call.completion]))
  return [...new Set(ops)].filter(Number.isFinite).sort((a, b) => a - b)
}

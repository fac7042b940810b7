/** The values of the watch workload's operations, for its generator, clients and checker. They follow etcd's Watch API. */

export const CHANGE = 'change'
export const WATCH_STREAM = 'watch-stream'

/**
 * One write of a transaction in the watch workload. A null value deletes the key. Each number is written at most once
 * in a run.
 */
export type Write = readonly [key: string, value: number | null]

/**
 * One transaction that writes distinct keys. The client pads each value to `valueBytes`, so that watch responses must
 * be fragmented.
 */
export type Change = { readonly writes: readonly Write[]; readonly valueBytes?: number }

/**
 * A key's value at a revision. Clients write only numbers, so a string is stored data that no client can have written.
 */
export type Version = readonly [revision: number, value: number | string]

/**
 * The result of a write transaction. For each write, `previous` has the revision and value that it replaced, or null.
 * Deleting an absent key causes no watch event, and a transaction without events creates no new revision.
 */
export type Changed = { readonly revision: number; readonly previous: readonly (Version | null)[] }

export type WatchEvent = readonly [revision: number, key: string, value: Version[1] | null, previous: Version | null]

export type WatchOptions = {
  readonly key: string
  /** If true, the watch covers all keys that begin with `key`. */
  readonly prefix?: boolean
  /** The first revision to deliver, or 0 to watch from now on. */
  readonly start: number
  readonly only?: 'put' | 'delete'
  readonly previous?: boolean
  readonly fragments?: boolean
  /** If true, the watch asks for periodic progress notifications. */
  readonly progress?: boolean
  /** True if this watch resumes one whose stream ended after it had received all events before revision `start`. */
  readonly resumed?: boolean
  /** The delay from the start of the stream until the client creates the watch. */
  readonly createAfterMs?: number
  /** The delay from the creation of the watch until the client cancels it. */
  readonly cancelAfterMs?: number
}

export type StreamRequest = {
  readonly watches: readonly WatchOptions[]
  /** The client cancels the stream after this time, or shortly before the operation's deadline. */
  readonly ms: number
  /**
   * The client cancels the watch stream early once every watch on it has ended or received all events up to this
   * revision.
   */
  readonly until?: number
  /** The client requests progress as soon as all watches exist, and then at this interval. */
  readonly progressEveryMs?: number
  /** The client reads nothing for this time, so that the server's buffers fill. */
  readonly stallMs?: number
}

/**
 * A watch response from the server, or a request that the client `sent`. `more` marks a fragment that the next response
 * continues.
 */
export type WatchMessage =
  | { readonly events: readonly WatchEvent[]; readonly more?: true }
  | { readonly progress: number }
  | { readonly compacted: number }
  | { readonly canceled: string }
  | { readonly sent: 'progress' | 'cancel' }

/**
 * The responses and requests of one watch. `created` is the node's revision when it confirmed the creation of the
 * watch, or null if it never did.
 */
export type WatchResult = { readonly created: number | null; readonly messages: readonly WatchMessage[] }

/**
 * The result of a watch stream. `watches` is in the order of the request, and `broken` is the error that ended the
 * stream early.
 */
export type StreamResult = { readonly watches: readonly WatchResult[]; readonly broken?: string }

/**
 * The revisions around a watch anomaly. In each row, `history` is what happened at the revision and `received` is what
 * the watch got. Either may be empty.
 */
export type WatchWitness = {
  readonly watch: string
  readonly rows: readonly {
    readonly revision: number
    readonly history: string
    readonly received: string
    readonly isWrong: boolean
    /** How many more known events the watch missed between this row of the report's table and the next row. */
    readonly moreAbsent?: number
  }[]
}

export function selects(watch: WatchOptions, key: string, value: WatchEvent[2]): boolean {
  if (watch.only === (value === null ? 'put' : 'delete')) return false
  return watch.prefix === true ? key.startsWith(watch.key) : key === watch.key
}

/**
 * Returns the revision up to which a watch response implies that all events were delivered: that of a progress
 * notification, or of the last event unless more fragments follow. Returns 0 for any other message.
 */
export function deliveredThrough(message: WatchMessage): number {
  if ('progress' in message) return message.progress
  return 'events' in message && message.more !== true ? (message.events.at(-1)?.[0] ?? 0) : 0
}

/** Returns true if the server has ended the watch or has delivered everything up to `until`. */
export function finishes(message: WatchMessage, until: number): boolean {
  return 'compacted' in message || 'canceled' in message || deliveredThrough(message) >= until
}

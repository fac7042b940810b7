/**
 * Implements the client function `watch-stream`, which runs several watches on one gRPC stream. It records each
 * response exactly as received.
 */
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import {
  finishes,
  type StreamRequest,
  type WatchEvent,
  type WatchMessage,
  type WatchOptions,
} from '../../harness/core/watch.ts'
import { nothingWritten } from './answers.ts'
import { versionOf, WATCHED_KEYS } from './changes.ts'
import type { Connection, OpenStream } from './connection.ts'
import { WATCH, type WatchRequest, type WatchResponse } from './messages.ts'
import { endOfPrefix, LEAD_MS, RECEIVED_MAX } from './watch.ts'

/** etcd uses this watch id in the reply to a progress request, which applies to all watches of the stream. */
const ALL_WATCHES = '-1'

/**
 * Runs the watches. The outcome is `ok` once any watch was created, even if the stream breaks later, because its events
 * were observed.
 */
export async function watchStream(
  connection: Connection,
  request: ClientRequest,
  deadlineMs: number,
): Promise<Completion> {
  const asked = request.value as StreamRequest
  const recorder = new Recorder(asked)
  const ms = Math.max(1, Math.min(asked.ms, deadlineMs - LEAD_MS))
  const error = await connection.follow(
    WATCH,
    (stream) => recorder.open(stream),
    ms,
    (response, stream) => recorder.receive(response, stream),
  )
  const watches = recorder.watches.map(({ created, messages }) => ({ created, messages }))
  if (watches.every(({ created }) => created === null))
    return nothingWritten(request.value, error?.code ?? 'NO_ANSWER', error?.details ?? 'no watch was created')
  return { type: 'ok', value: { watches, ...(error !== undefined && { broken: `${error.code}: ${error.details}` }) } }
}

type Stream = OpenStream<WatchRequest>

type Watch = {
  /** The watch id is the watch's index plus one, because 0 would make etcd choose the id. */
  readonly id: number
  readonly options: WatchOptions
  readonly messages: WatchMessage[]
  created: number | null
  /** This is true if the watch has been created and neither side has canceled it. */
  isActive: boolean
  isFinished: boolean
}

class Recorder {
  readonly watches: readonly Watch[]
  readonly #asked: StreamRequest
  #received = 0

  constructor(asked: StreamRequest) {
    this.#asked = asked
    this.watches = asked.watches.map((options, at) => ({
      id: at + 1,
      options,
      messages: [],
      created: null,
      isActive: false,
      isFinished: false,
    }))
  }

  open(stream: Stream): void {
    if (this.#asked.stallMs !== undefined) stream.stall(this.#asked.stallMs)
    for (const watch of this.watches) stream.after(watch.options.createAfterMs ?? 0, () => stream.send(creation(watch)))
  }

  receive(response: WatchResponse, stream: Stream): 'more' | 'enough' {
    const watch = this.watches[Number(response.watch_id) - 1]
    if (response.created) {
      if (watch !== undefined && !response.canceled)
        this.#created(watch, Number(response.header?.revision ?? 0), stream)
    } else if (response.watch_id === ALL_WATCHES) this.#noteForActive(messageOf(response))
    else if (watch !== undefined) {
      this.#note(watch, messageOf(response))
      if (response.canceled) watch.isActive = false
    }
    this.#received += Math.max(1, response.events.length)
    return this.#received >= RECEIVED_MAX || this.watches.every(({ isFinished }) => isFinished) ? 'enough' : 'more'
  }

  #created(watch: Watch, revision: number, stream: Stream): void {
    watch.created = revision
    watch.isActive = true
    const { cancelAfterMs } = watch.options
    if (cancelAfterMs !== undefined)
      stream.after(cancelAfterMs, () => {
        watch.isActive = false
        this.#note(watch, { sent: 'cancel' })
        stream.send({ cancel_request: { watch_id: watch.id } })
      })
    // Progress is requested only once all watches exist, because the reply names no watch and does not cover one
    // created after the request.
    if (this.watches.every(({ created }) => created !== null)) this.#requestProgress(stream)
  }

  #requestProgress(stream: Stream): void {
    const { progressEveryMs } = this.#asked
    if (progressEveryMs === undefined) return
    this.#noteForActive({ sent: 'progress' })
    stream.send({ progress_request: {} })
    stream.after(progressEveryMs, () => this.#requestProgress(stream))
  }

  #noteForActive(message: WatchMessage): void {
    for (const watch of this.watches) if (watch.isActive) this.#note(watch, message)
  }

  #note(watch: Watch, message: WatchMessage): void {
    watch.messages.push(message)
    watch.isFinished ||= finishes(message, this.#asked.until ?? Number.POSITIVE_INFINITY)
  }
}

function creation({ id, options }: Watch): WatchRequest {
  const key = Buffer.from(WATCHED_KEYS + options.key)
  return {
    create_request: {
      watch_id: id,
      key,
      range_end: options.prefix === true ? endOfPrefix(key) : Buffer.alloc(0),
      start_revision: options.start,
      progress_notify: options.progress === true,
      prev_kv: options.previous === true,
      fragment: options.fragments === true,
      filters: options.only === undefined ? [] : [options.only === 'put' ? 'NODELETE' : 'NOPUT'],
    },
  }
}

function messageOf(response: WatchResponse): WatchMessage {
  const compacted = Number(response.compact_revision)
  if (compacted > 0) return { compacted }
  if (response.canceled) return { canceled: response.cancel_reason }
  if (response.events.length === 0) return { progress: Number(response.header?.revision ?? 0) }
  return { events: response.events.map(eventOf), ...(response.fragment && { more: true }) }
}

function eventOf({ type, kv, prev_kv }: WatchResponse['events'][number]): WatchEvent {
  if (kv === null) return [0, '', 'an event without a key', null]
  const [revision, value] = versionOf(kv)
  const key = kv.key.toString()
  const name = key.startsWith(WATCHED_KEYS) ? key.slice(WATCHED_KEYS.length) : key
  return [revision, name, type === 'DELETE' ? null : value, prev_kv === null ? null : versionOf(prev_kv)]
}

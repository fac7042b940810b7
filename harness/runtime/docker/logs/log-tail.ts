/**
 * Follows the log of one container across its restarts, and reports each line once. The engine ends a followed log when
 * the server exits, so the log is opened again a little before the last line, and what was already read is skipped.
 */
import type { Readable } from 'node:stream'
import type Docker from 'dockerode'
import { until } from '../../../contracts/until.ts'
import { LINE_BYTES_MAX, LogLines } from '../../host/log-lines.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { followLogSince } from './container-logs.ts'
import { type LogFrame, logFrames } from './log-frames.ts'

export type LogListener = {
  /** `atMs` is on the engine's clock. It is undefined if the engine gives only whole seconds, as Podman 4 does. */
  line(text: string, atMs: number | undefined): void
  /** The engine refuses to send the log, for example because the container's log driver keeps none. */
  refused(error: unknown): void
}

/** Stdout and stderr are stamped separately, so a line of one may be stored after a later line of the other. */
const OVERLAP_MS = 1_000
const REOPEN_MS = 200
const STAMP = /^\d{4}-\d\d-\d\dT[\d:]{8}(\.\d+)?(?:Z|[+-]\d\d:\d\d) /
const STAMP_BYTES_MAX = 40

/** Remembers how far one of stdout and stderr has been read. Several entries of a log may have the same time. */
class Channel {
  readonly lines = new LogLines()
  atMs = Number.NEGATIVE_INFINITY
  #readAtThatTime = 0
  #toSkip: number | undefined

  rewind(): void {
    this.#toSkip = this.#readAtThatTime
  }

  isNew(atMs: number): boolean {
    if (this.#toSkip !== undefined) {
      if (atMs < this.atMs || (atMs === this.atMs && this.#toSkip-- > 0)) return false
      this.#toSkip = undefined
    }
    this.#readAtThatTime = atMs === this.atMs ? this.#readAtThatTime + 1 : 1
    this.atMs = atMs
    return true
  }
}

export class LogTail {
  readonly #container: Docker.Container
  readonly #sinceMs: number
  readonly #listener: LogListener
  readonly #channels = { stdout: new Channel(), stderr: new Channel() }
  #reading = new AbortController()
  #isExact = true
  #exitedAtMs = Number.NEGATIVE_INFINITY

  /** `sinceMs` is the time on the engine's clock before which no line is wanted. */
  constructor(container: Docker.Container, sinceMs: number, listener: LogListener) {
    this.#container = container
    this.#sinceMs = sinceMs
    this.#listener = listener
  }

  /** Reads on until the server exits. It must be called again at each start of the container. */
  follow(): void {
    this.stop()
    this.#reading = new AbortController()
    void this.#readWhileRunning(this.#reading.signal)
  }

  /** Records when the server exited, so that its unfinished last line is not joined with output from after the restart. */
  noteExit(atMs: number): void {
    this.#exitedAtMs = atMs
  }

  stop(): void {
    this.#reading.abort()
  }

  /** A stream can break or end early, so the log is complete only if it was opened after the server had exited. */
  async #readWhileRunning(signal: AbortSignal): Promise<void> {
    let hasExited = false
    await until({ withinMs: Infinity, everyMs: REOPEN_MS, signal }, async () => {
      try {
        await this.#read(await this.#open(signal), signal)
        if (signal.aborted || hasExited) return true
        hasExited = !(await this.#container.inspect()).State.Running
        return false
      } catch (error) {
        const status = statusOf(error)
        if (signal.aborted || status === 404 || status === 409) return true // The container was removed, or is being removed.
        if (status !== undefined) this.#listener.refused(error)
        return status !== undefined
      }
    }).catch((error: unknown) => signal.aborted || Promise.reject(error))
  }

  #open(signal: AbortSignal): Promise<Readable> {
    const { stdout, stderr } = this.#channels
    const sinceMs = Math.max(this.#sinceMs, stdout.atMs - OVERLAP_MS, stderr.atMs - OVERLAP_MS)
    return followLogSince(this.#container, sinceMs, signal)
  }

  async #read(log: Readable, signal: AbortSignal): Promise<void> {
    const channels = Object.values(this.#channels)
    if (!signal.aborted) for (const channel of channels) channel.rewind()
    let entry: Buffer = Buffer.alloc(0)
    for await (const { channel, bytes, isLastPart } of logFrames(log)) {
      if (signal.aborted) return
      if (entry.length < LINE_BYTES_MAX) entry = Buffer.concat([entry, bytes])
      else if (isLastPart) entry = Buffer.concat([entry, bytes.subarray(-1)]) // The last byte may end the line.
      if (!isLastPart) continue
      this.#add(channel, entry)
      entry = Buffer.alloc(0)
    }
    if (!signal.aborted) for (const channel of channels) this.#report(channel.lines.end(), channel.atMs)
  }

  /** An entry of the log is a timestamp and a line, or a piece of a long line. */
  #add(name: LogFrame['channel'], entry: Buffer): void {
    const channel = this.#channels[name]
    const [stamp = '', fraction] = STAMP.exec(entry.toString('latin1', 0, STAMP_BYTES_MAX)) ?? []
    const [beforeMs, atMs] = [channel.atMs, Date.parse(stamp.trimEnd())]
    if (stamp === '' || !channel.isNew(atMs)) return
    this.#isExact = fraction !== undefined
    if (beforeMs <= this.#exitedAtMs && this.#exitedAtMs < atMs) this.#report(channel.lines.end(), beforeMs)
    this.#report(channel.lines.add(entry.subarray(stamp.length)), atMs)
  }

  #report(lines: readonly string[], atMs: number): void {
    for (const line of lines) this.#listener.line(line, this.#isExact ? atMs : undefined)
  }
}

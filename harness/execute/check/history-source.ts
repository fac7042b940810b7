/** Gives the contents of a history file to its checker and to the HTML report, and decides which fast reader may try it. */

import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { constants, gunzipSync } from 'node:zlib'
import { lacksPollAnswer, withPollAnswers } from '../../../checkers/files/poll-answers.ts'
import {
  type FileOperations,
  formatOfFile,
  readFileOperations,
  readFileText,
  reading,
} from '../../../checkers/history-file.ts'
import type { ReadBytes } from '../../../checkers/isolation/streamed-edn.ts'
import { UsageError } from '../../core/errors.ts'

/** `path` is the name shown in the result, and `file` is the file that is read. They differ if a folder of transactions was given. */
export type HistoryPlace = {
  readonly path: string
  readonly file?: string
  readonly etcdFiles?: readonly string[]
  /** The other files in which a Jepsen test recorded the same history. */
  readonly siblings?: readonly string[]
}

/** The number of bytes at the start of a history file that are read to detect its format. */
export const START_BYTES = 1 << 16
/** The HTML report draws no file above this size, since holding all its operations at once could exhaust the memory. */
export const DRAWN_BYTES_MAX = 64 * 2 ** 20
export const BYTES_MAX = 500 * 2 ** 20
/** A line of history.edn that invokes or completes an operation of Jepsen's kafka workload. */
const KAFKA_LINE = /^(?:#jepsen\.history\.Op)?\{:.*:value \[\[:(?:send|poll)\b/m
/** Below these sizes a streaming reader saves little time, and a file that it gives up on must be parsed twice. */
const FAST_BYTES_MIN = { kafka: 1 << 18, transactions: 1 << 20 }

export class HistorySource {
  readonly path: string
  readonly file: string
  readonly etcdFiles: readonly string[]
  readonly format: string
  readonly isFolder: boolean
  readonly size: number
  readonly start: Buffer
  /** The file's bytes stay in memory if the HTML report needs them, or if they came from a pipe. */
  readonly #held: Buffer | undefined
  readonly #siblings: readonly string[]
  #text: string | undefined
  #operations: FileOperations | undefined

  constructor(
    { path, file = path, etcdFiles = [], siblings = [] }: HistoryPlace,
    options: { format?: string; report?: string },
  ) {
    const stats = reading(file, () => statSync(file))
    this.path = path
    this.file = file
    this.etcdFiles = etcdFiles
    this.#siblings = siblings
    this.format = options.format ?? 'auto'
    this.isFolder = stats.isDirectory()
    const isHeld = stats.isFIFO() || (stats.isFile() && options.report !== undefined && stats.size <= DRAWN_BYTES_MAX)
    this.#held = isHeld ? reading(file, () => readFileSync(file)) : undefined
    this.size = this.#held?.length ?? stats.size
    const start = Buffer.alloc(START_BYTES)
    this.start = start.subarray(0, this.isFolder ? 0 : this.streamed((read) => read(start)))
  }

  get isGzipped(): boolean {
    return this.start[0] === 0x1f && this.start[1] === 0x8b
  }

  /** The start of the file's text if that is in UTF-8, whether the file is gzipped or not. */
  get plainStart(): string {
    try {
      return gunzipSync(this.start, { finishFlush: constants.Z_SYNC_FLUSH }).toString('utf8', 0, START_BYTES)
    } catch {
      return this.start.toString()
    }
  }

  /** Ordeal writes JSON objects in UTF-8, which rules out archives and UTF-16. */
  get isOwnFormat(): boolean {
    const { format, plainStart: start } = this
    const isJson = /^\s*(?:\{|$)/.test(start) && !start.slice(0, 4).includes('\0')
    return isJson && (format === 'auto' ? formatOfFile(start) : format) === 'jsonl'
  }

  /** Chooses a streaming reader. Each handles only well-behaved files of one format, and `operations` parses all others. */
  get fastReader(): 'own' | 'kafka' | 'transactions' | undefined {
    const { format, size } = this
    const start = this.start.toString()
    if (this.isOwnFormat) return 'own'
    if (format === 'auto' && size >= FAST_BYTES_MIN.kafka && KAFKA_LINE.test(start)) return 'kafka'
    const mayBeEdn = format === 'auto' || format === 'jepsen-edn'
    return mayBeEdn && size >= FAST_BYTES_MIN.transactions && size <= BYTES_MAX ? 'transactions' : undefined
  }

  streamed<Read>(use: (read: ReadBytes) => Read): Read {
    if (this.#held !== undefined) return use(readerOf(this.#held))
    const opened = reading(this.file, () => openSync(this.file, 'r'))
    try {
      return use((buffer) => reading(this.file, () => readSync(opened, buffer)))
    } finally {
      closeSync(opened)
    }
  }

  bytes(): Buffer {
    return this.#held ?? reading(this.file, () => readFileSync(this.file))
  }

  text(): string {
    this.#text ??= readFileText(this.file, this.#held)
    return this.#text
  }

  /** Parses the whole file into operations, in any format. Throws UsageError HISTORY_MALFORMED. */
  operations(): FileOperations {
    this.#operations ??= completed(readFileOperations(this.file, this.text(), this.format), this.#siblings)
    return this.#operations
  }

  /** Frees the file's text and operations. A checker calls this once it has converted them, to leave the memory to its search. */
  release(): void {
    if (this.#held !== undefined) return
    this.#text = undefined
    this.#operations = undefined
  }
}

function completed(read: FileOperations, siblings: readonly string[]): FileOperations {
  if (siblings.length === 0 || !read.operations.some(lacksPollAnswer)) return read
  for (const file of siblings) {
    try {
      const operations = withPollAnswers(read.operations, readFileOperations(file, readFileText(file)).operations)
      if (operations !== undefined) return { ...read, operations, answersFrom: basename(file) }
    } catch (error) {
      // This other history file was read only to fill in poll results. If it is malformed, the checker reports them as missing.
      if (!(error instanceof UsageError)) throw error
    }
  }
  return read
}

export function readerOf(bytes: Buffer): ReadBytes {
  let at = 0
  return (buffer) => {
    const count = bytes.copy(buffer, 0, at)
    at += count
    return count
  }
}

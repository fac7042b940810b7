/** Reads the files of a run's folder. Histories are read in chunks. */

import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { gunzipSync } from 'node:zlib'
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.ts'
import { HistoryParser, type ParsedHistory } from '../../core/history/history-file.ts'
import { RECORD_FORMAT, type RunRecord, type Schedule } from '../../core/results/record.ts'
import { parseScenario, type Scenario } from '../../core/scenario.ts'
import { withLaterFields } from './earlier-records.ts'
import { type ReadRange, readLongHistory } from './long-history.ts'
import { CLOSING_FILE, HISTORY_FILE, isRun, RECORD_FILE, SCENARIO_FILE, SCHEDULE_FILE } from './store.ts'

const CHUNK_BYTES = 1 << 20
const UNPACKED_BYTES_MAX = 500 * 2 ** 20
/** The values of a larger history stay in its file. */
export const LONG_BYTES = 2 ** 27

/** Reads a history file in ordeal's format, or else its gzipped copy. Throws UsageError NOT_FOUND, or HISTORY_MALFORMED with the file's name. */
export function readHistoryFile(path: string): ParsedHistory {
  return readFollowedBy(path, Buffer.alloc(0))
}

/** Reads a run's history with the closing phase beside it. If the two do not fit together, the judge finds the history cut off. */
export function readRunHistory(path: string): ParsedHistory {
  const beside = join(dirname(path), CLOSING_FILE)
  try {
    if (existsSync(beside))
      return readFollowedBy(
        path,
        reading(beside, () => readFileSync(beside)),
      )
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
  }
  return readHistoryFile(path)
}

function readFollowedBy(path: string, appendix: Buffer): ParsedHistory {
  if (!existsSync(path) && existsSync(`${path}.gz`)) return readGzippedHistory(`${path}.gz`, appendix)
  if (path.endsWith('.gz')) return readGzippedHistory(path, appendix)
  const { size } = reading(path, () => statSync(path))
  if (size > LONG_BYTES) {
    // By default V8 lets the heap grow to four times what is in use, so the parts that were already judged would pile up.
    setFlagsFromString('--heap-growing-percent=30')
    const read = rangeReader(path)
    const readBoth: ReadRange = (from, to, room) =>
      to <= size
        ? read(from, to, room)
        : Buffer.concat([read(Math.min(from, size), size), appendix.subarray(Math.max(0, from - size), to - size)])
    return inFile(path, () => readLongHistory(size + appendix.length, readBoth))
  }
  const file = reading(path, () => openSync(path, 'r'))
  try {
    return inFile(path, () => {
      const parser = new HistoryParser()
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
      for (;;) {
        const length = reading(path, () => readSync(file, chunk, 0, CHUNK_BYTES, null))
        parser.push(length === 0 ? appendix : chunk.subarray(0, length))
        if (length === 0) return parser.end()
      }
    })
  } finally {
    closeSync(file)
  }
}

const OPEN_FILES = new FinalizationRegistry(closeSync)

/** The file stays open for as long as the returned function exists, so that a history outlives the removal of its folder. */
export function rangeReader(path: string): ReadRange {
  const file = reading(path, () => openSync(path, 'r'))
  const read: ReadRange = (from, to, room) => {
    const bytes = room && to - from <= room.length ? room.subarray(0, to - from) : Buffer.allocUnsafe(to - from)
    if (reading(path, () => readSync(file, bytes, 0, bytes.length, from)) === bytes.length) return bytes
    throw new EnvironmentError('UNREADABLE', `${path} became shorter while ordeal was reading it`, { facts: { path } })
  }
  OPEN_FILES.register(read, file)
  return read
}

function readGzippedHistory(path: string, appendix: Buffer): ParsedHistory {
  const packed = reading(path, () => readFileSync(path))
  return inFile(path, () => {
    const bytes = unpacked(packed)
    const parser = new HistoryParser()
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) parser.push(bytes.subarray(at, at + CHUNK_BYTES))
    parser.push(appendix)
    return parser.end()
  })
}

/** Node has no synchronous streaming gunzip, so a file is unpacked whole. Throws UsageError HISTORY_MALFORMED. */
export function unpacked(packed: Buffer): Buffer {
  try {
    return gunzipSync(packed, { chunkSize: CHUNK_BYTES, maxOutputLength: UNPACKED_BYTES_MAX })
  } catch (cause) {
    const hint = 'If the file is whole, unpack it with gunzip, and check the result.'
    throw new UsageError('HISTORY_MALFORMED', `cannot unpack it: ${messageOf(cause)}`, { hint, cause })
  }
}

/** The contents of a run's folder, except for the history. A run that was killed has no record. */
export type StoredRun = {
  readonly directory: string
  readonly historyPath: string
  readonly scenario: Scenario
  readonly schedule?: Schedule
  readonly record?: RunRecord
}

/** Reads a run's folder. Throws UsageError NOT_A_RUN, SCENARIO_FORMAT or RECORD_FORMAT. */
export function readRun(directory: string): StoredRun {
  if (!isRun(directory)) {
    throw new UsageError('NOT_A_RUN', `${directory} is not the folder of a run: it has no ${SCENARIO_FILE}`, {
      hint: 'Give a folder such as runs/latest.',
      facts: { directory },
    })
  }
  const schedulePath = join(directory, SCHEDULE_FILE)
  const recordPath = join(directory, RECORD_FILE)
  return {
    directory,
    historyPath: join(directory, HISTORY_FILE),
    scenario: readScenario(join(directory, SCENARIO_FILE)),
    ...(existsSync(schedulePath) ? { schedule: readJson(schedulePath) as Schedule } : {}),
    ...(existsSync(recordPath) ? { record: readRecord(recordPath) } : {}),
  }
}

/** Reads one scenario.json. */
export function readScenario(path: string): Scenario {
  return readParsed(path, parseScenario)
}

/** Reads a JSON file and validates it with `parse`. It adds the file's name to any UsageError. */
export function readParsed<Value>(path: string, parse: (json: unknown) => Value): Value {
  const json = readJson(path)
  return inFile(path, () => parse(json))
}

/** Calls `act`, and adds the file's path to any UsageError that it throws. */
export function inFile<Value>(path: string, act: () => Value): Value {
  try {
    return act()
  } catch (error) {
    if (!(error instanceof UsageError) || 'path' in error.facts) throw error
    const { code, hint, facts, message } = error
    throw new UsageError(code, `${path}: ${message}`, {
      ...(hint === undefined ? {} : { hint }),
      facts: { ...facts, path },
    })
  }
}

function readRecord(path: string): RunRecord {
  const record = readJson(path)
  const format = typeof record === 'object' && record !== null && 'format' in record ? record.format : undefined
  if (format === RECORD_FORMAT) return withLaterFields(record as RunRecord)
  throw new UsageError('RECORD_FORMAT', `${path}: not a record of format ${RECORD_FORMAT}`, {
    hint: 'It was written by another version of ordeal. Open it with that version.',
    facts: { path },
  })
}

function readJson(path: string): unknown {
  const text = reading(path, () => readFileSync(path, 'utf8'))
  try {
    return JSON.parse(text.replace(/^\uFEFF/, '')) // Some editors start a file with a byte order mark.
  } catch (cause) {
    // JSON.parse quotes the text around an unexpected token, which may be a password.
    const why = messageOf(cause).replace(/.* is not valid JSON$/s, 'it has an unexpected token')
    throw new UsageError('NOT_JSON', `${path}: not JSON: ${why}`, { facts: { path } })
  }
}

/**
 * Translates file system errors. A missing file or a folder becomes a UsageError, and anything else an
 * EnvironmentError.
 */
function reading<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (cause) {
    const errno = cause instanceof Error && 'code' in cause ? String(cause.code) : 'UNKNOWN'
    if (errno === 'ENOENT' || errno === 'ENOTDIR')
      throw new UsageError('NOT_FOUND', `there is no file ${path}`, { facts: { path }, cause })
    if (errno === 'EISDIR') throw new UsageError('NOT_A_FILE', `${path} is a folder`, { facts: { path }, cause })
    const hint = 'Check its permissions.'
    throw new EnvironmentError('UNREADABLE', `cannot read ${path} (${errno})`, { hint, facts: { path, errno }, cause })
  }
}

/** Reads transactions from the files of Jepsen, ordeal, dbcop, Cobra, Plume and AWDIT. */
import { readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import {
  type Initial,
  isDbcopText,
  MalformedHistory,
  type RegisterFile,
  readAwdit,
  readCobra,
  readDbcop,
  readDbcopText,
  readPlume,
  textFormatOf,
} from 'isolation-ts'
import { notesOnReading } from '../../../checkers/files/workload.ts'
import { jepsenHistory } from '../../../checkers/isolation/jepsen.ts'
import type { RecordedFile } from '../../../checkers/isolation/recorded-orders.ts'
import { type Streamed, streamedTransactions } from '../../../checkers/isolation/streamed-edn.ts'
import { unknownName } from '../../core/nearest.ts'
import { BYTES_MAX, HistorySource, readerOf } from './history-source.ts'
import { FILES_IN_FOLDER } from './other-folders.ts'

const FORMATS = ['auto', 'jsonl', 'jepsen-edn', 'jepsen-json', 'jepsen-log', 'dbcop', 'cobra', 'plume', 'awdit']
const GZIP_CHUNK_BYTES = 2 ** 20

export type TransactionFile = RecordedFile & {
  readonly notes: readonly string[]
  /** True for formats with sessions in place of Jepsen's operations. Their tools define some isolation levels differently. */
  readonly hasSessions?: true
}

const NAMED_BY_LINE = 'A transaction is named after the line where it begins.'

/**
 * Reads a transaction history from a file or folder, and detects its format unless one is given. Throws UsageError,
 * MalformedHistory, and whatever the file system throws.
 */
export function readTransactions(source: HistorySource, initial?: Initial): TransactionFile {
  const { format } = source
  if (!FORMATS.includes(format)) throw unknownName('UNKNOWN_FORMAT', 'format', format, FORMATS)
  const registers = (file: RegisterFile, ...notes: string[]) => ({
    history: file.history,
    initial: initial ?? file.initial,
    notes: [...notes, ...(file.notes ?? [])],
    hasSessions: true as const,
  })
  if (format === 'cobra' || (format === 'auto' && source.isFolder)) return registers(readCobra(cobraLogs(source), null))
  // dbcop's binary format begins with a small 64-bit integer, so it has a zero byte where its text formats have none.
  if (format === 'dbcop' || (format === 'auto' && /\.bincode$/i.test(source.file))) {
    const bytes = bytesOf(source)
    if (format === 'auto' || bytes[7] === 0) return registers(readDbcop(bytes))
  }
  const streamed = source.fastReader === 'transactions' ? streamedEdn(source) : undefined
  if (streamed !== undefined)
    return { history: streamed.history, initial: initial ?? null, notes: [NAMED_BY_LINE, ...notesOnReading(streamed)] }
  const text = source.text()
  if (format === 'dbcop' || (format === 'auto' && isDbcopText(text))) return registers(readDbcopText(text))
  const found = format === 'auto' ? textFormatOf(text) : format
  if (found === 'plume') return registers(readPlume(text), NAMED_BY_LINE)
  if (found === 'awdit') return registers(readAwdit(text), NAMED_BY_LINE)
  const operations = source.operations()
  const { lacksRealTime, lacksSessions } = operations
  const file = jepsenHistory(operations, initial)
  return { ...file, notes: [...file.notes, NAMED_BY_LINE, ...notesOnReading(operations)], lacksRealTime, lacksSessions }
}

/** Node has no synchronous streaming gunzip, so the file is unpacked whole. Its bytes need far less memory than its text and events. */
function streamedEdn(source: HistorySource): Streamed | undefined {
  if (!source.isGzipped) return source.streamed(streamedTransactions)
  let bytes: Buffer
  try {
    bytes = gunzipSync(source.bytes(), { maxOutputLength: BYTES_MAX, chunkSize: GZIP_CHUNK_BYTES })
  } catch {
    // Fall back to the non-streaming reader, which reports what is wrong with the file.
    return undefined
  }
  return streamedTransactions(readerOf(bytes))
}

function cobraLogs(source: HistorySource): { readonly [name: string]: Uint8Array } {
  const { path } = source
  if (!statSync(path).isDirectory()) return { [basename(path)]: bytesOf(source) }
  const names = readdirSync(path).filter((name) => /^[^.].*\.log$/i.test(name))
  if (names.length === 0)
    throw new MalformedHistory(`the folder has no logs of Cobra and none of ${FILES_IN_FOLDER.join(', ')}`)
  return Object.fromEntries(
    names.sort().map((name) => [name, bytesOf(new HistorySource({ path: join(path, name) }, {}))]),
  )
}

function bytesOf(source: HistorySource): Uint8Array {
  if (source.size > BYTES_MAX) throw new MalformedHistory('files of up to 500 MB are read; this one is larger')
  return source.bytes()
}

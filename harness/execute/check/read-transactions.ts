/** Reads transactions from the files of Jepsen, ordeal, dbcop, Cobra, Plume and AWDIT. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import {
  type History,
  type Initial,
  MalformedHistory,
  type RegisterFile,
  readAwdit,
  readCobra,
  readDbcop,
  readPlume,
  textFormatOf,
} from 'isolation-ts'
import { readFileOperations, readFileText } from '../../../checkers/history-file.ts'
import { firstBalances, jepsenTransactions } from '../../../checkers/isolation/jepsen.ts'
import { unknownName } from '../../core/nearest.ts'

const FORMATS = ['auto', 'jsonl', 'jepsen-edn', 'jepsen-json', 'jepsen-log', 'dbcop', 'cobra', 'plume', 'awdit']
/**
 * If the user names a folder, the first of these files in it is read. A folder with none of them is read in Cobra's
 * format, which has a log file for each session.
 */
const FILES_IN_FOLDER = ['history.bincode', 'history.edn', 'history.jsonl', 'history.json', 'history.txt']
/** Binary files have the same size limit as text files. */
const BYTES_MAX = 500 * 2 ** 20

export type TransactionFile = {
  readonly history: History
  readonly initial: Initial
  readonly notes: readonly string[]
}

const NAMED_BY_LINE = 'A transaction is named after the line where it begins.'

/**
 * Reads a transaction history from a file or folder, and detects its format unless one is given. Throws UsageError,
 * MalformedHistory, and whatever the file system throws.
 */
export function readTransactions(given: string, format = 'auto', initial?: Initial): TransactionFile {
  if (!FORMATS.includes(format)) throw unknownName('UNKNOWN_FORMAT', 'format', format, FORMATS)
  const path = FILES_IN_FOLDER.map((name) => join(given, name)).find(existsSync) ?? given
  const registers = (file: RegisterFile, ...notes: string[]) => ({ ...file, initial: initial ?? file.initial, notes })
  if (format === 'cobra' || (format === 'auto' && statSync(path).isDirectory()))
    return registers(readCobra(cobraLogs(given)))
  if (format === 'dbcop' || (format === 'auto' && /\.bincode$/i.test(path))) return registers(readDbcop(bytesOf(path)))
  const text = readFileText(path)
  const found = format === 'auto' ? textFormatOf(text) : format
  if (found === 'plume') return registers(readPlume(text), NAMED_BY_LINE)
  if (found === 'awdit') return registers(readAwdit(text), NAMED_BY_LINE)
  const { tornLine, ...operations } = readFileOperations(path, text, found)
  const notes = [
    NAMED_BY_LINE,
    ...(tornLine === undefined ? [] : [`Line ${tornLine}, the last one, was cut short and is left out.`]),
    ...(operations.isByTime ? ['The lines are not in the order of their times; the times were used.'] : []),
  ]
  return { history: jepsenTransactions(operations), initial: initial ?? firstBalances(operations), notes }
}

function cobraLogs(path: string): { readonly [name: string]: Uint8Array } {
  if (!statSync(path).isDirectory()) return { [basename(path)]: bytesOf(path) }
  const names = readdirSync(path).filter((name) => /^[^.].*\.log$/i.test(name))
  if (names.length === 0)
    throw new MalformedHistory(`the folder has no logs of Cobra and none of ${FILES_IN_FOLDER.join(', ')}`)
  return Object.fromEntries(names.sort().map((name) => [name, bytesOf(join(path, name))]))
}

function bytesOf(path: string): Uint8Array {
  if (statSync(path).size > BYTES_MAX) throw new MalformedHistory('files of up to 500 MB are read; this one is larger')
  return readFileSync(path)
}

/** Reads the runs that a suite has kept, so that its page can draw their failures. */
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { KeptFiles } from '../../reports/suite/failure-picture.ts'
import { shownHistory } from '../core/history/before-closing.ts'
import { readHistoryFile, readRun, readRunHistory } from '../run/store/reader.ts'
import { HISTORY_FILE, storedKind } from '../run/store/store.ts'

/** All histories of one page may have this many bytes together, which take a few seconds to read. */
const BYTES_MAX = 64 * 2 ** 20

/** Returns a function that reads a folder below `out`. It throws if the files are damaged, and returns undefined if they are too large. */
export function keptFilesIn(out: string): (folder: string) => KeptFiles | undefined {
  let bytesLeft = BYTES_MAX
  return (folder) => {
    const directory = join(out, folder)
    const path = join(directory, HISTORY_FILE)
    const { size } = statSync(path)
    if (size > bytesLeft) return undefined
    bytesLeft -= size
    if (storedKind(directory) === 'attempt') {
      const record = JSON.parse(readFileSync(join(directory, 'record.json'), 'utf8'))
      return { record, history: readHistoryFile(path).history }
    }
    const { record } = readRun(directory)
    return record && { record, history: shownHistory(readRunHistory(path).history, record.results) }
  }
}

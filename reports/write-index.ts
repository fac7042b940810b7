/**
 * Writes index.html into a folder of runs with the layout `ROOT/NAME/RUN/`. This stays cheap for any number of runs,
 * because only the records of the newest runs are read. It never throws, so it cannot change a verdict.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { indexPage } from './html/index-page.ts'
import { brokenRow, type IndexRow, indexRow } from './index-row.ts'
import type { FailedReport } from './write.ts'
import { writeWhole } from './write-whole.ts'

export const INDEX_FILE = 'index.html'
const MOST_ROWS = 300
/** Larger records are not read. Even a record with data from inside the nodes takes only about 100 kB. */
const MOST_BYTES = 8_000_000
/** Matches the folder names that the store gives to runs: TIME-SUFFIX. */
const RUN_NAME = /^\d{8}T\d{6}Z-/

/** Returns the failure if the index could not be written, and an empty list otherwise. */
export function writeIndex(root: string): readonly FailedReport[] {
  const path = join(root, INDEX_FILE)
  try {
    const paths = runsIn(root)
    writeWhole(
      path,
      indexPage(
        paths.slice(0, MOST_ROWS).map((run) => rowOf(root, run)),
        paths.length,
      ),
    )
    return []
  } catch (error) {
    return [{ file: INDEX_FILE, message: error instanceof Error ? error.message : String(error) }]
  }
}

/** Lists the folders of runs, newest first. Symbolic links, such as `latest`, are skipped. */
function runsIn(root: string): readonly IndexRow['path'][] {
  const foldersIn = (path: string) =>
    readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
  const runs = foldersIn(root).flatMap((name) =>
    foldersIn(join(root, name)).flatMap((run) => (RUN_NAME.test(run) ? [[name, run] as const] : [])),
  )
  return runs.sort(([nameA, a], [nameB, b]) => (a === b ? (nameA < nameB ? -1 : 1) : a < b ? 1 : -1))
}

function rowOf(root: string, path: IndexRow['path']): IndexRow {
  const file = join(root, ...path, 'record.json')
  try {
    if (!existsSync(file)) return brokenRow(path, 'no record: it was cut off, or still runs')
    if (statSync(file).size > MOST_BYTES) return brokenRow(path, 'its record is too large to be read here')
    return indexRow(path, JSON.parse(readFileSync(file, 'utf8')))
  } catch {
    return brokenRow(path, 'its record cannot be read')
  }
}

/** Writes a file atomically, so that a report is either complete or absent even if the process is killed. */
import { renameSync, rmSync, writeFileSync } from 'node:fs'

/**
 * Writes to a temporary file and renames it. The temporary name contains the process id, because two processes may
 * write the same report at once. File system errors are rethrown.
 */
export function writeWhole(path: string, text: string): void {
  const unfinished = `${path}.${process.pid}`
  try {
    writeFileSync(unfinished, text)
    renameSync(unfinished, path)
  } catch (error) {
    rmSync(unfinished, { force: true })
    throw error
  }
}

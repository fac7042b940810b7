import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Observer } from '../execute/observer.ts'
import { storeError } from '../run/store/store-error.ts'
import type { Journal } from './journal.ts'

/**
 * Copies a shard's folder into `out`, where the merged report is written. That report links to the shard's runs, and
 * the links must still work when `out` alone is uploaded as a CI artifact.
 */
export function copyShard(out: string, { id, directory }: Journal, observer: Observer): void {
  const target = join(out, id)
  if (existsSync(target) && realpathSync(target) === realpathSync(directory)) return
  observer.onMessage?.(`copying ${directory}`)
  try {
    cpSync(realpathSync(directory), target, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() })
  } catch (error) {
    throw storeError(target, error)
  }
}

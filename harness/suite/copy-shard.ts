import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Observer } from '../execute/observer.ts'
import { storeError } from '../run/store-error.ts'
import type { Journal } from './journal.ts'

/**
 * Copies the folder of a shard into `out`. The merged page links to the runs, and its folder must work as one artifact.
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

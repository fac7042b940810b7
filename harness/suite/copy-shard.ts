import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Observer } from '../execute/observer.ts'
import { storeError } from '../run/store/store-error.ts'
import type { JournalEntry, SuiteJournal } from './journal.ts'

/**
 * Copies a shard's folder into `out`, where the merged report is written. That report links to the shard's runs, and
 * the links must still work when `out` alone is uploaded as a CI artifact. The folders of the runs in `surplus` are
 * left out, and the returned journal does not name them.
 */
export function copyShard(
  out: string,
  journal: SuiteJournal,
  surplus: ReadonlySet<JournalEntry>,
  observer: Observer,
): SuiteJournal {
  const [source, target] = [realpathSync(journal.directory), join(out, journal.id)]
  const leftOut = new Set<string>()
  const attempts = journal.attempts.map((attempt) => {
    if (!surplus.has(attempt) || !('status' in attempt)) return attempt
    const { folder = '', ...run } = attempt
    leftOut.add(join(source, folder))
    return run
  })
  if (existsSync(target) && realpathSync(target) === source) return { ...journal, attempts }
  observer.onMessage?.(`copying ${journal.directory}`)
  try {
    cpSync(source, target, {
      recursive: true,
      filter: (path) => !leftOut.has(path) && !lstatSync(path).isSymbolicLink(),
    })
  } catch (error) {
    throw storeError(target, error)
  }
  return { ...journal, attempts }
}

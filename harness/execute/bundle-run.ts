import { realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { attemptReadme, runReadme } from '../../reports/bundle-readme.ts'
import { filesOf, writeBundle } from '../run/store/bundle.ts'
import { judgeStored } from './guarantees/stored-attempt.ts'
import { type OpenedAttempt, type OpenedRun, openStored, recorded } from './stored-folder.ts'

/**
 * Packs the folder of a run and a README into one file, by default beside the folder, and resolves with its path.
 * Throws UsageError NOT_A_RUN for any other folder.
 */
export async function bundleRun(given: string, out?: string): Promise<string> {
  const stored = openStored(given)
  const directory = realpathSync(given)
  const target = out === undefined ? `${directory}.tar.gz` : resolve(out)
  const files = filesOf(directory)
  await writeBundle(directory, files, readmeOf(stored, files), target)
  return target
}

function readmeOf(stored: OpenedRun | OpenedAttempt, files: readonly string[]): string {
  if (stored.kind === 'attempt') return attemptReadme(judgeStored(stored.directory).record, files)
  const { record, history } = recorded(stored)
  return runReadme(record, history, stored.kind === 'case' ? 'ordeal replay FOLDER' : 'ordeal run FOLDER', files)
}

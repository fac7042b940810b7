import { realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { attemptReadme, runReadme } from '../../reports/bundle-readme.ts'
import { UsageError } from '../core/errors.ts'
import { isScriptRun } from '../run/directed/attempt-files.ts'
import { filesOf, writeBundle } from '../run/store/bundle.ts'
import { readHistoryFile, readRun } from '../run/store/reader.ts'
import { isRun } from '../run/store/store.ts'
import { isCaseRun } from './campaign/stored-case.ts'
import { judgeStored } from './directed/stored-attempt.ts'
import { recordOfRun } from './stored-run.ts'

/**
 * Packs the folder of a run and a README into one file, by default beside the folder, and resolves with its path.
 * Throws UsageError NOT_A_RUN for any other folder.
 */
export async function bundleRun(given: string, out?: string): Promise<string> {
  if (!isRun(given) && !isScriptRun(given)) {
    throw new UsageError('NOT_A_RUN', `${given} is not the folder of a run`, {
      hint: 'Give a folder such as runs/latest.',
      facts: { directory: given },
    })
  }
  const directory = realpathSync(given)
  const target = out === undefined ? `${directory}.tar.gz` : resolve(out)
  const files = filesOf(directory)
  await writeBundle(directory, files, readmeOf(directory, files), target)
  return target
}

function readmeOf(directory: string, files: readonly string[]): string {
  if (isScriptRun(directory)) return attemptReadme(judgeStored(directory).record, files)
  const run = readRun(directory)
  const { history } = readHistoryFile(run.historyPath)
  const again = isCaseRun(directory) ? 'ordeal replay .' : 'ordeal run .'
  return runReadme(recordOfRun(run, history), history, again, files)
}

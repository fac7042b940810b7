import { realpathSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { attemptReadme, runReadme } from '../../reports/bundle-readme.ts'
import { filesOf, writeBundle } from '../run/store/bundle.ts'
import { refuseForeignFiles } from '../run/store/own-files.ts'
import { judgeStored } from './guarantees/stored-attempt.ts'
import { type OpenedAttempt, type OpenedRun, openStored, recorded } from './stored-folder.ts'

/** Matches the README at the start of an unpacked bundle, or an empty file, such as one that mktemp has reserved. */
const BUNDLE = /^$|\0What this is\n\n {2}Ordeal /

/**
 * Packs the folder of a run and a README into one file, by default beside the folder, and resolves with its path.
 * Throws UsageError NOT_A_RUN for any other folder, and FOREIGN_FILES if the file exists and is no bundle.
 */
export async function bundleRun(given: string, out?: string): Promise<string> {
  const stored = openStored(given)
  const directory = realpathSync(given)
  const target = out === undefined ? `${directory}.tar.gz` : resolve(out)
  refuseForeignFiles(dirname(target), { [basename(target)]: BUNDLE }, 'Give --out another name.')
  const files = filesOf(directory)
  await writeBundle(directory, files, readmeOf(stored, files), target)
  return target
}

function readmeOf(stored: OpenedRun | OpenedAttempt, files: readonly string[]): string {
  if (stored.kind === 'attempt') return attemptReadme(judgeStored(stored.directory).record, files)
  const { record, history } = recorded(stored)
  return runReadme(record, history, stored.kind === 'case' ? 'ordeal replay FOLDER' : 'ordeal run FOLDER', files)
}

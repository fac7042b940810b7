import { readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { attemptReadme, runReadme } from '../../reports/bundle-readme.ts'
import { UsageError } from '../core/errors.ts'
import { noteSecretsOfCode, withoutSecretsInCode } from '../plugins/code-secrets.ts'
import { filesOf, writeBundle } from '../run/store/bundle.ts'
import { refuseForeignFiles } from '../run/store/own-files.ts'
import { judgeStored } from './guarantees/stored-attempt.ts'
import { type OpenedAttempt, type OpenedRun, openStored, recorded } from './stored-folder.ts'

/** Matches the README at the start of an unpacked bundle, or an empty file, such as one that mktemp has reserved. */
const BUNDLE = /^$|\0What this is\n\n {2}Ordeal /

/**
 * Packs the folder of a run and a README into one file, by default beside the folder, and resolves with its path.
 * Throws UsageError NOT_A_RUN for any other folder, FOREIGN_FILES if the file exists and is no bundle, and SECRET_STORED.
 */
export async function bundleRun(given: string, out?: string): Promise<string> {
  const stored = openStored(given)
  const directory = realpathSync(given)
  const target = out === undefined ? `${directory}.tar.gz` : resolve(out)
  refuseForeignFiles(dirname(target), { [basename(target)]: BUNDLE }, 'Give --out another name.')
  const files = filesOf(directory)
  refuseSecretsInCode(directory, files)
  await writeBundle(directory, files, readmeOf(stored, files), target)
  return target
}

/** Up to 0.8.0, a run's copies of code kept their secrets. Those cannot be removed afterwards, because hashes cover the copies and reports quote them. */
function refuseSecretsInCode(directory: string, files: readonly string[]): void {
  const copies = files
    .filter((file) => /^(plugins|nemeses)\//.test(file))
    .map((file) => ({ file, text: readFileSync(join(directory, file), 'utf8') }))
  for (const { text } of copies) noteSecretsOfCode(text)
  const revealing = copies.filter(({ text }) => withoutSecretsInCode(text, () => '') !== text).map(({ file }) => file)
  if (revealing.length > 0)
    throw new UsageError('SECRET_STORED', `the bundle would reveal a secret in ${revealing.join(', ')}`, {
      hint: 'Repeat the run, which now leaves secrets out of its copies of code, and pack the new folder. To share this one anyway, use tar.',
    })
}

function readmeOf(stored: OpenedRun | OpenedAttempt, files: readonly string[]): string {
  if (stored.kind === 'attempt') return attemptReadme(judgeStored(stored.directory).record, files)
  const { record, history } = recorded(stored)
  return runReadme(record, history, stored.kind === 'case' ? 'ordeal replay FOLDER' : 'ordeal run FOLDER', files)
}

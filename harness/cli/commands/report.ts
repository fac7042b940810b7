/**
 * `ordeal report` writes the reports of a run again. Reports depend only on the record and the history, so this cannot
 * change a verdict. A run that has no record, or only a part of its history, is judged first.
 */

import { join } from 'node:path'
import { INDEX_FILE, writeIndex } from '../../../reports/write-index.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { rewriteReports } from '../../execute/stored-folder.ts'
import { RUN_INDEX, refuseForeignFiles } from '../../run/store/own-files.ts'
import { apartIfLarge } from '../apart.ts'
import { EXIT } from '../exit-codes.ts'
import { openPage } from '../terminal/open-page.ts'
import { print } from '../terminal/output.ts'

/** With `index`, the argument is the folder of all runs, and only the index page is written. `argv` is the whole command line. */
export async function report(
  run: string | undefined,
  { index = false, open = false }: { readonly index?: boolean; readonly open?: boolean },
  argv: readonly string[],
): Promise<number> {
  const directory = run ?? (index ? 'runs' : 'runs/latest')
  const exitCode = index ? undefined : await apartIfLarge([directory], argv)
  if (exitCode !== undefined) return exitCode
  if (index) refuseForeignFiles(directory, RUN_INDEX, 'Name the folder of your runs.')
  const failed = index ? writeIndex(directory) : rewriteReports(directory)
  const first = failed[0]
  if (first !== undefined) {
    throw new EnvironmentError(
      'REPORT_NOT_WRITTEN',
      `${join(directory, first.file)} was not written: ${first.message}`,
      {
        hint: "Check the disk's free space and the folder's permissions.",
        facts: { failed: failed.map(({ file, message }) => ({ file, message })) },
      },
    )
  }
  const page = join(directory, index ? INDEX_FILE : 'report.html')
  print(`${page}\n`)
  if (open) openPage(page)
  return EXIT.valid
}

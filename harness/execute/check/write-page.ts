/** Writes the page that `ordeal check --report` asks for. */
import { statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { CheckedFile } from '../../../reports/checked-file.ts'
import { drawnFile } from '../../../reports/html/file/drawn-file.ts'
import { filePage } from '../../../reports/html/file/page.ts'
import { writeWhole } from '../../../reports/write-whole.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { OWN_PAGE, refuseForeignFiles } from '../../run/store/own-files.ts'
import { contentsOf } from './file-contents.ts'
import type { HistorySource } from './history-source.ts'

/** Validates the report's path before the long check, and returns the function that writes the report afterwards. */
export function pageWriter(given: string, target: string): (result: CheckedFile, source: HistorySource) => void {
  writing(target, () => assertTarget(given, target))
  return (result, source) => {
    const page = filePage(drawnFile(result, result.reading && contentsOf(source, result.reading)))
    writing(target, () => writeWhole(target, page))
  }
}

/** The report's file extension is checked, so that swapped arguments cannot overwrite a history. */
function assertTarget(given: string, target: string): void {
  const refuse = (problem: string) =>
    new UsageError('BAD_OPTION', `--report ${target}: ${problem}`, {
      hint: 'Give a file such as --report report.html.',
    })
  const statsOf = (path: string) => statSync(path, { throwIfNoEntry: false })
  if (!/\.html?$/i.test(target)) throw refuse('the name of a page ends in .html')
  if (statsOf(dirname(target))?.isDirectory() !== true) throw refuse(`there is no folder ${dirname(target)}`)
  const [history, existing] = [statsOf(given), statsOf(target)]
  if (existing === undefined) return
  if (!existing.isFile()) throw refuse('that is not a file')
  if (existing.ino === history?.ino && existing.dev === history.dev) throw refuse('that is the history itself')
  if (existing.size > 0)
    refuseForeignFiles(dirname(target), { [basename(target)]: OWN_PAGE }, 'Give --report another name.')
}

function writing(path: string, act: () => void): void {
  try {
    act()
  } catch (cause) {
    if (cause instanceof UsageError) throw cause
    throw new EnvironmentError('REPORT_UNWRITABLE', `cannot write ${path}`, {
      cause,
      hint: 'Give --report a file in a folder that you may write to.',
      facts: { path },
    })
  }
}

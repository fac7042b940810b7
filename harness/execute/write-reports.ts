/** Writes reports and the index of runs. A file that cannot be written causes a warning, and never changes a verdict. */

import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { htmlReport } from '../../reports/html/page.ts'
import { skippedChecks } from '../../reports/run-sentences.ts'
import { type FailedReport, REPORT_FILES, type Renderer, writeReports } from '../../reports/write.ts'
import { writeIndex } from '../../reports/write-index.ts'
import { demandsOf } from '../plugins/demands.ts'
import { displayPath } from './display-path.ts'
import type { FinishedRun } from './finished-run.ts'
import type { Observer } from './observer.ts'
import { commandOfPages } from './pasteable.ts'

const PAGE = 'report.html'

/** Writes the reports of a run, and returns those that could not be written. The page's commands name the run's folder as `shownAs`. */
export function writePasteableReports(
  { directory, record, history }: FinishedRun,
  shownAs?: string,
): readonly FailedReport[] {
  // The page of a suite or of CI is read on another machine, which has not signed the run.
  const needsTrust = (shownAs ?? record.test?.commit) !== undefined && demandsOf(record.scenario).length > 0
  const page: Renderer = (stored, recorded, logs, folder, hasPlanFile, runLog, sources) =>
    htmlReport(stored, recorded, logs, shownAs ?? folder, hasPlanFile, runLog, sources, commandOfPages(), needsTrust)
  return writeReports(directory, record, history, { ...REPORT_FILES, [PAGE]: page })
}

/** Writes the reports of a run and updates the index. Returns the path of the page, unless it could not be written. */
export function writeRunReports({ directory, record, history }: FinishedRun, observer: Observer): string | undefined {
  const failed = writePasteableReports({ directory, record, history })
  warnOfUnwritten(directory, failed, observer)
  // Update the index page in the root of all runs, which is two folders above a run's folder.
  indexRuns(dirname(dirname(directory)), observer)
  return failed.some(({ file }) => file === PAGE) ? undefined : displayPath(join(directory, PAGE))
}

/** Writes the index of all runs below `root`, if that folder exists. */
export function indexRuns(root: string, observer: Observer): void {
  if (existsSync(root)) warnOfUnwritten(root, writeIndex(root), observer)
}

export function warnOfUnwritten(directory: string, failed: readonly FailedReport[], { onMessage }: Observer): void {
  for (const { file, message } of failed)
    onMessage?.(`warning: ${displayPath(join(directory, file))} was not written: ${message}`)
}

/** A test that passes prints no report, so it must name its skipped checks and slow answers in another way. */
export function warnOfPassedRun({ record }: FinishedRun, { onMessage }: Observer): void {
  const { system, seed } = record.scenario
  if (record.closing?.warning) onMessage?.(`warning: ${system}, seed ${seed}: ${record.closing.warning}`)
  for (const text of skippedChecks(record)) onMessage?.(`warning: ${system}, seed ${seed}, was not judged by ${text}`)
}

/** Writes the reports of a run that a suite keeps, and returns its folder. The commands on its page have paths from `root`, if given. */
export function withReports(run: FinishedRun, root: string | undefined, observer: Observer): string {
  warnOfUnwritten(run.directory, writePasteableReports(run, root && relative(root, run.directory)), observer)
  return run.directory
}

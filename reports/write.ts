/**
 * Writes the reports of a run next to its history. A failing renderer must never change a verdict (in Jepsen #431 and
 * #469, a missing plotting tool made runs unknown). Every report that works is written, and the failures are returned.
 */

import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import type { History } from '../harness/core/history/history.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { ScriptRecord } from '../harness/core/results/script-record.ts'
import { diagnosisOf } from './diagnosis/diagnosis.ts'
import { experimentRows } from './diagnosis/experiment.ts'
import type { Compared, FormAttempts } from './form-attempts.ts'
import type { LeftOutForm } from './guarantee-cases.ts'
import { guaranteesJunit, tryJunit } from './guarantees-junit.ts'
import { withSuiteLinkOf } from './html/document.ts'
import { htmlReport } from './html/page.ts'
import { type GuaranteesPage, guaranteesPage } from './html/script/guarantees-page.ts'
import { scriptReport } from './html/script/page.ts'
import { inStoredOrder, jsonReport } from './json.ts'
import { junitReport } from './junit.ts'
import type { LogWindow, RunLog } from './log-window.ts'
import { readRunLog, readStepLogs, readWitnessLogs } from './page-logs.ts'
import { type PlanSource, readPlanSources } from './plan-sources.ts'
import { withQuotes } from './quote-logs.ts'
import { writeWhole } from './write-whole.ts'

/**
 * Produces the text of one report. `logs` holds the nodes' log lines around each anomaly, and is empty if the nodes
 * keep no logs. `folder` is the run's path as a user would type it, and `hasPlanFile` says that it contains a
 * plan.yaml. `runLog` holds the nodes' log lines over the whole run.
 */
export type Renderer = (
  record: RunRecord,
  history: History,
  logs: readonly LogWindow[],
  folder?: string,
  hasPlanFile?: boolean,
  runLog?: RunLog,
  sources?: readonly PlanSource[],
) => string

/** A report that could not be written, with its file name and the error message. */
export type FailedReport = { readonly file: string; readonly message: string }

/** The renderer of each report file. record.json comes first, because the other reports can be regenerated from it. */
export const REPORT_FILES: Readonly<Record<string, Renderer>> = {
  'record.json': jsonReport,
  'junit.xml': (record, history, _logs, folder, hasPlanFile) => {
    const named = folder ?? 'FOLDER'
    const command =
      diagnosisOf(record, history)?.nextCommand?.(named) ??
      experimentRows(record, named).find(({ isCommand }) => isCommand)?.text
    return junitReport(record, hasPlanFile ? { folder, command } : undefined)
  },
  'report.html': htmlReport,
}

/**
 * Writes every report into `directory`, which must exist. It never throws, and returns the reports that could not be
 * written.
 */
export function writeReports(
  directory: string,
  given: RunRecord,
  history: History,
  renderers: Readonly<Record<string, Renderer>> = REPORT_FILES,
): readonly FailedReport[] {
  // The records of earlier releases and of `runScenario` come without log lines.
  const record = given.quotes === undefined ? withQuotes(directory, given, history) : given
  const logs = readWitnessLogs(directory, record, history)
  const runLog = readRunLog(directory, record, history)
  const here = relative(process.cwd(), directory)
  // A page may be shared, so it must not reveal paths outside the working directory.
  const folder = here.startsWith('..') ? undefined : here
  const hasPlanFile = existsSync(join(directory, 'plan.yaml'))
  const sources = readPlanSources(directory, record)
  return Object.entries(renderers).flatMap(([file, render]) =>
    written(directory, file, () => render(inStoredOrder(record), history, logs, folder, hasPlanFile, runLog, sources)),
  )
}

/** Writes the JUnit file of a try again, once it is known that another try has followed it. */
export function writeJunitOfEarlierTry(directory: string, record: ScriptRecord): readonly FailedReport[] {
  return written(directory, 'junit.xml', () => tryJunit(record, true))
}

/**
 * Writes the record, the JUnit file and the page of an attempt of a directed scenario, and returns the reports that could not be
 * written. `command` has the words that start ordeal in the user's shell.
 */
export function writeScriptReports(
  directory: string,
  record: ScriptRecord,
  history: History,
  command = 'ordeal',
): readonly FailedReport[] {
  const pasteable = { ...record, replay: record.replay.replace(/^ordeal(?= )/, () => command) }
  return [
    ...written(directory, 'record.json', () => `${JSON.stringify(record, null, 2)}\n`),
    ...written(directory, 'junit.xml', () => tryJunit(record)),
    ...written(directory, 'report.html', () =>
      scriptReport(pasteable, history, readStepLogs(directory, record, history), readPlanSources(directory, record)),
    ),
  ]
}

export const GUARANTEES_FILE = 'guarantees.html'

/** Writes the page of `ordeal guarantees` into the folder of its attempts, and returns the failure if there is one. */
export function writeGuaranteesPage(
  out: string,
  page: Omit<GuaranteesPage, 'pageOf'>,
  file: string = GUARANTEES_FILE,
): readonly FailedReport[] {
  const pageOf = (folder: string) =>
    [...relative(out, folder).split(sep), 'report.html'].map(encodeURIComponent).join('/')
  return written(out, file, () => guaranteesPage({ ...page, pageOf }))
}

const GUARANTEES_JUNIT = 'guarantees.xml'

export function removeGuaranteesJunit(out: string): void {
  try {
    rmSync(join(out, GUARANTEES_JUNIT))
  } catch {
    // Either there is no such file, or the first write into this folder will report the problem.
  }
}

export function writeGuaranteesJunit(
  out: string,
  forms: readonly FormAttempts[],
  compared?: Compared,
  leftOut: readonly LeftOutForm[] = [],
): readonly FailedReport[] {
  return written(out, GUARANTEES_JUNIT, () => guaranteesJunit(forms, compared, leftOut))
}

function written(directory: string, file: string, render: () => string): readonly FailedReport[] {
  try {
    const path = join(directory, file)
    const replacesPage = file === 'report.html' && statSync(path, { throwIfNoEntry: false })?.isFile()
    writeWhole(path, replacesPage ? withSuiteLinkOf(readFileSync(path, 'utf8'), render()) : render())
    return []
  } catch (error) {
    return [{ file, message: error instanceof Error ? error.message : String(error) }]
  }
}

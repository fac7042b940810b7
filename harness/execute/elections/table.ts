/** Builds the table that compares elections, and writes it as JSON, Markdown and HTML. */
import { mkdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { electionsPage } from '../../../reports/elections/page.ts'
import { electionsMarkdown } from '../../../reports/elections/tables.ts'
import { writeWhole } from '../../../reports/write-whole.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { resolveSettings } from '../../contracts/options.ts'
import { USUAL_ELECTION } from '../../core/election.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import type { ElectionRow, ElectionTable } from '../../core/results/election-table.ts'
import { hideInStoredError } from '../../core/secrets.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { displayPath } from '../display-path.ts'
import { errorForReport } from '../error-text.ts'
import type { FinishedRun } from '../finished-run.ts'
import type { Observer } from '../observer.ts'
import { writeRunReports } from '../write-reports.ts'
import type { PreparedElections } from './plan.ts'
import { rowOfRun } from './rows.ts'

/** Writes the reports of a run, and returns its row with a link to the page. */
export function reportedRow(run: FinishedRun, out: string, observer: Observer): ElectionRow {
  const { scenario, results } = run.record
  const isWritten = writeRunReports(run, observer) !== undefined
  return {
    ...rowOfRun(scenario, faultsOf(scenario), results),
    ...(isWritten && { report: relative(out, join(run.directory, 'report.html')) }),
  }
}

/** Returns a row with the verdict unknown, for a run that ended with an environment error. */
export function failedRow({ scenario }: PreparedRun, error: EnvironmentError): ElectionRow {
  return {
    ...rowOfRun(scenario, faultsOf(scenario), []),
    reason: hideInStoredError(error.message, process.env).replace(/\n.*/s, ''),
    error: errorForReport(error),
  }
}

function faultsOf({ nemeses }: PreparedRun['scenario']): string {
  return nemeses.map(({ family }) => family).join()
}

export function tableOf(
  { faults, leftOut }: PreparedElections,
  rows: readonly ElectionRow[],
  defects: ElectionTable['defects'],
): ElectionTable {
  const promises = [...new Set(rows.map(({ system }) => system))].map((system) => {
    const { election, options } = systemNamed(system)
    return { system, ...(election?.(resolveSettings(options, {})) ?? USUAL_ELECTION) }
  })
  const sorted = faults.flatMap((fault) => rows.filter((row) => row.faults === fault))
  return { format: 1, rows: sorted, defects, promises, leftOut }
}

/** Creates the folder before the first run, so that a wrong path is reported at once. */
export function createTableFolder(out: string): void {
  inFolder(out, () => mkdirSync(out, { recursive: true }))
}

export function writeTable(out: string, table: ElectionTable): void {
  const files = { json: tableJson(table), md: electionsMarkdown(table), html: electionsPage(table) }
  for (const [ending, text] of Object.entries(files))
    inFolder(out, () => writeWhole(join(out, `elections.${ending}`), text))
}

function inFolder(out: string, write: () => void): void {
  try {
    write()
  } catch (cause) {
    const hint = 'Name another folder with --out.'
    throw new EnvironmentError('TABLE_NOT_WRITTEN', `cannot write to ${displayPath(out)}: ${messageOf(cause)}`, {
      hint,
      cause,
    })
  }
}

export function tableJson(table: ElectionTable): string {
  return `${JSON.stringify(table, null, 2)}\n`
}

/** `ordeal elections`: runs the workload `leadership` on several systems, and writes the comparison. */
import { mkdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { electionsPage } from '../../../reports/elections/page.ts'
import { electionsMarkdown, electionsText } from '../../../reports/elections/tables.ts'
import { writeWhole } from '../../../reports/write-whole.ts'
import { systemNamed } from '../../../systems/index.ts'
import { resolveSettings } from '../../contracts/options.ts'
import { USUAL_ELECTION } from '../../core/election.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { type ElectionRow, type ElectionTable, verdictOfRow } from '../../core/results/election-table.ts'
import { hideSecrets } from '../../core/secrets.ts'
import { displayPath } from '../../execute/display-path.ts'
import { runMixed } from '../../execute/elections/mixed.ts'
import { type ElectionOptions, type ElectionPlan, planElections } from '../../execute/elections/plan.ts'
import { rowOfRun } from '../../execute/elections/rows.ts'
import { type Planned, playScenario } from '../../execute/execute-run.ts'
import { writeRunReports } from '../../execute/write-reports.ts'
import { EXIT, worstExitCode } from '../exit-codes.ts'
import { errorWords } from '../terminal/error-text.ts'
import { interruptible, keptIn } from '../terminal/interruptible.ts'
import { print, sayError } from '../terminal/output.ts'

/** Resolves with the exit code. A planted defect that was not found counts as unknown. */
export async function elections(systems: readonly string[], options: ElectionOptions): Promise<number> {
  const { out } = options
  const plan = await planElections(systems, options)
  inFolder(out, () => mkdirSync(out, { recursive: true }))
  const { rows, defects } = await interruptible((status, signal) => runMixed(plan.mixed, status, signal), keptIn(out))
  for (const planned of plan.singles) {
    // Real tools take minutes, so an interrupted command keeps what it has measured.
    if (rows.length > 0) writeTable(out, tableOf(plan, rows, defects))
    rows.push(await runSingle(planned, out))
  }
  const table = tableOf(plan, rows, defects)
  writeTable(out, table)
  print(
    options.json === true
      ? json(table)
      : `${electionsText(table)}\npage, with all commands: ${displayPath(join(out, 'elections.html'))}\n`,
  )
  const missed = defects.some(({ found }) => found === undefined) ? [EXIT.unknown] : []
  return worstExitCode([...rows.map((row) => EXIT[verdictOfRow(row)]), ...missed])
}

/** A tool that cannot start gets an unknown row, and the others still run. */
async function runSingle(planned: Planned, out: string): Promise<ElectionRow> {
  const { scenario } = planned
  const faults = scenario.nemeses.map(({ family }) => family).join()
  try {
    const { directory, record, history } = await playScenario(planned, out)
    const isWritten = writeRunReports(directory, record, history) !== undefined
    return {
      ...rowOfRun(scenario, faults, record.results),
      ...(isWritten && { report: relative(out, join(directory, 'report.html')) }),
    }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    sayError(error)
    return {
      ...rowOfRun(scenario, faults, []),
      reason: hideSecrets(error.message, process.env).replace(/\n.*/s, ''),
      error: hideSecrets(errorWords(error), process.env),
    }
  }
}

function tableOf(
  { faults, leftOut }: ElectionPlan,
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

function writeTable(out: string, table: ElectionTable): void {
  const files = { json: json(table), md: electionsMarkdown(table), html: electionsPage(table) }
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

function json(table: ElectionTable): string {
  return `${JSON.stringify(table, null, 2)}\n`
}

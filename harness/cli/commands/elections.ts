/** `ordeal elections` runs the workload `leadership` on several systems, and writes a table that compares them. */

import { join } from 'node:path'
import { electionsText } from '../../../reports/elections/tables.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { type ElectionRow, verdictOfRow } from '../../core/results/election-table.ts'
import { displayPath } from '../../execute/display-path.ts'
import { runMixed } from '../../execute/elections/mixed.ts'
import { type ElectionOptions, planElections } from '../../execute/elections/plan.ts'
import {
  createTableFolder,
  failedRow,
  reportedRow,
  tableJson,
  tableOf,
  writeTable,
} from '../../execute/elections/table.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { EXIT, worstExitCode } from '../exit-codes.ts'
import { interruptible, keptIn } from '../terminal/interruptible.ts'
import { MESSAGES, print, printError } from '../terminal/output.ts'
import { executeAtTerminal } from '../terminal/run-at-terminal.ts'

/** Resolves with the exit code. A planted defect that was not found counts as unknown. */
export async function elections(systems: readonly string[], options: ElectionOptions): Promise<number> {
  const { out } = options
  const plan = await planElections(systems, options)
  createTableFolder(out)
  const { rows, defects } = await interruptible((terminal) => runMixed(plan.mixed, terminal), keptIn(out))
  for (const single of plan.singles) {
    // Real tools take minutes, so the table is saved before each run in case the command is interrupted.
    if (rows.length > 0) writeTable(out, tableOf(plan, rows, defects))
    rows.push(await runSingle(single, out))
  }
  const table = tableOf(plan, rows, defects)
  writeTable(out, table)
  print(
    options.json === true
      ? tableJson(table)
      : `${electionsText(table)}\npage, with all commands: ${displayPath(join(out, 'elections.html'))}\n`,
  )
  const missed = defects.some(({ found }) => found === undefined) ? [EXIT.unknown] : []
  return worstExitCode([...rows.map((row) => EXIT[verdictOfRow(row)]), ...missed])
}

/** A system that cannot start gets an unknown row, and the other systems still run. */
async function runSingle(plan: PreparedRun, out: string): Promise<ElectionRow> {
  try {
    return reportedRow(await executeAtTerminal(plan, out), out, MESSAGES)
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    printError(error)
    return failedRow(plan, error)
  }
}

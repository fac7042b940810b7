/**
 * `ordeal bugs` prints which test catches each deliberate bug of raft-kv. Each bug must be caught twice, by its
 * directed script and by a random case. Both must pass when the bug is switched off.
 */

import { availableParallelism } from 'node:os'
import { killTableText } from '../../../reports/text/kill-table.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { isKilledByScript, isKilledBySeed, type KillRow } from '../../core/results/kill-table.ts'
import { bugNamed, huntBug } from '../../execute/campaign/hunt-bug.ts'
import { integer } from '../../scenario/option-values.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'

export type BugsOptions = {
  readonly search?: boolean
  readonly budget?: string
  readonly workers?: string
  readonly json?: boolean
}

const BUDGET_DEFAULT = '20000'
const BUDGET_MAX = 10_000_000

/**
 * Resolves with exit code 0 if every bug is caught by both its scripted test and a random case, and both pass with the
 * bug switched off. Otherwise it resolves with 1.
 */
export async function bugs(names: readonly string[], options: BugsOptions): Promise<number> {
  const asked = names.length === 0 ? BUGS : names.map(bugNamed)
  const budget = integer('budget', options.budget ?? BUDGET_DEFAULT, 1, BUDGET_MAX)
  const workers = integer('workers', options.workers ?? String(availableParallelism()), 1, 256)
  const rows: KillRow[] = []
  const printRows = () => print(options.json === true ? `${JSON.stringify(rows)}\n` : killTableText(rows))
  const afterSignal = () => {
    printRows()
    return `${rows.length} of ${asked.length} bugs were tried`
  }
  const search = options.search === true ? { budget, workers } : undefined
  await interruptible(async (terminal) => {
    for (const bug of asked) rows.push(await huntBug(bug, search, terminal))
  }, afterSignal)
  printRows()
  return rows.every((row) => isKilledByScript(row) && isKilledBySeed(row)) ? EXIT.valid : EXIT.invalid
}

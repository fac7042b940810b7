/**
 * `ordeal bugs` prints which test catches each deliberate bug of raft-kv. Each bug must be caught by a random
 * case, and by its directed script if it has one. Both must pass when the bug is switched off.
 */

import { availableParallelism } from 'node:os'
import { killTableText } from '../../../reports/text/kill-table.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { UsageError } from '../../core/errors.ts'
import { integer } from '../../core/option-values.ts'
import { isKilled, type KillRow } from '../../core/results/kill-table.ts'
import { bugNamed, huntBugs } from '../../execute/campaign/hunt-bug.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'

export type BugsOptions = {
  readonly search?: boolean
  readonly budget?: string
  readonly clientBudget?: string
  readonly jobs?: string
  readonly json?: boolean
}

const BUDGET_DEFAULT = '20000'
const CLIENT_BUDGET_DEFAULT = '100'
const BUDGET_MAX = 10_000_000

/** Resolves with exit code 0 if every planted bug is caught, even if only by checks of the nodes' internals, and otherwise with 1. */
export async function bugs(names: readonly string[], options: BugsOptions): Promise<number> {
  const asked = names.length === 0 ? BUGS : names.map(bugNamed)
  const budget = integer('budget', options.budget ?? BUDGET_DEFAULT, 1, BUDGET_MAX)
  const clientBudget = integer('client-budget', options.clientBudget ?? CLIENT_BUDGET_DEFAULT, 1, BUDGET_MAX)
  const workers = integer('jobs', options.jobs ?? String(availableParallelism()), 1, 256)
  const rows: KillRow[] = []
  const printRows = () => print(options.json === true ? `${JSON.stringify(rows)}\n` : pasteable(killTableText(rows)))
  const afterSignal = () => {
    printRows()
    return `${rows.length} of ${asked.length} bugs were tried`
  }
  const search = options.search === true ? { budget, clientBudget, workers } : undefined
  if (search === undefined && (options.budget ?? options.clientBudget ?? options.jobs) !== undefined)
    throw new UsageError('NOT_TOGETHER', '--budget, --client-budget and --jobs have no effect without --search', {
      hint: 'Add --search, or leave them out.',
    })
  await interruptible(async (terminal) => {
    for await (const row of huntBugs(asked, search, terminal)) rows.push(row)
  }, afterSignal)
  printRows()
  return rows.every(isKilled) ? EXIT.valid : EXIT.invalid
}

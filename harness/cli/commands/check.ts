/**
 * `ordeal check` judges a recorded history. It needs no engine and changes no file. Loading modules takes longer than
 * checking a small file, so each kind of input loads only its own part.
 */

import { statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { UsageError } from '../../core/errors.ts'
import { configFile } from '../../plugins/config-file.ts'
import { HISTORY_FILE, isRun } from '../../run/store.ts'
import { checkFile, isOwnHistory } from './check-file.ts'
import { assertOptionNames, type CheckOptions, withinBudget } from './check-options.ts'

export async function check(given: string, options: CheckOptions): Promise<number> {
  const stats = statSync(given, { throwIfNoEntry: false })
  if (stats === undefined) throw new UsageError('NOT_FOUND', `there is no file ${given}`, { facts: { path: given } })
  if (stats.isDirectory() || (basename(given) === HISTORY_FILE && isRun(dirname(given)))) {
    const exitCode = await (await import('./check-run.ts')).checkStored(given, options)
    if (exitCode !== undefined) return exitCode
  }
  const { isolation } = options
  if (isolation !== undefined) {
    const { checkTransactions } = await import('./check-transactions.ts')
    return withinBudget(given, options, async (budget) => checkTransactions(given, isolation, options, budget))
  }
  await loadAndAssertNames(options)
  return withinBudget(given, options, async (budget) => {
    if (!isOwnHistory(given, options)) return checkFile(given, options)
    const { checkOwnFile } = await import('./check-own-file.ts')
    return checkOwnFile(given, options, budget) ?? checkFile(given, options)
  })
}

async function loadAndAssertNames(options: CheckOptions): Promise<void> {
  const { plugin = [], checker } = options
  if (plugin.length > 0 || configFile() !== undefined)
    await (await import('../../plugins/plugins-of-options.ts')).loadNamed({ plugin })
  if (checker !== undefined) checker.forEach((await import('../../../checkers/index.ts')).checkerNamed)
  assertOptionNames(options)
}

/**
 * `ordeal check` judges a recorded history. It needs no engine, and writes no file unless `--report` names one. Loading modules takes longer than
 * checking a small file, so each kind of input loads only its own part.
 */

import { statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { refuse } from '../../../checkers/history-file.ts'
import { UsageError } from '../../core/errors.ts'
import { etcdFilesAt, isFolderOfTransactions, jepsenFilesIn } from '../../execute/check/other-folders.ts'
import { configFile } from '../../plugins/config-file.ts'
import { HISTORY_FILE, isRun } from '../../run/store/store.ts'
import { checkWithModel, isOwnHistory, reading } from './check-file.ts'
import { assertOptionNames, type CheckOptions, withinBudget, withinTime } from './check-options.ts'

export async function check(given: string, { report, ...options }: CheckOptions): Promise<number> {
  if (report === undefined) return checkHistory(given, options)
  const { withPage } = await import('./check-page.ts')
  return withPage(given, report, options, checkHistory)
}

async function checkHistory(given: string, options: CheckOptions): Promise<number> {
  const stats = statSync(given, { throwIfNoEntry: false })
  if (stats === undefined) throw new UsageError('NOT_FOUND', `there is no file ${given}`, { facts: { path: given } })
  const isFolder = stats.isDirectory()
  const isOurs = isFolder ? isRun(given) : basename(given) === HISTORY_FILE && isRun(dirname(given))
  const etcdFiles = isOurs ? [] : reading(given, () => etcdFilesAt(given))
  if (etcdFiles.length > 0) {
    const { checkEtcdReport } = await import('./check-workload.ts')
    return withinBudget(given, options, async (budget) =>
      checkEtcdReport(given, etcdFiles, options, withinTime(budget, options)),
    )
  }
  const [inFolder, ...others] = isFolder && !isOurs ? reading(given, () => jepsenFilesIn(given)) : []
  if (others.length > 0)
    throw new UsageError('NOT_A_RUN', `${given} holds ${others.length + 1} tests, and no link latest chooses one`, {
      hint: `Give the folder of one, such as ${dirname(others.at(-1) ?? '')}`,
    })
  if (inFolder !== undefined) return checkOther(inFolder, options)
  const isStored = isOurs || (isFolder && !(namesNoJudge(options) && isFolderOfTransactions(given)))
  const exitCode = isStored ? await (await import('./check-run.ts')).checkStored(given, options) : undefined
  return exitCode ?? checkOther(given, options, isFolder)
}

/** Checks what is not a stored run. A folder that gets here holds transactions. */
async function checkOther(path: string, options: CheckOptions, isFolder = false): Promise<number> {
  const { isolation, model, format = '', plugin = [] } = options
  const hasOnlyTransactions = isFolder || /^(?:dbcop|cobra|plume|awdit)$/.test(format) || /\.bincode$/i.test(path)
  if (isolation !== undefined || (hasOnlyTransactions && namesNoJudge(options))) {
    const { checkTransactions } = await import('./check-transactions.ts')
    return withinBudget(path, options, async (budget) => checkTransactions(path, isolation, options, budget))
  }
  await loadAndAssertNames(options)
  return withinBudget(path, options, async (budget) => {
    // A plugin's checker may be meant to judge a file in ordeal's own format, and needs no model for that.
    if (model !== undefined || (plugin.length > 0 && isOwnHistory(path, options)))
      return checkWithModel(path, options, budget)
    const { checkAsShown } = await import('./check-shown.ts')
    return checkAsShown(path, options, budget).catch((error: unknown) => refuse(path, error))
  })
}

function namesNoJudge({ model, checker }: CheckOptions): boolean {
  return model === undefined && checker === undefined
}

async function loadAndAssertNames(options: CheckOptions): Promise<void> {
  const { plugin = [], checker } = options
  if (plugin.length > 0 || configFile() !== undefined)
    await (await import('../../plugins/plugins-of-options.ts')).loadNamed({ plugin })
  if (checker !== undefined) checker.forEach((await import('../../../checkers/index.ts')).checkerNamed)
  assertOptionNames(options)
}

/** The part of `ordeal check` that gives a file in ordeal's own format to all checkers. */
import { jsonReport } from '../../../reports/json.ts'
import type { Budget } from '../../contracts/checker.ts'
import { UsageError } from '../../core/errors.ts'
import { historyFileText, recordOfHistory } from '../../execute/check/history-record.ts'
import { readHistoryFile } from '../../run/store/reader.ts'
import { exitCodeOf } from '../exit-codes.ts'
import { coloursOn, print, printColoured } from '../terminal/output.ts'
import { type CheckOptions, refuseWorkers, wholeLines } from './check-options.ts'

/**
 * Prints the verdict and returns the exit code. It returns undefined if the file is written more freely than ordeal
 * writes it, for example with named clients or 64-bit numbers, so that the reader of other tools' files can try it.
 */
export function checkOwnFile(path: string, options: CheckOptions, budget: Budget): number | undefined {
  const { model, checker, json } = options
  const mayBeOther = model !== undefined && (checker ?? []).every((name) => name === 'linearizability')
  const read = unlessMalformed(() => readHistoryFile(path), mayBeOther)
  if (read === undefined) return undefined
  refuseWorkers(options)
  const history = wholeLines(path, read)
  const leftOut = read.tornBytes > 0 ? ['the last line, which was cut short'] : []
  const record = recordOfHistory(path, history, model, checker, budget, leftOut)
  options.onAnswer?.({ type: 'own', path, record, history })
  if (json === true) print(jsonReport(record))
  else printColoured(historyFileText(path, record, history, coloursOn(process.stdout)))
  return exitCodeOf(record)
}

/**
 * Returns the history that `read` parses. If the file is malformed, it returns undefined when `mayBeOther` is set, so
 * that the more lenient parser for other tools' histories can try it. Otherwise it throws with a hint to use `--model`.
 */
function unlessMalformed<Read>(read: () => Read, mayBeOther: boolean): Read | undefined {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof UsageError && error.code === 'HISTORY_MALFORMED')) throw error
    if (mayBeOther) return undefined
    throw new UsageError(error.code, error.message, {
      hint: `${error.hint}\nWith --model alone, clients with names, times that go back and numbers of 64 bits are read, too.`,
      facts: error.facts,
    })
  }
}

/**
 * `ordeal check` judges a recorded history. It needs no engine, and writes no file unless `--report` names one. Loading modules takes longer than
 * checking a small file, so each kind of input loads only its own part.
 */

import { styleText } from 'node:util'
import { type FileHead, fileJson } from '../../../reports/checked-file.ts'
import { fileDetails, fileHeadline } from '../../../reports/text/file.ts'
import { visibleLine } from '../../../reports/visible.ts'
import { checkFile } from '../../execute/check/check-file.ts'
import { type CheckOptions, withinBudget } from '../../execute/check/check-options.ts'
import { HistorySource } from '../../execute/check/history-source.ts'
import { findHistory } from '../../execute/check/other-folders.ts'
import { apartIfLarge } from '../apart.ts'
import { EXIT } from '../exit-codes.ts'
import { coloursOn, print, printColoured, printMessage } from '../terminal/output.ts'

const COLOURS = { valid: 'green', invalid: 'red', unknown: 'yellow' } as const

/** `argv` is the whole command line. */
export async function check(given: string, options: CheckOptions, argv: readonly string[]): Promise<number> {
  const { report, json = false } = options
  const writePage =
    report === undefined ? undefined : (await import('../../execute/check/write-page.ts')).pageWriter(given, report)
  const found = findHistory(given, options)
  let exitCode = await apartIfLarge([found.path, found.file ?? [], found.etcdFiles ?? []].flat(), argv)
  if (found.mayBeStored) exitCode ??= await (await import('./check-run.ts')).checkStored(given, options)
  if (exitCode !== undefined) return exitCode
  const source = new HistorySource(found, options)
  const result = await withinBudget(found.path, options, (budget) =>
    checkFile({ given, source, options, budget, onVerdict: json ? () => {} : printHeadline }),
  )
  print(json ? fileJson(result) : fileDetails(result))
  if (json && result.choice !== undefined) printMessage(`note: ${result.choice}`)
  if (report !== undefined) {
    writePage?.(result, source)
    if (json) printMessage(`report: ${visibleLine(report)}`)
    else print(`Report: ${visibleLine(report)}\n`)
  }
  return EXIT[result.verdict]
}

function printHeadline(head: FileHead): void {
  const paint = (label: string) => styleText(['bold', COLOURS[head.verdict]], label, { validateStream: false })
  printColoured(fileHeadline(head, coloursOn(process.stdout) ? paint : String))
}

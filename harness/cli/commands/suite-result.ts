/** Writes and prints the result of `ordeal suite` and `ordeal merge`. */
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { annotationsOf, codeQualityReport } from '../../../reports/suite/annotations.ts'
import { suiteJunit } from '../../../reports/suite/junit.ts'
import { suitePage } from '../../../reports/suite/page.ts'
import { suiteSummary } from '../../../reports/suite/summary.ts'
import { suiteText } from '../../../reports/suite/text.ts'
import { INDEX_FILE } from '../../../reports/write-index.ts'
import { writeWhole } from '../../../reports/write-whole.ts'
import { messageOf, UsageError } from '../../core/errors.ts'
import type { SuiteResult } from '../../core/results/suite-result.ts'
import { displayPath } from '../../execute/display-path.ts'
import { readParsed } from '../../run/store-reader.ts'
import { type Baseline, changesSince, parseBaseline } from '../../suite/baseline.ts'
import { EXIT } from '../exit-codes.ts'
import { annotate, print, say } from '../terminal/output.ts'

export type ResultOptions = { readonly out: string; readonly baseline?: string; readonly json?: boolean }

const RESULT_FILE = 'result.json'
const REPORTS = {
  [RESULT_FILE]: (result: SuiteResult) => `${JSON.stringify(result)}\n`,
  [INDEX_FILE]: suitePage,
  'junit.xml': suiteJunit,
  'summary.md': suiteSummary,
  'code-quality.json': codeQualityReport,
}
/** Each report is recognised by itself, since a cache may restore one without the others. */
const SIGNATURES: Readonly<Record<keyof typeof REPORTS, RegExp>> = {
  [RESULT_FILE]: /^\s*\{\s*"format":\s*\d+,\s*"name":.*"cells":/s,
  [INDEX_FILE]: /<header class="brand"><span><b>ordeal<\/b> suite</,
  'junit.xml': /^<!-- ordeal suite -->/m,
  'summary.md': /^## [✓✗?!] .*: (passed|failed|unknown|incomplete)\r?\n/,
  'code-quality.json': /^\[\]\s*$|"check_name": "ordeal"/,
}
const EXIT_CODES = { passed: EXIT.valid, failed: EXIT.invalid, unknown: EXIT.unknown, incomplete: EXIT.unknown }

export function baselineFile(baseline: string): string {
  return baseline.endsWith('.json') ? baseline : join(baseline, RESULT_FILE)
}

/** A missing one is only a warning: the first run of a CI job has none. */
export function readBaseline({ baseline }: ResultOptions): Baseline | undefined {
  if (baseline === undefined) return undefined
  const path = baselineFile(baseline)
  if (existsSync(path)) return readParsed(path, parseBaseline)
  say(`warning: there is no baseline ${path}, so nothing is compared`)
  return undefined
}

/** Throws UsageError FOREIGN_FILES if a report would replace a file that no suite wrote. */
export function refuseForeignReports(out: string): void {
  const foreign = Object.entries(SIGNATURES).flatMap(([file, signature]) =>
    isForeign(join(out, file), signature) ? file : [],
  )
  if (foreign.length === 0) return
  throw new UsageError('FOREIGN_FILES', `--out ${out} has ${foreign.join(', ')}, which no suite wrote`, {
    hint: 'The reports of a suite have the same names. Give --out another folder.',
  })
}

function isForeign(path: string, signature: RegExp): boolean {
  try {
    return !signature.test(readFileSync(path, 'utf8'))
  } catch {
    return existsSync(path)
  }
}

/** If this command is killed or refused, earlier reports must not be taken for its own. Throws as refuseForeignReports does. */
export function removeReports(out: string): void {
  refuseForeignReports(out)
  for (const path of Object.keys(REPORTS).map((file) => join(out, file)))
    if (existsSync(path)) rmSync(path, { force: true })
}

/** Returns the exit code. A report that cannot be written does not change it. */
export function publish(found: SuiteResult, baseline: Baseline | undefined, { out, json }: ResultOptions): number {
  const result = { ...found, ...(baseline && { changes: changesSince(baseline, found) }) }
  for (const [file, report] of Object.entries(REPORTS))
    tryToWrite(join(out, file), (path) => writeWhole(path, report(result)))
  print(json === true ? REPORTS[RESULT_FILE](result) : suiteText(result, displayPath(join(out, INDEX_FILE))))
  // For shards, the merge does this once.
  if (result.shard === undefined) {
    if (process.env['GITHUB_ACTIONS'] === 'true') annotationsOf(result).forEach(annotate)
    addStepSummary(suiteSummary(result))
  }
  return EXIT_CODES[result.status]
}

export function addStepSummary(markdown: string): void {
  const file = process.env['GITHUB_STEP_SUMMARY']
  if (file) tryToWrite(file, (path) => appendFileSync(path, markdown))
}

function tryToWrite(path: string, write: (path: string) => void): void {
  try {
    write(path)
  } catch (error) {
    say(`warning: ${displayPath(path)} was not written: ${messageOf(error)}`)
  }
}

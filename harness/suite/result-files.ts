/** Writes the result of a suite in all its formats, and never replaces a file that no suite wrote. */
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { withSuiteLink } from '../../reports/html/document.ts'
import { codeQualityReport } from '../../reports/suite/annotations.ts'
import { analysisPage } from '../../reports/suite/exploration/page.ts'
import { suiteJunit } from '../../reports/suite/junit.ts'
import { type SuitePageOptions, suitePage } from '../../reports/suite/page.ts'
import { analysesOf } from '../../reports/suite/rows.ts'
import { suiteSummary } from '../../reports/suite/summary.ts'
import { INDEX_FILE } from '../../reports/write-index.ts'
import { writeWhole } from '../../reports/write-whole.ts'
import { messageOf } from '../core/errors.ts'
import type { SuiteResult } from '../core/results/suite-result.ts'
import type { Observer } from '../execute/observer.ts'
import { commandOfPages, pasteable } from '../execute/pasteable.ts'
import { warnOfUnwritten } from '../execute/write-reports.ts'
import { refuseForeignFiles, type Signatures } from '../run/store/own-files.ts'
import { keptFilesIn } from './kept-files.ts'

export const RESULT_FILE = 'result.json'

const REPORTS = {
  [RESULT_FILE]: resultJson,
  [INDEX_FILE]: (result: SuiteResult, out: string) => suitePage(result, pageOptions(out)),
  'junit.xml': suiteJunit,
  'summary.md': pasteableSummary,
  'code-quality.json': codeQualityReport,
}

/** Matches each report if a suite wrote it. The index.html of other commands does not match, so a suite never replaces the index of their runs. */
const SIGNATURES: Readonly<Record<keyof typeof REPORTS, RegExp>> = {
  [RESULT_FILE]: /^\s*\{\s*"format":\s*\d+,\s*"name":.*"cells":/s,
  [INDEX_FILE]: /<header class="brand"><span><b>ordeal<\/b> (suite|analysis)</,
  'junit.xml': /^<!-- ordeal suite -->/m,
  'summary.md': /^## [✓✗?!] .*: (passed|failed|unknown|incomplete)\r?\n/,
  'code-quality.json': /^\[\]\s*$|"check_name": "ordeal"/,
}

function pageOptions(out: string): SuitePageOptions {
  return { command: commandOfPages(), filesOf: keptFilesIn(out) }
}

/** Returns the pages of explorations that are in this folder, with the pattern that shows who wrote them. */
function analysesIn(out: string): Signatures {
  const files = existsSync(out) ? globSync('analysis-[0-9]*.html', { cwd: out }) : []
  return Object.fromEntries(files.map((file) => [file, SIGNATURES[INDEX_FILE]]))
}

export function resultJson(result: SuiteResult): string {
  return `${JSON.stringify(result)}\n`
}

export function pasteableSummary(result: SuiteResult): string {
  return pasteable(suiteSummary(result), commandOfPages())
}

export function baselineFile(baseline: string): string {
  return baseline.endsWith('.json') ? baseline : join(baseline, RESULT_FILE)
}

/** Throws UsageError FOREIGN_FILES if a report would replace a file that no suite wrote. */
export function refuseUnrelatedFiles(out: string): void {
  refuseForeignFiles(out, { ...SIGNATURES, ...analysesIn(out) })
}

/**
 * Removes earlier reports, so that they are not mistaken for the result if this command is killed or fails. Throws
 * UsageError FOREIGN_FILES if no suite wrote them.
 */
export function removeReports(out: string): void {
  refuseUnrelatedFiles(out)
  for (const path of Object.keys({ ...REPORTS, ...analysesIn(out) }).map((file) => join(out, file)))
    if (existsSync(path)) rmSync(path, { force: true })
}

/**
 * Writes every report into `out`, and links the pages in the folders of `shards` back to it. A report that cannot be written causes
 * only a warning.
 */
export function writeResultFiles(
  out: string,
  result: SuiteResult,
  shards: readonly string[],
  observer: Observer,
): void {
  const write = (folder: string, file: string, text: (path: string) => string) => {
    try {
      writeWhole(join(folder, file), text(join(folder, file)))
    } catch (error) {
      warnOfUnwritten(folder, [{ file, message: messageOf(error) }], observer)
    }
  }
  const analyses = analysesOf(result).map(
    ({ cell, page }) => [page, () => analysisPage(result, cell, pageOptions(out))] as const,
  )
  for (const [file, report] of Object.entries({ ...REPORTS, ...Object.fromEntries(analyses) }))
    write(out, file, () => report(result, out))
  for (const cwd of shards)
    for (const file of globSync(['*/*/report.html', 'guarantees-*.html'], { cwd }))
      write(cwd, file, (path) =>
        withSuiteLink(readFileSync(path, 'utf8'), relative(dirname(path), join(out, INDEX_FILE))),
      )
}

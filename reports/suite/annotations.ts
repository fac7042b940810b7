/** Builds CI annotations that point from each failure or problem of a suite to its line in the suite file. */
import type { SuiteResult } from '../../harness/core/results/suite-result.ts'
import { counted } from '../format.ts'
import { failureRows, failureText, failureTitle, firstOf, notRunRows } from './rows.ts'

export type Annotation = {
  readonly file: string
  readonly line: number
  readonly title: string
  readonly message: string
}

const MOST = 20

/** An annotation's `key` stays the same when another run of the suite has the same finding. */
export function annotationsOf(result: SuiteResult): readonly (Annotation & { readonly key: string })[] {
  const { file, name, problems } = result
  const notRun = notRunRows(result)
  const others = problems.filter((problem) => !notRun.some(({ why }) => why === problem))
  return [
    ...failureRows(result).map((row) => ({
      file,
      line: row.cell.line,
      title: failureTitle(row),
      message: failureText(row),
      key: `${row.cell.name}: ${row.kind}`,
    })),
    ...notRun.map(({ why, count, runs, line }) => ({
      file,
      line,
      title: `${counted(count, 'run')} not run`,
      message: [why, ...firstOf(runs, MOST)].join('\n'),
      key: why,
    })),
    ...firstOf(others, MOST).map((message) => ({ file, line: 1, title: name, message, key: message })),
  ]
}

/** Renders the annotations in the format of GitLab's code quality reports. */
export function codeQualityReport(result: SuiteResult): string {
  const issues = annotationsOf(result).map(({ file, line, title, message, key }) => ({
    description: `${title}\n${message}`,
    check_name: 'ordeal',
    fingerprint: `${file}: ${key}`,
    severity: 'critical',
    location: { path: file, lines: { begin: line } },
  }))
  return `${JSON.stringify(issues, null, 2)}\n`
}

/** Builds CI annotations that point from each failure or problem of a suite to its line in the suite file. */
import { STATUSES, type SuiteResult } from '../../harness/core/results/suite-result.ts'
import { counted } from '../format.ts'
import { clipped } from '../visible.ts'
import { type FailureRow, failureRows, failureText, failureTitle, firstOf, notRunRows } from './rows.ts'

export type Annotation = {
  readonly file: string
  readonly line: number
  readonly title: string
  readonly message: string
}

const MOST = 20
/** GitHub keeps this many error annotations of a step, and this many characters of each (actions/runner, ExecutionContext.cs). */
const GITHUB_ANNOTATIONS = 10
const GITHUB_CHARACTERS = 4096

/** An annotation's `key` stays the same when another run of the suite has the same finding. */
function annotationsOf(
  result: SuiteResult,
  failures: readonly FailureRow[],
  mostProblems: number,
): readonly (Annotation & { readonly key: string })[] {
  const { file, name, problems } = result
  const notRun = notRunRows(result)
  const others = problems.filter((problem) => !notRun.some(({ why }) => why === problem))
  return [
    ...failures.map((row) => ({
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
    ...firstOf(others, mostProblems).map((message) => ({ file, line: 1, title: name, message, key: message })),
  ]
}

/** Returns as many annotations as GitHub keeps, the worst first. If there are more, the last one counts the rest. */
export function gitHubAnnotations(result: SuiteResult, typed = (text: string) => text): readonly Annotation[] {
  // The sort is stable, so new failures stay ahead of known ones that are equally bad.
  const failures = failureRows(result).toSorted((a, b) => STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status))
  const all = annotationsOf(result, failures, Number.POSITIVE_INFINITY).map((each) => ({
    ...each,
    message: typed(each.message),
  }))
  if (all.length <= GITHUB_ANNOTATIONS) return all.map(withinLength)
  const rest = all.slice(GITHUB_ANNOTATIONS - 1)
  const titles = rest.map(({ title, message }) => clipped(title === result.name ? message : title, 150))
  const count = {
    file: result.file,
    line: 1,
    title: counted(rest.length, 'more finding'),
    message: [
      `GitHub shows only ${GITHUB_ANNOTATIONS} annotations of a step. These are left out:`,
      ...firstOf(titles, MOST),
    ].join('\n'),
  }
  return [...all.slice(0, GITHUB_ANNOTATIONS - 1), count].map(withinLength)
}

/** GitHub would cut the end of a long message, which has the command that repeats the run. So the text before it is cut. */
function withinLength(annotation: Annotation): Annotation {
  const { message } = annotation
  if (message.length <= GITHUB_CHARACTERS) return annotation
  const lastLine = message.slice(message.lastIndexOf('\n'))
  const end = message.includes('\n') && lastLine.length < GITHUB_CHARACTERS / 2 ? lastLine : ''
  return { ...annotation, message: `${clipped(message, GITHUB_CHARACTERS - end.length)}${end}` }
}

/** Renders the annotations in the format of GitLab's code quality reports. */
export function codeQualityReport(result: SuiteResult): string {
  const issues = annotationsOf(result, failureRows(result), MOST).map(({ file, line, title, message, key }) => ({
    description: `${title}\n${message}`,
    check_name: 'ordeal',
    fingerprint: `${file}: ${key}`,
    severity: 'critical',
    location: { path: file, lines: { begin: line } },
  }))
  return `${JSON.stringify(issues, null, 2)}\n`
}

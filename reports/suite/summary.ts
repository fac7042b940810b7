/** Renders the result of a suite in Markdown, for the step summary of a GitHub job. */
import type { SuiteResult } from '../../harness/core/results/suite-result.ts'
import { capitalized, counted } from '../format.ts'
import { markdownTableLines } from '../text/table.ts'
import { clipped } from '../visible.ts'
import { explorationHeadline, neverReachedSentences } from './exploration/sentences.ts'
import { plain, verbatim } from './markdown.ts'
import {
  analysesOf,
  countText,
  type FailureRow,
  failureRows,
  failureTitle,
  firstOf,
  notRunRows,
  STATUS_SYMBOL,
  seedLabel,
  sentenceLists,
  splitAtLinks,
  suiteTitle,
  totalsOfRuns,
} from './rows.ts'

const MOST = 30
/** GitHub drops a summary that exceeds 1 MiB. This limit stays below that even if every character takes 3 bytes. */
const SUMMARY_LENGTH = 340_000

export function suiteSummary(result: SuiteResult): string {
  const { status, cells } = result
  const failures = failureRows(result)
  const failed = failures.map((row) => [
    `${STATUS_SYMBOL[row.status]} ${row.status}${row.isNew ? `, **new**: ${plain(row.newKinds.join(', '))}` : ''}`,
    plain(`${row.cell.name}, ${seedLabel(row.seeds)}`),
    plain(row.headline ?? row.cause),
  ])
  const notRun = notRunRows(result).map(({ why, count, runs }) => [
    `${STATUS_SYMBOL.incomplete} ${count} not run`,
    firstOf(runs, MOST).map(plain).join('<br>'),
    plain(why),
  ])
  const all = cells.map((cell) => [
    `${STATUS_SYMBOL[cell.status]} ${cell.status}`,
    plain(cell.name),
    countText([cell]),
    plain(totalsOfRuns(cell.runs)),
  ])
  const blocks = [
    `## ${STATUS_SYMBOL[status]} ${plain(suiteTitle(result))}: ${status}`,
    countText(cells),
    ...analysesOf(result).map(({ exploration }) =>
      plain([`${explorationHeadline(exploration)}.`, ...neverReachedSentences(exploration)].join(' ')),
    ),
    table(['Result', 'Runs', 'Cause'], [...failed, ...notRun]),
    ...sentenceLists(result, MOST).map(
      ({ title, lines }) => `### ${title}\n\n${lines.map((line) => item(title, line)).join('\n')}`,
    ),
    ...failures.slice(0, MOST).flatMap(failureBlocks),
    `<details><summary>${counted(cells.length, 'cell')}</summary>\n\n${table(['Result', 'Cell', 'Runs', 'Totals'], all)}\n\n</details>`,
  ]
  return `${clipped(blocks.filter((block) => block !== '').join('\n\n'), SUMMARY_LENGTH)}\n`
}

function failureBlocks(row: FailureRow): readonly string[] {
  const rows = row.rows.map(({ label, text }) => `- **${plain(capitalized(label))}:** ${plain(text)}`)
  const witness = row.witness === '' ? [] : ['Witness:', verbatim(row.witness)]
  return [`### ${plain(failureTitle(row))}`, rows.join('\n'), 'Repeat:', verbatim(row.repeat), ...witness]
}

function item(title: string, line: string): string {
  const parts = splitAtLinks(title, line).map((part, i) => (i % 2 === 0 ? plain(part) : `<${part}>`))
  return `- ${parts.join('')}`
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return ''
  return firstOf(markdownTableLines(head, rows), MOST * 10).join('\n')
}

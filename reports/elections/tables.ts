/** Renders the election table for a terminal and as Markdown. */
import { type ElectionRow, type ElectionTable, verdictOfRow } from '../../harness/core/results/election-table.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { markdownTableLines, tableLines } from '../text/table.ts'
import { visibleLine } from '../visible.ts'
import { COLUMNS, cellsOf, faultText, problemsOf } from './columns.ts'

export function electionsText(table: ElectionTable): string {
  const cells = (row: ElectionRow) => [`${VERDICT_SYMBOL[verdictOfRow(row)]} ${row.system}`, ...cellsOf(row)]
  const heads = ([0, 1] as const).map((i) => ['', ...COLUMNS.map(({ head }) => head[i])])
  const groups = [...Map.groupBy(table.rows, faultText)]
  // All groups are aligned together, so that the columns run through the whole table.
  const aligned = [...tableLines([...heads, ...groups.flatMap(([, rows]) => rows.map(cells))], (column) => column > 0)]
  const headLines = aligned.splice(0, heads.length)
  const groupLines = groups.flatMap(([title, rows]) => [title, ...aligned.splice(0, rows.length)])
  return [...headLines, ...groupLines, ...notesOf(table), ''].map(visibleLine).join('\n')
}

export function electionsMarkdown(table: ElectionTable): string {
  const head = ['faults', 'system', 'verdict', ...COLUMNS.map(({ head }) => head.join(' ')), 'command']
  const rows = table.rows.map((row) => [
    faultText(row),
    `${row.system} ${row.version ?? '(simulated)'}`,
    verdictOfRow(row),
    ...cellsOf(row),
    row.command,
  ])
  const lines = markdownTableLines(
    head.map(escaped),
    rows.map((cells) => cells.map(escaped)),
  )
  const legend = COLUMNS.map(({ head, meaning }) => `${head.join(' ')}: ${meaning}`)
  return [...lines, '', ...[...notesOf(table), ...legend].map((note) => `- ${escaped(note)}`), ''].join('\n')
}

function escaped(text: string): string {
  return visibleLine(text).replace(/[\\|`*_<>[\]&]/g, '\\$&')
}

function notesOf({ rows, defects, leftOut }: ElectionTable): readonly string[] {
  const missed = defects.filter(({ found }) => found === undefined)
  return [
    ...rows.flatMap((row) =>
      problemsOf(row).map((text) => `${row.system} (${row.faults}) is ${verdictOfRow(row)}: ${text}`),
    ),
    ...(defects.length === 0 ? [] : [`deliberate bugs found: ${defects.length - missed.length} of ${defects.length}`]),
    ...missed.map(({ system, defect, seeds }) => `not found in ${seeds} seeds: ${defect} of ${system}`),
    ...leftOut.map((text) => `left out: ${text}`),
  ]
}

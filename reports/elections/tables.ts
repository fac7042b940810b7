/** The election table for a terminal and as Markdown. */
import { type ElectionRow, type ElectionTable, verdictOfRow } from '../../harness/core/results/election-table.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { visibleLine } from '../visible.ts'
import { COLUMNS, cellsOf, faultWords, problemsOf } from './columns.ts'

export function electionsText(table: ElectionTable): string {
  const cells = (row: ElectionRow) => [`${VERDICT_SYMBOL[verdictOfRow(row)]} ${row.system}`, ...cellsOf(row)]
  const heads = ([0, 1] as const).map((i) => ['', ...COLUMNS.map(({ head }) => head[i])])
  const all = [...heads, ...table.rows.map(cells)]
  const width = (i: number) => Math.max(...all.map((each) => each[i]?.length ?? 0))
  const line = (row: readonly string[]) =>
    row.map((cell, i) => (i === 0 ? cell.padEnd(width(i)) : cell.padStart(width(i)))).join('  ')
  const groups = [...Map.groupBy(table.rows, faultWords)].flatMap(([title, rows]) => [
    title,
    ...rows.map(cells).map(line),
  ])
  return [...heads.map(line), ...groups, ...notesOf(table), ''].map(visibleLine).join('\n')
}

export function electionsMarkdown(table: ElectionTable): string {
  const head = ['faults', 'system', 'verdict', ...COLUMNS.map(({ head }) => head.join(' ')), 'command']
  const rows = table.rows.map((row) => [
    faultWords(row),
    `${row.system} ${row.version ?? '(simulated)'}`,
    verdictOfRow(row),
    ...cellsOf(row),
    row.command,
  ])
  const lines = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(escaped).join(' | ')} |`)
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
    ...(defects.length === 0 ? [] : [`planted defects found: ${defects.length - missed.length} of ${defects.length}`]),
    ...missed.map(({ system, defect, seeds }) => `not found in ${seeds} seeds: ${defect} of ${system}`),
    ...leftOut.map((text) => `left out: ${text}`),
  ]
}

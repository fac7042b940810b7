/**
 * Renders the offsets around an anomaly of a log as a table of what each operation reported there. Marked cells also
 * carry a symbol, so that nothing depends on colour alone.
 */

import type { History } from '../../harness/core/history/history.ts'
import { seconds } from '../format.ts'
import { clipped } from '../visible.ts'
import { scrollable } from './blocks.ts'
import { html, type Markup, NEWLINE, NOTHING } from './markup.ts'
import { type GridCell, type GridColumn, type OffsetGrid, offsetGrid, PASSED } from './offset-grid.ts'
import { type Column, table } from './table.ts'
import type { WitnessWindow } from './witness-window.ts'

/** Returns empty markup if the witness is not about a log. `number` is the number of the witness on the page. */
export function offsetTable(
  history: History,
  key: string | undefined,
  { operations }: WitnessWindow,
  number: number,
): Markup {
  const grid = offsetGrid(history, key, operations)
  if (grid === undefined) return NOTHING
  const name = key === undefined ? 'the log' : `log ${clipped(key, 40)}`
  const columns: readonly Column<GridRow>[] = [
    { head: 'Offset', isRowHeader: true, cell: ({ offset }) => offset },
    ...grid.columns.map(operationColumn),
  ]
  const offsets = table(columns, grid.rows, {
    caption: `Offsets of ${name} around witness ${number}, as each operation reported them${legend(grid)}`,
    rowAttributes: ({ folded }) => folded && html` class="folded"`,
    lineBreaks: 'sections',
  })
  return scrollable(`Offsets around witness ${number}`, [NEWLINE, offsets], 'offsets')
}

type GridRow = OffsetGrid['rows'][number]

function operationColumn({ operation, number }: GridColumn, i: number): Column<GridRow> {
  const { f, process, startNs } = operation
  const badge = number !== undefined && html`<span class="badge">${number}</span> `
  return {
    head: html`${badge}${clipped(f, 20)} <span class="soft">process ${process}, ${seconds(startNs, 2)}</span>`,
    class: ({ cells }) => cells[i] && ['mono', cells[i].mark ?? []].flat().join(' '),
    cell: ({ cells }) => cells[i] && cellText(cells[i]),
  }
}

function cellText({ text, mark }: GridCell): string {
  if (mark === undefined) return text
  return `${mark === 'differs' ? '≠' : '2×'} ${text}`
}

/** Explains only the symbols that occur in the table. */
function legend({ rows }: OffsetGrid): string {
  const cells = rows.flatMap((each) => each.cells)
  const meanings = [
    ...(cells.some((each) => each?.mark === 'differs') ? ['≠ operations differ'] : []),
    ...(cells.some((each) => each?.mark === 'twice') ? ['2× the value stands at another offset too'] : []),
    ...(cells.some((each) => each?.text === PASSED) ? [`${PASSED} passed, and no record shown`] : []),
  ]
  return meanings.length === 0 ? '' : `: ${meanings.join('; ')}`
}

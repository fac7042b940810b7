/**
 * Shows the witness of a watch anomaly as a table that compares what happened at each revision with what the watch
 * received.
 */

import type { Anomaly } from '../../harness/core/verdict.ts'
import type { WatchWitness } from '../../harness/core/watch.ts'
import { counted } from '../format.ts'
import { clipped } from '../visible.ts'
import { tag } from './blocks.ts'
import { html, type Markup, NOTHING } from './markup.ts'
import { type Column, table } from './table.ts'

/** Returns empty markup if the anomaly is not about a watch. */
export function watchTable(anomaly: Anomaly | undefined): Markup {
  if (anomaly?.watch === undefined) return NOTHING
  const { watch, rows } = anomaly.watch
  const columns: readonly Column<WatchRow>[] = [
    { head: 'Revision', isRowHeader: true, cell: ({ revision }) => revision },
    { head: 'What happened', class: 'mono', cell: ({ history }) => clipped(history, 200) },
    { head: 'What the watch received', cell: (row) => receivedCell(row, anomaly.name) },
  ]
  const caption = `The ${clipped(watch, 200)}, in order of arrival`
  const events = table(columns, rows.flatMap(withGap), { caption, lineBreaks: 'sections' })
  return html`<div class="scroll lead fitted" tabindex="0" role="group" aria-label="Events of the watch">${events}</div>`
}

type WatchRow = WatchWitness['rows'][number]

/** Adds a row for the events that the table leaves out, so that the jump in revisions does not look like a quiet time. */
function withGap(row: WatchRow): readonly (WatchRow | Markup)[] {
  if (row.moreAbsent === undefined) return [row]
  const more = `at least ${counted(row.moreAbsent, 'more event')}`
  return [row, html`<tr><th scope="row">…</th><td>${more}</td><td>${tag('invalid', '✗ also due here')}</td></tr>`]
}

function receivedCell({ received, isWrong }: WatchRow, anomalyName: string): Markup {
  const mark = isWrong && [' ', tag('invalid', `✗ ${received === '' ? 'was due here' : clipped(anomalyName, 80)}`)]
  return html`<span class="mono">${clipped(received, 200)}</span>${mark}`
}

/**
 * Shows the witness of an anomaly as a timeline of its operations and the faults, and as a table of the same
 * operations.
 */

import type { FaultView } from '../fault-view.ts'
import { count, counted, seconds } from '../format.ts'
import { decimalsFor, type OperationView } from '../operation-view.ts'
import { clipped } from '../visible.ts'
import { scrollable } from './blocks.ts'
import { type BandColour, lanes } from './lanes.ts'
import { html, lines, type Markup } from './markup.ts'
import { operationStep, stepList } from './step-list.ts'
import { GAP_ENTRY, legend, legendEntry, operationEntry, path } from './svg.ts'
import { type Column, table } from './table.ts'
import type { WitnessWindow } from './witness-window.ts'

const MOST_FAULTS_NAMED = 8

export function witnessPicture(
  window: WitnessWindow,
  number: number,
  faults: readonly FaultView[],
  colour: BandColour,
): Markup {
  const processes = counted(window.lanes.length, 'process', 'processes')
  const name = `Timeline of witness ${number}`
  const label =
    `${name} from ${seconds(window.fromNs)} to ${seconds(window.toNs)}: ` +
    `${counted(window.operations.length, 'operation')} among those of ${processes}. ` +
    'The table below has the same operations.'
  const timeline = scrollable(name, lanes(window, faults, colour, label))
  return html`<figure class="wide-only">${lines(timeline, key(window))}</figure>`
}

/** On a narrow screen, a list takes the place of the table. */
export function witnessTable(window: WitnessWindow, number: number, faults: readonly FaultView[]): Markup {
  return lines(
    scrollable(`Operations of witness ${number}`, operationTable(window, number), 'witness-table wide-only'),
    stepList(window.operations.map(operationStep), []),
    html`<p class="acting small">${acting(window, faults)}</p>`,
  )
}

/**
 * Names the faults that acted during the witness, including those that acted in time that is cut out of the timeline.
 */
function acting({ fromNs, toNs }: WitnessWindow, faults: readonly FaultView[]): Markup {
  const span = `from ${seconds(fromNs)} to ${seconds(toNs)}`
  if (faults.length === 0) return html`No fault acted ${span}.`
  const named = faults.slice(0, MOST_FAULTS_NAMED).map(({ label, state, startNs = 0, endNs = 0 }) => {
    const doubt = state === 'in force' ? '' : `, ${state}`
    return `${clipped(label, 120)} ${(startNs / 1e9).toFixed(3)}–${seconds(endNs)}${doubt}`
  })
  const rest = faults.length - named.length
  return html`Faults ${span}: ${named.join('; ')}${rest > 0 && `; and ${count(rest)} more`}.`
}

function key({ lanes: drawn, hidden, scale, operations }: WitnessWindow): Markup {
  const shown = [...drawn.flatMap(({ context }) => context), ...operations]
  const context = drawn.some(({ context: beside }) => beside.length > 0)
  const hasUnknown = shown.some(({ outcome }) => outcome === 'info')
  return legend(
    lines(
      operationEntry('strong', 'operation of the witness'),
      context && operationEntry('pale', 'other operation beside it'),
      hasUnknown && legendEntry(path('strong-open', 'M22 1H1V11H22'), 'outcome unknown: open forever'),
      scale.pieces.some(({ folded }) => folded) && GAP_ENTRY,
      hidden > 0 && html`<span>${counted(hidden, 'other operation')} not drawn</span>`,
    ),
  )
}

const NODE_COLUMN: Column<OperationView> = { head: 'Node', cell: ({ node }) => clipped(node ?? '', 40) }
const KEY_COLUMN: Column<OperationView> = { head: 'Key', cell: ({ key: name }) => clipped(name ?? '', 40) }

function operationTable({ operations, total, firstCount }: WitnessWindow, number: number): Markup {
  const decimals = decimalsFor(operations)
  const time = (timeNs: number | undefined) => (timeNs === undefined ? '–' : seconds(timeNs, decimals))
  const columns: readonly Column<OperationView & { readonly position: number }>[] = [
    { head: 'No.', cell: ({ position }) => html`<span class="badge">${position}</span>` },
    { head: 'Operation', class: 'mono', cell: ({ asked }) => asked },
    { head: 'Result', class: 'mono', cell: ({ result }) => result },
    { head: 'Process', cell: ({ caller, process }) => caller ?? process },
    ...(operations.some(({ node }) => node !== undefined) ? [NODE_COLUMN] : []),
    ...(new Set(operations.map(({ key: name }) => name)).size > 1 ? [KEY_COLUMN] : []),
    { head: 'Invoked', class: 'plain', cell: ({ startNs }) => time(startNs) },
    { head: 'Completed', class: 'plain', cell: ({ endNs }) => time(endNs) },
  ]
  const lastCount = operations.length - firstCount
  const caption =
    total > operations.length
      ? `Of the ${count(total)} operations of witness ${number} the first ${firstCount} and the last ${lastCount}`
      : `The operations of witness ${number}, by time of invocation`
  const rows = operations.map((operation, i) => ({ ...operation, position: i + 1 }))
  return table(columns, rows, { caption, lineBreaks: 'sections' })
}

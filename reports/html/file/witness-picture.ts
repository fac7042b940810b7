/**
 * Draws the operations that prove an anomaly in a history file, one lane each, below the faults. The axis shows order
 * rather than time: events are evenly spaced, and each is labelled with its line number.
 */
import { clipped } from '../../visible.ts'
import { px } from '../axis.ts'
import { scrollable } from '../blocks.ts'
import { CHARACTER, LANES_END, LANES_START } from '../lane-labels.ts'
import { AXIS_HEIGHT, BAND_COLOURS, STRIP_HEIGHT, WIDTH } from '../lanes.ts'
import { type Content, html, lines, type Markup } from '../markup.ts'
import { drawing, legend, legendEntry, operationEntry, path, rect, svgText, withTooltip } from '../svg.ts'
import type { DrawnOperation, FileFault } from './drawn-file.ts'

const LANE = 42
const MOST_STRIPS = 4

type Scale = (position: number) => number

/** Returns the faults that may overlap these operations: those begun before their end, and not known to be over earlier. */
export function faultsAround(
  faults: readonly FileFault[],
  operations: readonly DrawnOperation[],
): readonly FileFault[] {
  const from = operations.reduce((least, { call }) => Math.min(least, call), Number.POSITIVE_INFINITY)
  const to = operations.reduce((most, { call, end = call }) => Math.max(most, end), Number.NEGATIVE_INFINITY)
  const begun = faults.filter(({ isEnding, at }) => !isEnding && at <= to)
  // A fault with no recorded end has an unknown duration. Of those that began before the operations, show only the last.
  const earlier = begun.findLast(({ at, endedBy }) => at < from && endedBy === undefined)
  return begun.filter((fault) => fault === earlier || (fault.endedBy ?? fault).at >= from)
}

export function faultText({ f, value, line, endedBy }: FileFault, length: number): string {
  const end = endedBy === undefined ? '' : `, until ${endedBy.f} at line ${endedBy.line}`
  return `${f}${value === '' ? '' : ` ${clipped(value, length)}`} at line ${line}${end}`
}

/** `isWrong` selects the operations that are drawn in red. `label` names the picture for screen readers. */
export function witnessPicture(
  operations: readonly DrawnOperation[],
  faults: readonly FileFault[],
  isWrong: (operation: DrawnOperation) => boolean,
  label: string,
): Markup {
  const strips = faultsAround(faults, operations).slice(-MOST_STRIPS)
  const lineAt = new Map<number, string>()
  for (const { at, line } of strips.flatMap((fault) => [fault, fault.endedBy ?? fault])) lineAt.set(at, String(line))
  for (const { call, end, outcome, lines } of operations) {
    lineAt.set(call, lines[0])
    if (end !== undefined && outcome !== 'info') lineAt.set(end, lines[1] ?? lines[0])
  }
  const positions = [...lineAt.keys()].sort((a, b) => a - b)
  const step = (LANES_END - LANES_START) / positions.length
  const x: Scale = (position) => LANES_START + (positions.indexOf(position) + 0.5) * step
  const top = strips.length * STRIP_HEIGHT + 4
  const bottom = top + operations.length * LANE + 4
  const every = Math.ceil(((Math.max(...[...lineAt.values()].map(({ length }) => length)) + 2) * CHARACTER) / step)
  const kinds = [...new Set(faults.filter(({ isEnding }) => !isEnding).map(({ f }) => f))]
  const picture = drawing('lanes', WIDTH, bottom + AXIS_HEIGHT, label, [
    [path('axis', `M${LANES_START} ${bottom}H${LANES_END}`), svgText('faint', { x: 2, y: bottom + 17 }, 'line')],
    positions.map((position, nth) => [
      path('axis', `M${px(x(position))} ${bottom}v4`),
      nth % every === 0 &&
        svgText('faint', { anchor: 'middle', x: px(x(position)), y: bottom + 17 }, lineAt.get(position)),
    ]),
    strips.map((fault, nth) => strip(fault, kinds.indexOf(fault.f) % BAND_COLOURS, nth * STRIP_HEIGHT, bottom, x)),
    operations.map((operation, nth) => lane(operation, isWrong(operation), top + nth * LANE, x)),
  ])
  const key = lines(
    html`<span>The axis shows the order of events, and not time.</span>`,
    operations.some(isWrong) && !operations.every(isWrong) && operationEntry('strong', 'no order explains this answer'),
    operations.some(({ outcome }) => outcome === 'info') &&
      legendEntry(path('fits-open', 'M22 1H1V11H22'), 'outcome unknown: open forever'),
  )
  return html`<figure class="cause-picture wide-only">${scrollable(label, picture)}${legend(key)}</figure>`
}

function strip(fault: FileFault, colour: number, top: number, bottom: number, x: Scale): Markup {
  const from = x(fault.at)
  const width = px(Math.max(2, x((fault.endedBy ?? fault).at) - from))
  return withTooltip(
    faultText(fault, 200),
    rect(`band-${colour}`, { x: px(from), y: top, width, height: bottom - top }),
    rect(`strip-${colour}`, { x: px(from), y: top, width, height: 3 }),
    labelAt(undefined, from + 6, top + 15, `nemesis: ${faultText(fault, 50)}`),
  )
}

function lane(operation: DrawnOperation, isWrong: boolean, top: number, x: Scale): Content {
  const { process, call, end, outcome, place } = operation
  const [from, y, kind] = [x(call), top + 22, isWrong ? 'strong' : 'fits']
  const name = process === undefined ? '' : clipped(`process ${process}`, Math.floor(LANES_START / CHARACTER))
  return [
    path('grid', `M0 ${top + LANE}H${LANES_END}`),
    svgText('strong-lane', { x: 2, y: y + 12 }, name),
    withTooltip(
      `${keyed(operation)}\n${place}`,
      end === undefined || outcome === 'info'
        ? path('fits-open', `M${LANES_END} ${y}H${px(from)}V${y + 15}H${LANES_END}`)
        : rect(kind, { x: px(from), y, width: px(Math.max(3, x(end) - from)), height: 15, rx: 2.5 }),
      labelAt('mono', from, top + 16, keyed(operation)),
    ),
  ]
}

export function keyed({ key, asked, result }: DrawnOperation): string {
  const text = `${asked} → ${result}`
  return key === undefined ? text : `key ${clipped(key, 40)}: ${text}`
}

/** A label begins at `x`, or as much further left as it needs to end within the picture. */
function labelAt(classes: string | undefined, x: number, y: number, whole: string): Markup {
  const text = clipped(whole, Math.floor((LANES_END - LANES_START) / CHARACTER))
  const fits = x + text.length * CHARACTER <= LANES_END
  return svgText(classes, fits ? { x: px(x), y } : { anchor: 'end', x: LANES_END, y }, text)
}

/**
 * Draws the timeline of a witness, with one lane for each process and bands for the faults. An operation is a bar from
 * its invocation to its completion. Witness operations carry the numbers of the table below, and other operations are
 * pale. The bar of an operation with an unknown outcome is open to the right, because the operation may take effect at
 * any later time.
 */

import type { Diagnosis } from '../diagnosis/diagnosis.ts'
import type { FaultView } from '../fault-view.ts'
import { duration, seconds } from '../format.ts'
import { type OperationView, operationLabel } from '../operation-view.ts'
import { clipped } from '../visible.ts'
import { positionIn, px, ticks } from './axis.ts'
import { CHARACTER, LANES_END, LANES_START, operationTitle, witnessLabels } from './lane-labels.ts'
import { html, joined, lines, type Markup } from './markup.ts'
import { copiesLane, STATE_LANE, valueLane } from './state-lanes.ts'
import { drawing, path, rect, svgText, type TextPlace, withTooltip } from './svg.ts'
import type { TimePiece } from './time-scale.ts'
import type { Lane, WitnessWindow } from './witness-window.ts'

export const WIDTH = LANES_END + 12
export const STRIP_HEIGHT = 20
const WITNESS_LANE = 46
const CONTEXT_LANE = 24
export const AXIS_HEIGHT = 26
const MOST_STRIPS = 8
/** About this many letters fit before a lane. The tooltips of its bars have the whole name. */
const CALLER_LENGTH = 18

export type BandColour = (type: string) => number

/** The number of colours that the style sheet has for faults. */
export const BAND_COLOURS = 6

/** The part of a witness window that the time axis and the fault bands need. */
export type Scaled = Pick<WitnessWindow, 'scale'>

type Placed = { readonly lane: Lane; readonly top: number; readonly height: number }

/** If `contradiction` is given, an extra lane above the operations shows the register's value over time. */
export function lanes(
  window: WitnessWindow,
  faults: readonly FaultView[],
  colour: BandColour,
  label: string,
  { contradiction, copies }: Pick<Diagnosis, 'contradiction' | 'copies'> = {},
): Markup {
  const strips = faults.filter((fault) => isInView(fault, window)).slice(0, MOST_STRIPS)
  const lanesTop = strips.length * STRIP_HEIGHT + 8
  let top = lanesTop + [contradiction, copies].filter(Boolean).length * STATE_LANE
  const placed = window.lanes.map((lane): Placed => {
    const height = lane.witness.length > 0 ? WITNESS_LANE : CONTEXT_LANE
    top += height
    return { lane, top: top - height, height }
  })
  const bottom = top + 4
  return drawing('lanes', WIDTH, bottom + AXIS_HEIGHT, label, [
    timeAxis(window, bottom),
    strips.map((fault, i) => band(fault, i * STRIP_HEIGHT, bottom, window, colour)),
    contradiction !== undefined && valueLane(contradiction, window.scale, lanesTop),
    copies !== undefined && copiesLane(copies, window.scale, lanesTop + STATE_LANE),
    placed.map((lane) => laneMarkup(lane, window, contradiction?.later.index)),
  ])
}

/**
 * Returns false for a fault that acted only outside the picture or during time that is cut out of the axis. The text
 * below the picture still names such a fault.
 */
export function isInView({ startNs = 0, endNs = 0 }: FaultView, { scale }: Scaled): boolean {
  return scale.pieces.some(({ folded, from, to }) => !folded && startNs <= to && endNs >= from)
}

export function timeAxis({ scale }: Scaled, bottom: number): Markup {
  const parts = scale.pieces.map((piece, i) => {
    const width = piece.end - piece.start
    if (piece.folded) {
      const middle = px((piece.start + piece.end) / 2)
      return [
        rect('gap', { x: px(piece.start), y: 0, width: px(width), height: bottom }),
        path('break', `M${px(piece.start - 3)} ${bottom + 4}l6 -8M${px(piece.end - 3)} ${bottom + 4}l6 -8`),
        svgText('faint', { anchor: 'middle', x: middle, y: bottom + 17 }, cutLabel(piece)),
      ]
    }
    const { at, decimals } = ticks(piece.from / 1e9, piece.to / 1e9, Math.max(1, Math.floor(width / 110)))
    return at.map((timeS) => {
      const label = `${timeS.toFixed(decimals)} s`
      const x = positionIn(piece, timeS * 1e9)
      // A tick's label must not overlap the label of a neighbouring cut in the axis.
      const room = label.length * CHARACTER * (anchorAt(x) === 'middle' ? 0.5 : 1) + 6
      const fits = (x - room > piece.start || i === 0) && (x + room < piece.end || i === scale.pieces.length - 1)
      return fits ? tick(x, label, bottom) : html`<path class="axis" d="M${px(x)} ${bottom}v4"/>`
    })
  })
  return html`${parts}<path class="axis" d="M${LANES_START} ${bottom}H${LANES_END}"/>`
}

/** Labels a cut in the axis. The word "gap" keeps readers from mistaking it for a point in time, or for a cut link. */
function cutLabel({ from, to }: TimePiece): string {
  return `${duration(to - from)} gap`
}

function anchorAt(x: number): 'start' | 'middle' | 'end' {
  return x > LANES_END - 30 ? 'end' : x < LANES_START + 12 ? 'start' : 'middle'
}

function tick(x: number, label: string, bottom: number): Markup {
  const text = svgText('faint', { anchor: anchorAt(x), x: px(x), y: bottom + 17 }, label)
  return joined(path('axis', `M${px(x)} ${bottom}v4`), text)
}

/** Draws a fault as a labelled strip in its own row, with a tint behind all lanes. */
export function band(fault: FaultView, top: number, bottom: number, { scale }: Scaled, colour: BandColour): Markup {
  const { startNs = 0, endNs = 0, label, state } = fault
  const [x, end] = [scale.x(startNs), scale.x(endNs)]
  const width = Math.max(2, end - x)
  const number = colour(fault.summary.type)
  const name = `${label}${state === 'in force' ? '' : `, ${state}`}`
  const text = clipped(name, 80)
  const fitsRight = x + 6 + text.length * CHARACTER < LANES_END
  const y = top + 15
  const place: TextPlace = fitsRight ? { x: px(x + 6), y } : { anchor: 'end', x: px(Math.max(end, LANES_START) - 6), y }
  const doubted = state === 'in force' ? '' : ' doubted'
  return withTooltip(
    `${name}: ${seconds(startNs)} to ${seconds(endNs)}`,
    rect(`band-${number}${doubted}`, { x: px(x), y: top, width: px(width), height: bottom - top }),
    rect(`strip-${number}${doubted}`, { x: px(x), y: top, width: px(width), height: 3 }),
    svgText(undefined, place, text),
  )
}

/**
 * `misfit` is the index of the operation that contradicts the others, if it is known. In that case only this operation
 * is drawn in red.
 */
function laneMarkup({ lane, top, height }: Placed, window: WitnessWindow, misfit: number | undefined): Markup {
  const fits = ({ index }: OperationView) => misfit !== undefined && index !== misfit
  const strong = lane.witness.length > 0
  const barTop = strong ? top + 24 : top + 5
  const barHeight = strong ? 15 : 14
  const name = lane.caller === undefined ? `process ${lane.process}` : clipped(lane.caller, CALLER_LENGTH)
  const node =
    lane.node === undefined
      ? ''
      : clipped(lane.node, Math.max(3, Math.floor((LANES_START - 14) / CHARACTER) - name.length))
  const label = svgText(strong ? 'strong-lane' : 'faint', { x: 2, y: barTop + 12 }, [
    name,
    node !== '' && html`<tspan class="faint" dx="6">${node}</tspan>`,
  ])
  return lines(
    [path('grid', `M0 ${top + height}H${LANES_END}`), label],
    lane.context.map((operation) => bar(operation, barTop, barHeight, window, 'pale')),
    lane.witness.map(({ operation }) => bar(operation, barTop, barHeight, window, fits(operation) ? 'fits' : 'strong')),
    witnessLabels(lane, window.scale, top, fits),
  )
}

function bar(
  operation: OperationView,
  top: number,
  height: number,
  { scale }: WitnessWindow,
  kind: 'pale' | 'fits' | 'strong',
) {
  const x = scale.x(operation.startNs)
  const bottom = top + height
  const title = operationTitle(operation)
  if (operation.outcome === 'info') {
    return withTooltip(title, path(`${kind}-open`, `M${LANES_END} ${top}H${px(x)}V${bottom}H${LANES_END}`))
  }
  const width = Math.max(3, scale.x(operation.endNs ?? operation.startNs) - x)
  const label = operationLabel(operation)
  const inside = kind === 'pale' && label.length * CHARACTER + 8 < width
  return withTooltip(
    title,
    rect(kind, { x: px(x), y: top, width: px(width), height, rx: 2.5 }),
    inside && svgText('mono', { x: px(x + 5), y: top + height - 3 }, label),
  )
}

/**
 * The frame that all charts of the whole run share: the time axis, one row for each kind of fault with a tint below
 * each fault, and the marks at which recovery and the final reads begin.
 */

import { type History, nemesisOps } from '../../harness/core/history/history.ts'
import { isPhaseOp, phaseName } from '../../harness/core/history/op.ts'
import type { FaultView } from '../fault-view.ts'
import { seconds } from '../format.ts'
import { clipped } from '../visible.ts'
import type { Piece } from './axis.ts'
import { positionIn, px, ticks } from './axis.ts'
import { scrollable } from './blocks.ts'
import type { BandColour } from './lanes.ts'
import type { Content, Markup } from './markup.ts'
import { html, joined } from './markup.ts'
import { drawing, path, rect, svgText, withTooltip } from './svg.ts'

const CHART_WIDTH = 1100
export const PLOT_START = 118
export const PLOT_END = CHART_WIDTH - 14
const ROW_HEIGHT = 17
const PHASE_ROW = 18
const AXIS_HEIGHT = 24
/**
 * This limit on rows exceeds the number of fault families, because a kind of fault without a row would leave its
 * effects unexplained.
 */
const MOST_ROWS = 40
/** At most about this many fault bars are drawn over all kinds, because more would only cover each other. */
const MOST_BANDS = 240

export type Phase = { readonly name: string; readonly atNs: number }

export type Frame = {
  readonly x: (timeNs: number) => number
  readonly endNs: number
  readonly top: number
  readonly bottom: number
  readonly plotHeight: number
}

/** Returns the start of each phase of the run, as marked in the history. */
export function phasesOf(history: History): readonly Phase[] {
  const marks = [
    ...nemesisOps(history)
      .filter(isPhaseOp)
      .filter(({ value }) => !value.isRepeated)
      .take(8),
  ]
  // Each turn of the epilogue has two marks of its own, whose labels would cover the others.
  const epilogue = marks.findIndex((op) => op.value.phase === 'epilogue')
  const shown = epilogue === -1 ? marks : marks.slice(0, epilogue + 1)
  return shown.map((op) => ({ name: phaseName(op.value.phase), atNs: op.time }))
}

/** Returns the kinds of fault that acted, in order of first appearance. Each kind gets a row in the charts. */
export function kindsOf(faults: readonly FaultView[]): readonly string[] {
  const acted = faults.filter(({ startNs }) => startNs !== undefined)
  return [...new Set(acted.map(({ summary }) => summary.type))].slice(0, MOST_ROWS)
}

export function frameOf(faults: readonly FaultView[], endNs: number, plotHeight: number): Frame {
  const top = PHASE_ROW + kindsOf(faults).length * ROW_HEIGHT + 8
  const whole: Piece = { from: 0, to: Math.max(1, endNs), start: PLOT_START, end: PLOT_END }
  return { x: (timeNs) => positionIn(whole, timeNs), endNs, top, bottom: top + plotHeight, plotHeight }
}

/** Builds a chart by drawing `plot` above the fault tints and the time axis, and below the phase marks. */
export function framed(
  frame: Frame,
  faults: readonly FaultView[],
  phases: readonly Phase[],
  colour: BandColour,
  label: string,
  plot: Content,
): Markup {
  const layers = [faultRows(frame, faults, colour), timeAxis(frame), plot, phaseMarks(phases, frame)]
  const chart = drawing('chart', CHART_WIDTH, frame.bottom + AXIS_HEIGHT, label, layers)
  return scrollable(label.split(':')[0] ?? label, chart)
}

function faultRows(frame: Frame, faults: readonly FaultView[], colour: BandColour): Content {
  const kinds = kindsOf(faults)
  const most = Math.ceil(MOST_BANDS / Math.max(1, kinds.length))
  return kinds.map((kind, row) => {
    const top = PHASE_ROW + row * ROW_HEIGHT
    const ofKind = faults.filter(({ summary, startNs }) => summary.type === kind && startNs !== undefined)
    const number = colour(kind)
    return [
      svgText('faint', { x: 2, y: top + 12 }, clipped(kind, 16)),
      path('grid', `M${PLOT_START} ${top + 8}H${PLOT_END}`),
      ofKind.slice(0, most).map((fault) => faultBar(fault, number, top, frame)),
    ]
  })
}

function faultBar(
  { label, state, startNs = 0, endNs = 0 }: FaultView,
  number: number,
  top: number,
  frame: Frame,
): Markup {
  const x = frame.x(startNs)
  const width = px(Math.max(2, frame.x(endNs) - x))
  const doubted = state === 'in force' ? '' : ' doubted'
  return withTooltip(
    `${clipped(label, 120)}, ${state}: ${seconds(startNs)} to ${seconds(endNs)}`,
    rect(`strip-${number}${doubted}`, { x: px(x), y: top + 3, width, height: 10, rx: 2 }),
    rect(`band-${number}${doubted}`, { x: px(x), y: frame.top, width, height: frame.plotHeight }),
  )
}

function timeAxis({ x, endNs, bottom }: Frame): Markup {
  const { at, decimals } = ticks(0, endNs / 1e9, 10)
  const marks = at.map((timeS) => {
    const place = x(timeS * 1e9)
    const anchor = place > PLOT_END - 24 ? 'end' : 'middle'
    return [
      path('axis', `M${px(place)} ${bottom}v4`),
      svgText('faint', { anchor, x: px(place), y: bottom + 17 }, `${timeS.toFixed(decimals)} s`),
    ]
  })
  return joined(path('axis', `M${PLOT_START} ${bottom}H${PLOT_END}`), marks)
}

/**
 * Draws a mark for each phase, with its name to the right. Names that have no room there are joined into one label to
 * the left of their first mark. This is common, because recovery often takes only milliseconds.
 */
function phaseMarks(phases: readonly Phase[], { x, bottom }: Frame): Markup {
  const labels: Markup[] = []
  let crowded: Phase[] = []
  /** The latest phase of the run whose label was placed to the right of its line in the chart. */
  let named: Phase | undefined
  const placeCrowded = () => {
    if (crowded[0] === undefined) return
    const width = [named, ...crowded].reduce((sum, phase) => sum + ((phase?.name.length ?? 0) + 2) * 7, 0)
    if (named !== undefined && x(crowded[0].atNs) - x(named.atNs) < width) {
      labels.pop()
      crowded.unshift(named)
    }
    const [first] = crowded
    const names = crowded.map(({ name }) => clipped(name, 12)).join(', ')
    labels.push(html`<text class="faint" text-anchor="end" x="${px(x(first.atNs) - 4)}" y="11">${names}</text>`)
    crowded = []
  }
  phases.forEach((phase, i) => {
    const name = clipped(phase.name, 12)
    const room = x(phases[i + 1]?.atNs ?? Number.POSITIVE_INFINITY)
    if (Math.min(PLOT_END, room) - x(phase.atNs) > name.length * 7 + 8) {
      placeCrowded()
      labels.push(html`<text class="faint" x="${px(x(phase.atNs) + 4)}" y="11">${name}</text>`)
      named = phase
    } else crowded.push(phase)
  })
  placeCrowded()
  return html`${phases.map(({ atNs }) => html`<path class="mark" d="M${px(x(atNs))} 2V${bottom}"/>`)}${labels}`
}

/** Draws a labelled horizontal grid line at each of `marks`, and the unit at the top left. */
export function valueAxis(
  frame: Frame,
  marks: readonly { readonly y: number; readonly label: string }[],
  unit: string,
): Markup {
  const gridLines = marks.map(({ y, label }) => [
    path('grid', `M${PLOT_START} ${px(y)}H${PLOT_END}`),
    svgText('faint', { anchor: 'end', x: PLOT_START - 6, y: px(y + 4) }, label),
  ])
  return joined(gridLines, svgText('faint', { x: 2, y: frame.top + 12 }, unit))
}

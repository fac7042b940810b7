/**
 * Draws what happened inside the nodes around a violation. Each node has a lane with its roles and terms, the faults
 * that hit it, and marks for the events, which the list below the picture describes in words. The client operations
 * that prove the violation appear only as numbers, because the top of the report already draws them.
 */

import type { InsideNode, InsideRecord } from '../../../harness/core/results/inside-record.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { actingBetween, type FaultView } from '../../fault-view.ts'
import { counted, seconds } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { px } from '../axis.ts'
import { LANES_END, LANES_START } from '../lane-labels.ts'
import type { BandColour } from '../lanes.ts'
import { type Content, html, lines, type Markup } from '../markup.ts'
import type { MarkedEvent } from '../raft/diagram-rows.ts'
import { drawing, path, rect, svgText, withTooltip } from '../svg.ts'
import { roleBars } from './role-bars.ts'
import { type StretchedScale, stretchedScale } from './stretched-scale.ts'

const WIDTH = LANES_END + 12
const NAME_ROW = 22
const SIGN = 15
const SIGN_ROW = 20
const BAR = 22
const LANE_GAP = 12
const AXIS_HEIGHT = 26
const CHARACTER = 6.6

type Lane = {
  readonly node: InsideNode
  readonly top: number
  readonly height: number
}

export function picture(
  inside: InsideRecord,
  marked: readonly MarkedEvent[],
  faults: readonly FaultView[],
  colour: BandColour,
  anomaly: Anomaly | undefined,
): Markup {
  const scale = scaleOf(inside, marked)
  const lanes = lanesOf(inside, marked)
  const bottom = (lanes.at(-1)?.top ?? 0) + (lanes.at(-1)?.height ?? 0)
  const label =
    `Roles and terms of ${counted(lanes.length, 'node')} from ${seconds(scale.fromNs)} to ${seconds(scale.toNs)}, ` +
    'with what happened meanwhile. The list of events says the same in words.'
  return drawing('lanes inside', WIDTH, bottom + AXIS_HEIGHT, label, [
    axis(scale, marked, bottom),
    lanes.map((lane) => faultBands(lane, actingBetween(faults, scale.fromNs, scale.toNs), scale, colour)),
    lanes.map((lane) => laneMarkup(lane, scale)),
    anomaly && violation(inside, scale, bottom, anomaly),
    signs(lanes, marked, scale),
  ])
}

function scaleOf({ violationNs, endNs }: InsideRecord, marked: readonly MarkedEvent[]): StretchedScale {
  return stretchedScale([...marked.map(({ event }) => event.timeNs), violationNs], LANES_START, LANES_END, endNs)
}

function lanesOf({ nodes }: InsideRecord, marked: readonly MarkedEvent[]): readonly Lane[] {
  const height = SIGN_ROW + BAR + LANE_GAP
  return nodes.map((node, i) => ({ node, top: topOf(marked) + i * height, height }))
}

/** Returns the top of the first lane. Events that concern no node get an extra row above all lanes. */
function topOf(marked: readonly MarkedEvent[]): number {
  return NAME_ROW + (marked.some(isOfNoNode) ? SIGN_ROW : 0)
}

function isOfNoNode({ event }: MarkedEvent): boolean {
  return event.nodes.length === 0
}

function axis(scale: StretchedScale, marked: readonly MarkedEvent[], bottom: number): Markup {
  const times = [...new Set(marked.map(({ event }) => event.timeNs))].sort((a, b) => a - b)
  let free = LANES_START - 20
  const labels = times.map((timeNs, i) => {
    const x = scale.x(timeNs)
    const isAlone = [times[i - 1], times[i + 1]].every(
      (near) => near === undefined || seconds(near) !== seconds(timeNs),
    )
    const text = seconds(timeNs, isAlone ? 3 : 6)
    const half = (text.length * CHARACTER) / 2
    const fits = x - half >= free && x + half <= WIDTH
    if (fits) free = x + half + 6
    return [
      path('grid', `M${px(x)} ${NAME_ROW}V${bottom}${fits ? 'v4' : ''}`),
      fits && svgText('faint', { anchor: 'middle', x: px(x), y: bottom + 17 }, text),
    ]
  })
  return html`${labels}<path class="axis" d="M${LANES_START} ${bottom}H${LANES_END}"/>`
}

function faultBands(
  { node, top, height }: Lane,
  faults: readonly FaultView[],
  { x }: StretchedScale,
  colour: BandColour,
): Content {
  const hit = faults.filter(({ summary }) => summary.nodes.includes(node.node))
  let free = 0
  return hit.map(({ summary, startNs = 0, endNs = 0, state, label }) => {
    const left = x(startNs)
    const width = px(Math.max(2, x(endNs) - left))
    const number = colour(summary.type)
    const doubted = state === 'in force' ? '' : ' doubted'
    const name = left >= free && clipped(summary.type, 20)
    if (name) free = left + SIGN + name.length * CHARACTER
    return withTooltip(
      `${clipped(label, 120)}, ${state}: ${seconds(startNs)} to ${seconds(endNs)}`,
      rect(`band-${number}${doubted}`, { x: px(left), y: top + 2, width, height: height - 4 }),
      rect(`strip-${number}${doubted}`, { x: px(left), y: top + 2, width, height: 3 }),
      name && free < WIDTH && svgText('faint', { x: px(left + SIGN), y: top + 17 }, name),
    )
  })
}

function laneMarkup({ node, top, height }: Lane, scale: StretchedScale): Markup {
  const { x, fromNs, toNs } = scale
  const barTop = top + SIGN_ROW
  const bars = roleBars(node.spans, { x, fromNs, toNs, top: barTop, height: BAR, labelled: 'all' })
  const name = svgText('strong-lane', { x: 2, y: barTop + 15 }, clipped(node.node, 14))
  return lines([path('grid', `M0 ${top + height}H${LANES_END}`), name], bars)
}

/** The line stands at the anomaly's own event. If the recording ended at another monitor's finding, the line must not bear its name. */
function violation(
  { violationNs, events }: InsideRecord,
  { x }: StretchedScale,
  bottom: number,
  anomaly: Anomaly,
): Markup {
  const findings = anomaly.ops.length > 0 ? [] : events.filter(({ kind }) => kind === 'finding')
  const own = findings.find(({ sentence }) => sentence.includes(anomaly.sentence))
  const at = x(own?.timeNs ?? violationNs)
  const text = `✗ ${own || findings.length === 0 ? clipped(anomaly.name, 48) : 'another violation'}`
  const fitsLeft = at - text.length * CHARACTER > 0
  const place = fitsLeft ? html`text-anchor="end" x="${px(at - 5)}"` : html`x="${px(at + 5)}"`
  return html`<path class="caught" d="M${px(at)} 4V${bottom}"/><text class="caught-name" ${place} y="14">${text}</text>`
}

/**
 * Draws each event's letter or number above the bars of its nodes, shifted right if it would cover another letter. An event
 * without a node goes on the top row.
 */
function signs(lanes: readonly Lane[], marked: readonly MarkedEvent[], { x }: StretchedScale): Content {
  const rows = [
    { top: NAME_ROW, of: isOfNoNode, foot: 0 },
    ...lanes.map(({ node, top }) => ({
      top: top + 4,
      of: ({ event }: MarkedEvent) => event.nodes.includes(node.node),
      foot: BAR + 1,
    })),
  ]
  return rows.map(({ top, of, foot }) => {
    let free = LANES_START - SIGN
    return marked.filter(of).map(({ event, mark, operation }) => {
      const at = x(event.timeNs)
      const left = Math.max(free, Math.min(at - SIGN / 2, LANES_END - SIGN))
      free = left + SIGN + 2
      return withTooltip(
        `${mark}: ${seconds(event.timeNs)}, ${clipped(event.sentence, 300)}`,
        path('stem', `M${px(at)} ${top + SIGN}v${foot}`),
        rect(event.wrong || operation !== undefined ? 'sign wrong' : 'sign', {
          x: px(left),
          y: top,
          width: SIGN,
          height: SIGN,
          rx: operation === undefined ? 3 : SIGN / 2,
        }),
        svgText('sign-text', { x: px(left + SIGN / 2), y: top + 12 }, mark),
      )
    })
  })
}

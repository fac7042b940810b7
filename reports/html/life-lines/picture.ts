/**
 * Draws the life lines of messages. Each message has a row of marks on the time axis, and each mark is connected to its
 * description below. Faults appear as bands, and leader changes as lines. Shapes and text carry all the information, so
 * none depends on colour alone.
 */

import { seconds } from '../../format.ts'
import type { LifeLine, LifeStep, LifeStepKind } from '../../life-lines/life-line.ts'
import { clipped } from '../../visible.ts'
import { px } from '../axis.ts'
import { CHARACTER, LANES_END, LANES_START } from '../lane-labels.ts'
import { AXIS_HEIGHT, type BandColour, band, STRIP_HEIGHT, timeAxis, WIDTH } from '../lanes.ts'
import { type Content, html, lines, type Markup } from '../markup.ts'
import { drawing, path, rect, svgText, type TextPlace, withTooltip } from '../svg.ts'
import { type LifeFrame, MARKS_HEIGHT, TEXT_HEIGHT } from './frame.ts'

/** The estimated width of a character in the descriptions, whose font is proportional. */
const TEXT_CHARACTER = 6.4
const BOLD_CHARACTER = 6.9
const HOOK = 7

export function lifePicture(frame: LifeFrame, colour: BandColour, label: string): Markup {
  const { faults, leaders, blocks, bottom } = frame
  return drawing('lanes life', WIDTH, bottom + AXIS_HEIGHT, label, [
    timeAxis(frame, bottom),
    faults.map((fault, i) => band(fault, i * STRIP_HEIGHT, bottom, frame, colour)),
    leaders.length > 0 && leaderRow(frame, faults.length * STRIP_HEIGHT),
    blocks.map(({ line, top, height }, i) => block(line, top, i === 0 ? undefined : height, frame)),
  ])
}

/** Draws the leaders that the periodic queries found: a line at each change, and the name if there is room. */
function leaderRow({ leaders, scale, fromNs }: LifeFrame, top: number): Markup {
  let free = LANES_START
  const names = leaders.map(({ timeNs, leader }) => {
    const x = scale.x(Math.max(timeNs, fromNs))
    const name = clipped(`${leader} leads`, 24)
    const line = timeNs > fromNs && html`<path class="mark" d="M${px(x)} ${top + 4}v16"/>`
    const fits = x >= free && x + 6 + name.length * CHARACTER < LANES_END
    if (fits) free = x + 12 + name.length * CHARACTER
    const text = fits && html`<text class="faint" x="${px(x + 4)}" y="${top + 15}">${name}</text>`
    return html`<g><title>${leader} leads, seen at ${seconds(timeNs)}</title>${line}${text}</g>`
  })
  return html`<text class="faint" x="2" y="${top + 15}">leader</text>${names}`
}

function block(line: LifeLine, top: number, height: number | undefined, frame: LifeFrame): Markup {
  const y = top + 20
  const { subject, place, steps, left } = line
  const ends = [Math.min(...steps.map((step) => step.fromNs)), Math.max(...steps.map((step) => step.toNs))].map(
    frame.scale.x,
  )
  const room = Math.floor((LANES_START - 10) / CHARACTER)
  const textTop = (row: number) => top + MARKS_HEIGHT + row * TEXT_HEIGHT
  const head = [
    height !== undefined && path('grid', `M0 ${top}H${LANES_END}`),
    svgText('strong-lane', { x: 2, y: y + 4 }, clipped(subject, room)),
    place !== undefined && svgText('faint', { x: 2, y: y + 21 }, clipped(place, room)),
  ]
  return lines(
    head,
    path('life-line', `M${px(ends[0] as number)} ${y}H${px(ends[1] as number)}`),
    steps.map((step, i) => hook(step, y, textTop(i) + 12, frame)),
    steps.map((step) => withTooltip(`${seconds(step.fromNs, 6)} ${step.description}`, mark(step, y, frame))),
    steps.map((step, i) => stepLabel(step, textTop(i) + 16, frame)),
    left !== undefined && svgText('faint halo', { x: LANES_START + 4, y: textTop(steps.length) + 16 }, left),
  )
}

type Side = 'right' | 'left' | 'below'

/**
 * Returns the position of a step's mark and of its text. The text goes to the right of the mark if it fits, otherwise
 * to the left, and otherwise underneath.
 */
function placeOf({ fromNs, toNs, description, tone }: LifeStep, { scale }: LifeFrame) {
  const x = (scale.x(fromNs) + Math.min(scale.x(toNs), scale.x(fromNs) + 12)) / 2
  const length = (description.length + seconds(fromNs).length + 2) * (tone === 'bad' ? BOLD_CHARACTER : TEXT_CHARACTER)
  if (x + HOOK + length < WIDTH) return { x, side: 'right' as Side, at: x + HOOK }
  if (x - HOOK - length > LANES_START) return { x, side: 'left' as Side, at: x - HOOK }
  return { x, side: 'below' as Side, at: Math.max(LANES_START + 4, WIDTH - length) }
}

const HOOKS: Readonly<Record<Side, string>> = { right: `v6h${HOOK - 2}`, left: `v6h${2 - HOOK}`, below: '' }

function hook(step: LifeStep, y: number, to: number, frame: LifeFrame): Markup {
  const { x, side } = placeOf(step, frame)
  return html`<path class="hook" d="M${px(x)} ${y + 7}V${to - 6}${HOOKS[side]}"/>`
}

function stepLabel(step: LifeStep, y: number, frame: LifeFrame): Markup {
  const { side, at } = placeOf(step, frame)
  const place: TextPlace = side === 'left' ? { anchor: 'end', x: px(at), y } : { x: px(at), y }
  const most = (WIDTH - LANES_START) / (step.tone === 'bad' ? BOLD_CHARACTER : TEXT_CHARACTER) - 12
  const text = html`<tspan class="faint">${seconds(step.fromNs)}</tspan>  ${clipped(step.description, Math.floor(most))}`
  return svgText(step.tone === 'bad' ? 'halo life-bad' : 'halo', place, text)
}

const CROSS = 'M-5 -5L5 5M5 -5L-5 5'

/** The shape of each kind of mark, centred on the origin. The legend uses the same shapes. */
export const SHAPES: Readonly<Record<Exclude<LifeStepKind, 'sent' | 'poll'>, (tone: string) => Content>> = {
  bound: () => html`<path class="life-open" d="M0 -6L6 0L0 6L-6 0Z"/>`,
  delivery: (tone) =>
    html`<circle class="life-${tone}" r="6"/>${tone === 'bad' && html`<path class="life-on" d="M-3 -3L3 3M3 -3L-3 3"/>`}`,
  state: (tone) => SHAPES.delivery(tone),
  beside: () => html`<circle class="life-open" r="4"/>`,
  end: () => html`<path class="life-cross" d="${CROSS}"/>`,
  empty: (tone) => html`<circle class="life-hollow-${tone}" r="7"/><path class="life-hollow-${tone}" d="M-5 5L5 -5"/>`,
}

function mark(step: LifeStep, y: number, { scale }: LifeFrame): Content {
  const { kind, tone, fromNs, toNs } = step
  const x = scale.x(fromNs)
  if (kind === 'sent')
    return rect(`life-${tone}`, { x: px(x), y: y - 7, width: px(Math.max(4, scale.x(toNs) - x)), height: 14, rx: 2 })
  const middle = kind === 'poll' ? x + Math.min(12, scale.x(toNs) - x) / 2 : x
  const shape = kind === 'poll' ? SHAPES.delivery(tone) : SHAPES[kind](tone)
  return html`<g transform="translate(${px(middle)} ${y})">${shape}</g>`
}

/** Draws the cluster in one frame: a ring of nodes around the client, with their roles, the cuts, and the messages of the step. */
import { type EntryId, idText, isSameId } from '../../../harness/core/raft/message.ts'
import type { Holding, NodeBadge } from '../../../harness/core/sequence.ts'
import { listed } from '../../format.ts'
import { px } from '../axis.ts'
import { type Content, html, type Markup } from '../markup.ts'
import { TERM_COLOURS } from '../raft/raft-style.ts'
import { at, drawing, legendEntry, type Point, path, rect, svgText } from '../svg.ts'
import type { FrameLink } from './frame-links.ts'
import type { FrameMessage } from './frame-messages.ts'
import type { FrameRequest } from './frame-requests.ts'
import type { FrameNode, StepFrame } from './frames.ts'

const WIDTH = 360
const RADIUS = 128
const NODE = 26
const CLIENT = 24
const LONGEST_NAME = 4
/** This leaves room for a node's role above and below the ring. */
const MARGIN = NODE + 22
const CENTRE: Point = { x: WIDTH / 2, y: MARGIN + RADIUS }
/** Entries bend away from the client by this much, and so keep apart from the votes that come the other way. */
const BEND = 34

export const ROLE_WORDS: Readonly<Record<NodeBadge, string>> = {
  leads: 'leader',
  crashed: 'crashed',
  'cut off': 'cut off',
  candidate: 'candidate',
  paused: 'paused',
}

const MESSAGE_WORDS: Readonly<Record<FrameMessage['kind'], string>> = {
  entry: 'delivered an entry',
  blocked: 'sent the entry, but it was blocked',
  vote: 'granted a vote',
  refusal: 'refused a vote',
}

const OUTCOME_SIGNS = { sent: '…', ok: '✓', fail: '✗', info: '?' } as const

const HOLDING_LOOKS: Readonly<Partial<Record<Holding, string>>> = { found: 'holder', holds: 'holder deduced' }

/** An answer that shows a violation gets no tick, even though the request succeeded. */
export function signOf({ outcome, isWitness }: Pick<FrameRequest, 'outcome' | 'isWitness'>): string {
  if (isWitness) return '!'
  return outcome === undefined ? '·' : OUTCOME_SIGNS[outcome]
}

export function termClass({ term }: EntryId): string {
  return `term-${term % TERM_COLOURS}`
}

/** If the names do not fit into the circles, the nodes are marked with the numbers in which their names end, or else with letters. */
export function marksOf(frame: StepFrame): ReadonlyMap<string, string> {
  const nodes = frame.nodes.map(({ node }) => node)
  if (nodes.every(({ length }) => length <= LONGEST_NAME)) return new Map()
  const numbers = [...new Set(nodes.flatMap((node) => /\d{1,3}$/.exec(node) ?? []))]
  const own = numbers.length === nodes.length ? numbers : []
  return new Map(nodes.map((node, i) => [node, own[i] ?? String.fromCharCode(65 + i)]))
}

export function nodesPicture(frame: StepFrame): Markup {
  const { nodes, links, messages, requests } = frame
  const marks = marksOf(frame)
  const places = new Map(
    nodes.map(({ node }, i) => {
      const angle = (2 * Math.PI * i) / nodes.length
      return [node, { x: CENTRE.x + RADIUS * Math.sin(angle), y: CENTRE.y - RADIUS * Math.cos(angle) }]
    }),
  )
  const place = (node: string) => places.get(node) ?? CENTRE
  const bottom = Math.max(CENTRE.y, ...[...places.values()].map(({ y }) => y))
  // A node gets one arrow from the client, for the request that matters most.
  const byWeight = requests.toSorted((a, b) => weightOf(b) - weightOf(a))
  const asked = nodes.map(({ node }) => {
    const request = byWeight.find((each) => each.nodes.includes(node))
    return request && requestArrow(request, node, place(node))
  })
  const isBlocked = ({ from, to }: FrameLink) =>
    messages.some((each) => each.kind === 'blocked' && [from, to].includes(each.from) && [from, to].includes(each.to))
  return drawing('ring', WIDTH, Math.ceil(bottom + MARGIN), description(frame), [
    links.map((link) => !isBlocked(link) && wire(link, place(link.from), place(link.to))),
    messages.map((message) => messageArrow(message, frame.subject, place(message.from), place(message.to))),
    asked,
    rect('client', { x: CENTRE.x - CLIENT, y: CENTRE.y - 13, width: 2 * CLIENT, height: 26, rx: 7 }),
    centred('client-name', CENTRE, 'client'),
    nodes.map((each) => member(each, marks.get(each.node) ?? each.node, frame.subject, place(each.node))),
  ])
}

function weightOf({ isWitness, isSubject }: FrameRequest): number {
  return isWitness ? 2 : Number(isSubject)
}

function description({ nodes, links, messages }: StepFrame): string {
  const cuts = links.flatMap(({ from, to, kind }) =>
    kind === 'open' ? [] : kind === 'cut' ? `${from}–${to}` : `from ${from} to ${to}`,
  )
  return [
    `Nodes: ${listed(nodes.map(({ node, state }) => (state === undefined ? node : `${node} (${ROLE_WORDS[state]})`)))}.`,
    ...(cuts.length > 0 ? [`Cut links: ${listed(cuts)}.`] : []),
    ...messages.map(messageText),
  ].join(' ')
}

export function messageText({ from, to, kind, entry }: FrameMessage): string {
  return `${from} to ${to}: ${MESSAGE_WORDS[kind]}${kind === 'entry' && entry ? ` ${idText(entry)}` : ''}.`
}

function centred(classes: string, { x, y }: Point, text: string): Markup {
  return svgText(classes, { anchor: 'middle', x: px(x), y: px(y) }, text)
}

function disc(classes: string, { x, y }: Point, radius: number): Markup {
  return html`<circle class="${classes}" cx="${px(x)}" cy="${px(y)}" r="${radius}"/>`
}

function towards(from: Point, to: Point, distance: number): Point {
  const share = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1)
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share }
}

function between(a: Point, b: Point, share = 0.5): Point {
  return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share }
}

/** A quadratic Bézier curve. */
type RingCurve = { readonly start: Point; readonly control: Point; readonly end: Point }

/** Joins the rims of two nodes. A curve that would cross the client goes around it. */
function curve(from: Point, to: Point, bend: number): RingCurve {
  const middle = between(from, to)
  const distance = Math.hypot(middle.x - CENTRE.x, middle.y - CENTRE.y)
  const aside = distance < 1 ? { x: middle.x + to.y - from.y, y: middle.y + from.x - to.x } : CENTRE
  const control = towards(middle, aside, -bend - 2 * Math.max(0, CLIENT + 14 - distance))
  return { start: towards(from, control, NODE + 3), control, end: towards(to, control, NODE + 5) }
}

/** The client's arrows cross the middle of a line that runs through the inside of the ring, so its cross goes elsewhere. */
function isInner(a: Point, b: Point): boolean {
  const middle = between(a, b)
  return Math.hypot(middle.x - CENTRE.x, middle.y - CENTRE.y) < 0.45 * RADIUS
}

/** Returns the first part of a curve (de Casteljau's algorithm). */
function upTo({ start, control, end }: RingCurve, share: number): RingCurve {
  const first = between(start, control, share)
  return { start, control: first, end: between(first, between(control, end, share), share) }
}

function outline({ start, control, end }: RingCurve): string {
  return `M${at(start)}Q${at(control)} ${at(end)}`
}

function tip(from: Point, to: Point): Markup {
  const base = towards(to, from, 9)
  const wing = (side: number) => at({ x: base.x + side * (to.y - base.y), y: base.y - side * (to.x - base.x) })
  return path('tip', `M${at(to)}L${wing(0.5)}L${wing(-0.5)}Z`)
}

function cross(place: Point): Content {
  return [disc('gap-in-wire', place, 8), path('cross', `M${at(place)}m-5 -5l10 10m0 -10l-10 10`)]
}

/** `pathLength` lets the style sheet draw a line of any length in the same time. */
function track(line: RingCurve): Markup {
  return html`<path class="track" pathLength="1" d="${outline(line)}"/>`
}

function wire({ from, to, kind }: FrameLink, a: Point, b: Point): Markup {
  const line = curve(a, b, 0)
  const parts = [
    path('wire', outline(line)),
    kind === 'one-way' && tip(line.control, line.end),
    kind !== 'open' && cross(upTo(line, isInner(a, b) ? 0.2 : 0.5).end),
  ]
  return html`<g class="link-${kind}" data-from="${from}" data-to="${to}">${parts}</g>`
}

function messageArrow(message: FrameMessage, subject: EntryId | undefined, a: Point, b: Point): Markup {
  const { kind, entry, n, isWitness } = message
  const whole = curve(a, b, entry === undefined ? 0 : BEND)
  const line = kind === 'blocked' ? upTo(whole, 0.62) : whole
  const { end: middle } = upTo(whole, kind === 'entry' ? 0.5 : 0.28)
  const word = kind === 'vote' ? 'vote' : kind === 'refusal' ? 'no' : 'entry'
  const label =
    entry && subject && isSameId(entry, subject)
      ? [disc('parcel', middle, 9), centred('parcel-name star', middle, '★')]
      : pill('parcel', middle, word)
  const end = kind === 'blocked' ? cross(line.end) : tip(line.control, line.end)
  const classes = `flight is-${kind} ${entry ? `${termClass(entry)} beat-1` : 'beat-0'}${isWitness ? ' is-witness' : ''}`
  return html`<g class="${classes}" data-message="${n}">${track(line)}<g class="landing">${end}${label}</g></g>`
}

function pill(classes: string, { x, y }: Point, word: string): Content {
  const width = 12 + 6 * word.length
  return [
    rect(classes, { x: px(x - width / 2), y: px(y - 8.5), width, height: 17, rx: 8.5 }),
    centred(`${classes}-name`, { x, y }, word),
  ]
}

function requestArrow({ outcome = 'sent', op, isWitness = false }: FrameRequest, node: string, place: Point): Markup {
  const start = towards(CENTRE, place, 16 + (11 * Math.abs(place.x - CENTRE.x)) / RADIUS)
  const end = towards(place, CENTRE, NODE + 5)
  const middle = between(start, end, 0.45)
  const parts = [
    track({ start, control: middle, end }),
    html`<g class="landing">${tip(start, end)}${disc('parcel', middle, 10)}${centred('parcel-name', middle, signOf({ outcome, isWitness }))}</g>`,
  ]
  const classes = `flight request is-${outcome} ${outcome === 'sent' ? 'beat-0' : 'beat-last'}${isWitness ? ' is-witness' : ''}`
  return html`<g class="${classes}" data-op="${op}" data-to="${node}">${parts}</g>`
}

function member(each: FrameNode, mark: string, subject: EntryId | undefined, place: Point): Markup {
  const { node, state, entries, write, isWitness } = each
  const newest = entries?.at(-1)
  const holding = entries?.some((entry) => subject && isSameId(entry, subject))
    ? 'holder'
    : write && HOLDING_LOOKS[write]
  const classes = ['member', newest && termClass(newest), holding, state && `is-${state.replace(' ', '-')}`]
  // The role goes outside the ring, where no link crosses it.
  const outside = { x: place.x, y: place.y + (place.y < CENTRE.y ? -1 : 1) * (NODE + 9) }
  const corner = { x: place.x + (place.x < CENTRE.x - 1 ? -1 : 1) * NODE, y: place.y + (place.y < CENTRE.y ? -8 : 8) }
  const parts = [
    isWitness && disc('witness-halo', place, NODE + 7),
    disc('body', place, NODE),
    centred('member-name', place, mark),
    holding && html`<g class="held">${disc('star-disc', corner, 10)}${centred('star', corner, '★')}</g>`,
    state && pill('badge-of-role', outside, ROLE_WORDS[state]),
  ]
  return html`<g class="${classes.filter(Boolean).join(' ')}" data-node="${node}">${parts}</g>`
}

/** Explains only the kinds of line that the frames have. */
export function linesKey(frames: readonly StepFrame[]): Content {
  const links = frames.flatMap((frame) => frame.links.map(({ kind }) => kind))
  const messages = frames.flatMap((frame) => frame.messages.map(({ kind }) => kind))
  const line = (classes: string, ...more: Content[]) =>
    html`<g class="${classes}">${path('wire', 'M0 6H22')}${more}</g>`
  const middle = { x: 11, y: 6 }
  const arrow = tip(middle, { x: 22, y: 6 })
  return [
    links.includes('open') && legendEntry(line('link-open'), 'open link'),
    links.includes('cut') && legendEntry(line('link-cut', cross(middle)), 'cut link'),
    links.includes('one-way') && legendEntry(line('link-one-way', arrow), 'cut in this direction'),
    messages.length > 0 && legendEntry(line('flight', arrow), 'recorded message'),
    messages.includes('blocked') && legendEntry(line('flight', cross({ x: 17, y: 6 })), 'blocked message'),
  ]
}

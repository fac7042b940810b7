/**
 * Draws a sequence diagram of the Raft messages, with one lane for each node and time running downwards. Each arrow
 * leads from the row in which a message was sent to the row in which it arrived. A lane is thick and shaded by term
 * while its node leads, and dashed while the node is down or paused.
 */

import type { EntryId, RaftMessage } from '../../../harness/core/raft/message.ts'
import type { InsideNode, InsideSpan } from '../../../harness/core/results/inside-record.ts'
import { count, counted, seconds } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { px } from '../axis.ts'
import { card, note, scrollable } from '../blocks.ts'
import { attribute, type Content, html, joined, type Markup, ownLines } from '../markup.ts'
import { path, rect, svgText } from '../svg.ts'
import { type DiagramRow, diagramOf, type MarkedEvent, type PlacedMessage, type ShownMessage } from './diagram-rows.ts'
import { TERM_COLOURS } from './raft-style.ts'

const ROW = 21
const TOP = 38
const LEFT = 130
const RIGHT = 60
/** The maximum distance between two lanes, and the maximum width of the diagram. */
const LANE = 228
const WIDTH = 1100
const LOST_AT = 0.62
/** The estimated width of one character in a message's label, and in an event's name. */
const CHARACTER = 5.6
const NAME_CHARACTER = 6.6

const LOST_LABELS: Readonly<Record<NonNullable<ShownMessage['lost']>, string>> = {
  cut: 'cut off',
  down: 'receiver down',
  dropped: 'dropped',
  held: 'held back by a rule',
  link: 'lost',
  rule: 'dropped by a rule',
}

export type MessageDiagram = {
  /** A node's `name` is the heading of its lane. It defaults to the node's id. */
  readonly nodes: readonly (InsideNode & { readonly name?: string })[]
  readonly messages: readonly ShownMessage[]
  readonly events: readonly MarkedEvent[]
  /** The number of messages that the diagram omits. */
  readonly leftOut: number
}

type Place = {
  readonly x: (node: string) => number | undefined
  readonly y: (row: number) => number
  readonly width: number
}

export function messageSection({ nodes, messages, events, leftOut }: MessageDiagram): Content {
  if (messages.length === 0) return undefined
  const { rows, messages: placed } = diagramOf(messages, events)
  const gaps = Math.max(1, nodes.length - 1)
  const step = Math.min(LANE, (WIDTH - LEFT - RIGHT) / gaps)
  const width = Math.round(LEFT + step * gaps + RIGHT)
  const height = TOP + ROW * (rows.length + 1)
  const at = new Map(nodes.map(({ node }, i) => [node, LEFT + step * i]))
  const place: Place = { x: (node) => at.get(node), y: (row) => TOP + ROW * (row + 1), width }
  const layers = ownLines(
    rows.map((row, i) => timeLabel(row, rows[i - 1], place.y(i))),
    nodes.map((node) => lane(node, rows, place, height)),
    placed.map((message) => arrow(message, place)),
    placed.map((message) => arrowLabel(message, place, rows[message.to]?.events.length ?? 0)),
    rows.map(({ events }, i) => eventSigns(events, place, place.y(i))),
  )
  const size = html`class="wide-${Math.round(width / 100)}" viewBox="0 0 ${width} ${height}"`
  const name = `${counted(messages.length, 'message')} between ${counted(nodes.length, 'node')}`
  const title = html`<title id="sequence-title">${name}</title>`
  const diagram = html`<svg ${size} role="img" aria-labelledby="sequence-title">${title}${layers}</svg>`
  const explanation =
    'An arrow leads from where a message was sent to where it arrived. ' +
    'A dashed one arrived without the entries that a rule cut off; one that ends in a cross was lost. ' +
    'The line of a node is dashed while the node is down. ' +
    `Of copies on one link the first is shown; ${count(leftOut)} other messages are left out.`
  return card('messages', 'Messages', ownLines(note(explanation), scrollable('Messages between the nodes', diagram)))
}

/** Labels a row with its time, unless the previous row shows the same time. */
function timeLabel(row: DiagramRow, before: DiagramRow | undefined, y: number): Content {
  const text = seconds(row.timeNs, 4)
  if (before !== undefined && seconds(before.timeNs, 4) === text) return undefined
  return html`<text x="0" y="${y + 4}" class="faint">${text}</text>`
}

function lane(
  { node, name = node, spans }: MessageDiagram['nodes'][number],
  rows: readonly DiagramRow[],
  { x, y }: Place,
  height: number,
): Markup {
  const at = x(node) ?? 0
  const segments = rows.flatMap((row, i) => {
    const state = stateAt(spans, row.timeNs)
    if (state === undefined) return []
    const isStill = state.role === 'down' || state.paused
    if (!isStill && state.role !== 'leader') return []
    const kind = isStill ? 'is-down' : `leads s-${state.term % TERM_COLOURS}`
    return [{ kind, from: y(i) - ROW / 2, to: y(i) + ROW / 2 }]
  })
  const merged: { kind: string; from: number; to: number }[] = []
  for (const segment of segments) {
    const last = merged.at(-1)
    if (last !== undefined && last.kind === segment.kind && last.to === segment.from) last.to = segment.to
    else merged.push({ ...segment })
  }
  return joined(
    html`<text x="${px(at)}" y="16" text-anchor="middle" class="strong-lane">${clipped(name, 24)}</text>`,
    path('lifeline', `M${px(at)} ${TOP - 12}V${height}`),
    merged.map(({ kind, from, to }) => path(kind, `M${px(at)} ${from}V${to}`)),
  )
}

/** Returns the node's state after everything that happened at `timeNs`. */
function stateAt(spans: readonly InsideSpan[], timeNs: number): InsideSpan | undefined {
  return spans.findLast(({ fromNs, toNs }) => fromNs <= timeNs && timeNs <= toNs)
}

type Course = {
  readonly start: { readonly x: number; readonly y: number }
  readonly end: { readonly x: number; readonly y: number }
  /** This is 1 if the arrow points right, and -1 if it points left. */
  readonly direction: number
  readonly label: string
}

/**
 * Computes the path and label of a message's arrow. Returns undefined if the sender or the receiver has no lane, or if
 * they are the same node.
 */
function courseOf({ message: each, from, to }: PlacedMessage, { x, y }: Place): Course | undefined {
  const { message, delivered, lost, arrivedNs } = each
  const [x1, x2] = [x(message.from), x(message.to)]
  if (x1 === undefined || x2 === undefined || x1 === x2) return undefined
  const reach = arrivedNs === undefined ? LOST_AT : 1
  const fate = lost !== undefined ? `: ${LOST_LABELS[lost]}` : arrivedNs === undefined ? ': under way' : ''
  return {
    start: { x: x1, y: y(from) },
    end: { x: x1 + (x2 - x1) * reach, y: y(to) },
    direction: Math.sign(x2 - x1),
    label: `${messageLabel(message, delivered)}${fate}`,
  }
}

function arrow(placed: PlacedMessage, place: Place): Content {
  const course = courseOf(placed, place)
  if (course === undefined) return undefined
  const { start, end, label } = course
  const { id, message, delivered, lost, sentNs, arrivedNs } = placed.message
  const tone = lost !== undefined ? 'lost' : delivered === undefined ? messageTone(message) : 'cut'
  const angle = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI
  const transform = `translate(${px(end.x)} ${px(end.y)}) rotate(${angle.toFixed(1)})`
  const head =
    lost !== undefined
      ? path('message lost', `M${px(end.x - 4)} ${px(end.y - 4)}l8 8m0 -8l-8 8`)
      : html`<path class="head ${tone}" transform="${transform}" d="M0 0l-8 -4v8z"/>`
  const when = `sent at ${seconds(sentNs, 4)}${arrivedNs === undefined ? '' : `, arrived at ${seconds(arrivedNs, 4)}`}`
  const tooltip = `${clipped(message.from, 40)} to ${clipped(message.to, 40)}: ${label}, ${when}`
  const shaft = path(`message ${tone}`, `M${px(start.x)} ${px(start.y)}L${px(end.x)} ${px(end.y)}`)
  return html`<g${attribute('id', id)}><title>${tooltip}</title>${shaft}${head}</g>`
}

/**
 * Draws a message's label just before and below the tip of its arrow. Labels are drawn after the arrows, so that no
 * line covers them.
 */
function arrowLabel(placed: PlacedMessage, place: Place, signs: number): Content {
  const course = courseOf(placed, place)
  if (course === undefined) return undefined
  const { end, direction, label } = course
  const text = clipped(label, 60)
  const beside = end.x - (14 + (direction < 0 ? 17 * Math.max(0, signs - 1) : 0)) * direction
  const x = direction < 0 ? Math.min(beside, place.width - text.length * CHARACTER) : beside
  const y = end.y + 11
  const anchor = direction > 0 ? 'end' : 'start'
  return html`<text x="${px(x)}" y="${px(y)}" text-anchor="${anchor}" class="said halo">${text}</text>`
}

/**
 * Draws each event's sign on the lanes of its nodes. An event that concerns several nodes, or none, also gets a line
 * across all lanes.
 */
function eventSigns(events: readonly MarkedEvent[], { x, width }: Place, y: number): Content {
  return events.map((marked, i) => {
    const { event, mark, isNamed } = marked
    if (isNamed) return eventName(mark, y, width)
    const places = event.nodes.flatMap((node) => x(node) ?? [])
    const line = places.length !== 1 && html`<path class="event-line" d="M84 ${y}H${width}"/>`
    const title = html`<title>${mark}: ${clipped(event.sentence, 300)}</title>`
    return html`<g>${title}${line}${(places.length === 0 ? [96] : places).map((at) => sign(marked, at + 17 * i, y))}</g>`
  })
}

function eventName(name: string, y: number, width: number): Markup {
  const text = clipped(name, 60)
  const line = path('mark', `M${px(LEFT + 16 + text.length * NAME_CHARACTER)} ${y}H${width}`)
  return html`<text x="${LEFT + 8}" y="${y + 4}" class="halo">${text}</text>${line}`
}

function sign({ event, mark, operation }: MarkedEvent, x: number, y: number): Markup {
  if (operation !== undefined) {
    const dot = html`<circle class="dot" cx="${px(x)}" cy="${y}" r="8"/>`
    return joined(dot, svgText('dot-text', { x: px(x), y: y + 4 }, mark))
  }
  const box = rect(event.wrong ? 'sign wrong' : 'sign', { x: px(x - 7.5), y: y - 7.5, width: 15, height: 15, rx: 3 })
  return joined(box, svgText('sign-text', { x: px(x), y: y + 4.5 }, mark))
}

/**
 * Returns a label such as 'append (2, 14) commit 13', 'pre-vote term 3' or 'refused'. `delivered` lists the entries that
 * arrived, if a rule removed some from the message.
 */
function messageLabel(message: RaftMessage, delivered?: readonly EntryId[]): string {
  const { type, term, index, commit, reject, readId } = message
  if (readId !== undefined) return `${type} id ${readId.slice(0, 4)}…${readId.slice(-4)}`
  switch (type) {
    case 'append': {
      const sent = ids(message.entries)
      const all = sent.length > 3 ? [...sent.slice(0, 2), '…', ...sent.slice(-1)] : sent
      const kept = delivered === undefined ? '' : ` (arrives: ${ids(delivered).slice(-2).join(' ') || 'nothing'})`
      return `append ${all.map((id) => `${id} `).join('')}commit ${commit}${kept}`
    }
    case 'append-reply':
      return reject ? `refused at ${index}` : `has ${index}`
    case 'pre-vote':
    case 'vote':
      return `${type} term ${term}`
    case 'pre-vote-reply':
    case 'vote-reply':
      return reject ? 'refused' : `${type === 'vote-reply' ? 'vote' : 'pre-vote'} given`
    case 'snapshot':
      return `snapshot to ${index}`
    case 'heartbeat':
      return `heartbeat commit ${commit}`
    default:
      return type
  }
}

function ids(entries: readonly EntryId[]): readonly string[] {
  return entries.map((entry) => `(${entry.term}, ${entry.index})`)
}

/** Returns the CSS class of an arrow: 'entry' for messages that replicate the log, and 'election' for all others. */
function messageTone({ type }: RaftMessage): 'entry' | 'election' {
  return type === 'append' || type === 'append-reply' || type === 'snapshot' ? 'entry' : 'election'
}

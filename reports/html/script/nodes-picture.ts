/**
 * Draws the cluster at one step of a scripted scenario when there are no logs to show: a ring of nodes with their
 * links, and which nodes hold the write under test. A table beside the ring says the same in words.
 */
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { Holding, NodeLogView, RecordedStep } from '../../../harness/core/sequence.ts'
import { listed } from '../../format.ts'
import { px } from '../axis.ts'
import { type Content, html, type Markup } from '../markup.ts'
import { at, drawing, legendEntry, type Point, path, svgText } from '../svg.ts'
import { type Column, table } from '../table.ts'
import { roleOf } from './roles.ts'

const WIDTH = 330
const NODE = 18
const LONGEST_NAME = 4
/** This leaves room for a node's state above and below the ring. */
const MARGIN = NODE + 20

/** A filled circle is a node that has the test write. The outline is solid if its files were searched, and dashed if that was inferred. */
const HOLDINGS: Readonly<Record<Holding, { readonly look: string; readonly text: string }>> = {
  found: { look: 'filled measured', text: 'found in its files' },
  'not found': { look: 'measured', text: 'not found in its files' },
  holds: { look: 'filled deduced', text: 'holds it (deduced)' },
  lacks: { look: 'deduced', text: 'lacks it (deduced)' },
  dropped: { look: 'dropped', text: 'had it; reads do not show it' },
}

export function nodesPicture(record: ScriptRecord, step: RecordedStep, number: number): Content {
  const marks = marksOf(step.logs.map(({ node }) => node))
  const columns: readonly Column<NodeLogView>[] = [
    {
      head: 'Node',
      isRowHeader: true,
      cell: ({ node }) =>
        html`${node}${marks.has(node) && ` (${marks.get(node)})`} <span class="role">${roleOf(record, node)}</span>`,
    },
    { head: 'The write', cell: ({ write }) => holdingEntry(write) },
  ]
  return [
    html`<figcaption>The nodes after step ${number}</figcaption>`,
    ring(step, marks),
    (marks.size > 0 || step.logs.some(({ write }) => write !== undefined)) &&
      html`<div class="holders">${table(columns, step.logs)}</div>`,
  ]
}

export function nodesKey(): Markup {
  return html`<p class="key">${[
    legendEntry(path('wire', 'M0 6H22'), 'open link'),
    legendEntry(path('wire severed', 'M0 6H22'), 'cut link'),
    sample('filled measured', 'has the write (measured)'),
    sample('filled deduced', 'has the write (deduced)'),
    sample('', 'unknown'),
    html`<b class="how-to-step">Choose a step to see the nodes after it.</b>`,
  ]}</p>`
}

function holdingEntry(write: Holding | undefined): Markup {
  return write === undefined ? sample('', 'unknown') : sample(HOLDINGS[write].look, HOLDINGS[write].text)
}

function sample(look: string, meaning: string): Markup {
  return legendEntry(html`<circle class="member ${look}" cx="11" cy="6" r="5"/>`, meaning)
}

/** If the names do not fit into the circles, the nodes are marked with the numbers in which their names end, or else with letters. */
function marksOf(nodes: readonly string[]): ReadonlyMap<string, string> {
  if (nodes.every(({ length }) => length <= LONGEST_NAME)) return new Map()
  const numbers = [...new Set(nodes.flatMap((node) => /\d{1,3}$/.exec(node) ?? []))]
  const own = numbers.length === nodes.length ? numbers : []
  return new Map(nodes.map((node, i) => [node, own[i] ?? String.fromCharCode(65 + i)]))
}

function ring({ logs, links }: RecordedStep, marks: ReadonlyMap<string, string>): Markup {
  const radius = Math.min(36 + 7 * logs.length, 85)
  const places = logs.map((log, i) => {
    const angle = (2 * Math.PI * i) / logs.length
    return { ...log, x: WIDTH / 2 + 76 * Math.sin(angle), y: MARGIN + radius * (1 - Math.cos(angle)) }
  })
  const bottom = Math.max(MARGIN, ...places.map(({ y }) => y))
  // A crashed node reaches nobody, so it gets no line at all.
  const running = links === undefined ? [] : places.filter(({ state }) => state !== 'crashed')
  const pairs = running.flatMap((a, i) =>
    running
      .slice(i + 1)
      .map((b) => ({ a, b, isOpen: links?.some((group) => group.includes(a.node) && group.includes(b.node)) })),
  )
  const cut = pairs.flatMap(({ a, b, isOpen }) => (isOpen ? [] : `${a.node}–${b.node}`))
  const label = [
    `Nodes: ${listed(logs.map(({ node, state }) => (state === undefined ? node : `${node} (${state})`)))}.`,
    ...(cut.length > 0 ? [`Cut links: ${listed(cut)}.`] : []),
  ]
  return drawing('ring', WIDTH, Math.ceil(bottom + MARGIN), label.join(' '), [
    pairs.map(({ a, b, isOpen }) => path(isOpen ? 'wire' : 'wire severed', `M${at(a)}L${at(b)}`)),
    places.map((place) => member({ ...place, node: marks.get(place.node) ?? place.node }, bottom)),
  ])
}

function member({ node, state, write, x, y }: NodeLogView & Point, bottom: number): Content {
  // The label of a node's state goes outside the ring of nodes, where no link crosses it.
  const side = Math.sign(x - WIDTH / 2)
  const outside =
    y === MARGIN || y > bottom - 1
      ? ({ anchor: 'middle', x: px(x), y: px(y === MARGIN ? y - NODE - 7 : y + NODE + 15) } as const)
      : ({ anchor: side > 0 ? 'start' : 'end', x: px(x + side * (NODE + 5)), y: px(y + 4) } as const)
  return [
    html`<circle class="member ${write && HOLDINGS[write].look}" cx="${px(x)}" cy="${px(y)}" r="${NODE}"/>`,
    svgText(undefined, { anchor: 'middle', x: px(x), y: px(y + 4) }, node),
    state && svgText(`is-${state.replace(' ', '-')}`, outside, state),
  ]
}

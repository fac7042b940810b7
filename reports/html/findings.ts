/**
 * Builds the section "What broke". Each finding has a sentence, a picture, a table of its operations and the nodes' log
 * lines from that time. The witness that the first screen draws is not drawn again here. Further
 * findings and related anomalies are collapsed. The page shows a limited number of findings, and
 * record.json has all of them.
 */

import { meaningOf } from '../../checkers/meanings.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'

import { diagnosisOf } from '../diagnosis/diagnosis.ts'
import { actingBetween, begunFaults, type FaultView } from '../fault-view.ts'
import { brokenKeySentences, findingsOf } from '../findings.ts'
import { count, counted, listed } from '../format.ts'
import { caughtAt, type LogWindow } from '../log-window.ts'
import type { DistinctAnomaly } from '../run-sentences.ts'
import { clipped } from '../visible.ts'
import { bulletList, cardFrame, details, note, scrollable } from './blocks.ts'
import { LANES_END, LANES_START } from './lane-labels.ts'
import type { BandColour } from './lanes.ts'
import { lifeSection } from './life-lines/section.ts'
import { type Content, html, joined, lines, type Markup, NEWLINE, NOTHING, ownLines } from './markup.ts'
import { offsetTable } from './offset-table.ts'
import { plainWindow } from './plain-words.ts'
import { type Column, table } from './table.ts'
import { timelineLink } from './timeline/controls.ts'
import { transactionsPicture } from './transactions.ts'
import { watchTable } from './watch-table.ts'
import { witnessPicture, witnessTable } from './witness-picture.ts'
import { type WitnessWindow, witnessWindow } from './witness-window.ts'

/** This many findings are shown in full. The remaining ones go into a collapsed list. */
const MOST_FINDINGS = 5
/** At most this many anomalies in one list get a picture. The others are only in record.json. */
const MOST_PICTURES = 10
const MOST_NAMED = 50
const SENTENCE_LENGTH = 1000

export const LOG_COLUMNS: readonly Column<{ node: string; timeNs: number; text: string; count?: number }>[] = [
  { head: 'Time, s', isNumber: true, cell: ({ timeNs }) => (timeNs / 1e9).toFixed(3) },
  { head: 'Node', class: 'plain', cell: ({ node }) => clipped(node, 20) },
  {
    head: 'Line',
    class: 'mono',
    cell: ({ text, count: times = 1 }) => [text, times > 1 && html` <b>(${count(times)} times)</b>`],
  },
]

/** The data that is needed to draw any witness of a page. */
type Scene = {
  readonly record: RunRecord
  readonly history: History
  readonly faults: readonly FaultView[]
  readonly colour: BandColour
  /** The description of the anomaly that the top of the report already draws, so that it is not drawn twice. */
  readonly onFirstScreen: string | undefined
}

export function findings(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  logs: readonly LogWindow[],
): Markup {
  const all = findingsOf(record)
  if (all.length === 0) return NOTHING
  const onFirstScreen = diagnosisOf(record, history)?.lead.anomaly.sentence
  const scene = { record, history, faults: [...begunFaults(faults), ...faults], colour, onFirstScreen }
  let number = 0
  const pictured = (found: DistinctAnomaly) =>
    witness(found, ++number, scene, witnessWindow(history, found.anomaly, LANES_START, LANES_END))
  const rest = all
    .slice(MOST_FINDINGS)
    .flatMap(({ lead, elsewhere, consequences }) => [lead, ...elsewhere, ...consequences])
  const articles = all.slice(0, MOST_FINDINGS).map(({ lead, elsewhere, total, consequences, inside }, i) => {
    const consequencesTitle = counted(consequences.length, 'related anomaly', 'related anomalies')
    const insideTitle = `Also seen inside the nodes: ${counted(inside.length, 'anomaly', 'anomalies')}`
    const parts = lines(
      finding(lead, ++number, scene, logs),
      others(elsewhere, `${count(total - 1)} more of this kind`, total - 1, pictured),
      others(consequences, consequencesTitle, consequences.length, pictured),
      others(inside, insideTitle, inside.length, pictured),
    )
    const summary = html`<b>${clipped(lead.anomaly.name, 80)}</b> <span class="soft">${origin(lead)}</span>`
    return html`<article class="finding">${i === 0 ? [findingHead(lead), parts] : details(summary, parts, 'further')}</article>`
  })
  const content = ownLines(
    html`<h2 id="findings-title">What broke</h2>`,
    brokenKeySentences(record).map((sentence) => html`<p class="soft small key-total">${sentence}</p>`),
    articles,
    others(rest, counted(rest.length, 'more anomaly', 'more anomalies'), rest.length, pictured),
  )
  return cardFrame({ id: 'findings', labelledBy: 'findings-title' }, content)
}

/**
 * Builds a collapsed list of further anomalies. An entry that involves client operations expands to its own picture.
 */
function others(
  found: readonly DistinctAnomaly[],
  title: string,
  total: number,
  pictured: (found: DistinctAnomaly) => Content,
): Content {
  if (found.length === 0) return undefined
  const hasPicture = ({ anomaly }: DistinctAnomaly) => anomaly.ops.length > 0
  const drawn = found.filter(hasPicture).slice(0, MOST_PICTURES)
  const named = found.filter((each) => !hasPicture(each) || drawn.includes(each)).slice(0, MOST_NAMED)
  const line = ({ anomaly }: DistinctAnomaly) =>
    html`<b>${clipped(anomaly.name, 80)}</b>: ${clipped(anomaly.sentence, 300)}`
  const items = named.map((each) =>
    hasPicture(each) ? details(line(each), [pictured(each), timelineLink(each.anomaly)]) : line(each),
  )
  const summary = [title, total > named.length && `; ${count(named.length)} shown`]
  return details(summary, [NEWLINE, bulletList(items)], 'others')
}

function finding(found: DistinctAnomaly, number: number, scene: Scene, logs: readonly LogWindow[]): Markup {
  const { checkers, anomaly } = found
  const { history } = scene
  const window = witnessWindow(history, anomaly, LANES_START, LANES_END)
  const at = caughtAt(history, anomaly)
  const logged = logs.find(({ atNs }) => atNs === at)
  const meaning = meaningOf(anomaly, checkers)
  return lines(
    html`<p class="sentence">${clipped(anomaly.sentence, SENTENCE_LENGTH)}</p>`,
    meaning !== undefined && note(`${anomaly.name}: ${meaning}.`),
    witness(found, number, scene, window),
    number > 1 && timelineLink(anomaly),
    logLines(logged, number, number === 1),
  )
}

function findingHead(found: DistinctAnomaly): Markup {
  const title = html`<h3>${clipped(found.anomaly.name, 80)}</h3><span class="soft small">${origin(found)}</span>`
  return html`<div class="finding-head">${title}${timelineLink(found.anomaly)}</div>`
}

function origin({ checkers, anomaly: { key, whiteBox } }: DistinctAnomaly): string {
  return [
    `found by ${listed(checkers)}`,
    ...(key === undefined ? [] : [`key ${clipped(key, 80)}`]),
    ...(whiteBox === true ? ['white-box: seen only from inside the system'] : []),
  ].join(' · ')
}

/** Shows the operations of an anomaly as a picture and as a table. */
function witness(
  found: DistinctAnomaly,
  number: number,
  { record, history, faults, colour, onFirstScreen }: Scene,
  window: WitnessWindow | undefined,
): Markup {
  const { anomaly } = found
  if (anomaly.assertion !== undefined)
    return html`<p class="soft">The steps after it were left out. <a href="#plan">See the times of the steps.</a></p>`
  if (window === undefined) {
    return anomaly.ops.length === 0
      ? html`<p class="soft">Seen inside the nodes: it names no operation of a client.</p>`
      : html`<p class="soft">The operations of this witness are not in this history.</p>`
  }
  const acting = actingBetween(faults, window.fromNs, window.toNs)
  const plain = plainWindow(window, record, history)
  const offsets = offsetTable(history, anomaly.key, window, number)
  if (anomaly.sentence === onFirstScreen) return joined(witnessTable(plain, number, acting), offsets)
  // If this kind of anomaly has a specialized picture, it replaces the general picture of the operations.
  const own = joined(
    transactionsPicture(history, anomaly),
    watchTable(anomaly),
    lifeSection(record, history, anomaly, `witness ${number}`, faults, colour),
  )
  return joined(
    own.text === '' ? witnessPicture(plain, number, acting, colour) : own,
    witnessTable(plain, number, acting),
    offsets,
  )
}

/**
 * Shows what the nodes logged during a witness, in one table ordered by time, so that the nodes can be
 * compared. The times are the container engine's timestamps, which match the times of operations to within a few
 * milliseconds.
 */
function logLines(window: LogWindow | undefined, number: number, isOpen: boolean): Content {
  if (window === undefined) return undefined
  const rows = window.nodes
    .flatMap(({ node, lines }) => lines.map((line) => ({ node, ...line })))
    .sort((a, b) => a.timeNs - b.timeNs)
  const silent = window.nodes.filter(({ lines }) => lines.length === 0).map(({ node }) => clipped(node, 40))
  const after = rows.findIndex(({ timeNs }) => timeNs > window.atNs)
  const split = after === -1 ? rows.length : after
  const time = html`<td class="number">${(window.atNs / 1e9).toFixed(3)}</td>`
  const caught = html`<tr class="moment">${time}<td></td><th scope="row">witness ${number} ends</th></tr>`
  const logTable = table(LOG_COLUMNS, [...rows.slice(0, split), caught, ...rows.slice(split)])
  const body = lines(
    rows.length > 0 && scrollable(`Lines of the nodes’ logs around witness ${number}`, logTable, 'flowing'),
    rows.length > 0 &&
      note(
        'These are the rarest kinds of line, each with its count in the part that was read. The timeline has more lines.',
      ),
    silent.length > 0 && note(`No line of ${listed(silent)} stands out then.`),
  )
  return details('What the nodes logged at that time', [NEWLINE, body], 'node-lines', isOpen)
}

/**
 * What broke: each finding with its sentence, its picture, its operations in a table, and what the nodes wrote at that time. What
 * belongs to it is folded below it. A page holds a limited number; record.json has all.
 */

import { meaningOf } from '../../checkers/meanings.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { actingBetween, begunFaults, type FaultView } from '../fault-view.ts'
import { brokenKeySentences, findingsOf } from '../findings.ts'
import { count, counted, listed } from '../format.ts'
import { caughtAt, type LogWindow } from '../log-window.ts'
import type { DistinctAnomaly } from '../run-sentences.ts'
import { clipped } from '../visible.ts'
import { keyLink } from './keys/section.ts'
import { LANES_END, LANES_START } from './lane-labels.ts'
import type { BandColour } from './lanes.ts'
import { lifeSection } from './life-lines/section.ts'
import { type Content, html, type Markup, NOTHING } from './markup.ts'
import { offsetTable } from './offset-table.ts'
import { transactionsPicture } from './transactions.ts'
import { watchTable } from './watch-table.ts'
import { witnessPicture } from './witness-picture.ts'
import { type WitnessWindow, witnessWindow } from './witness-window.ts'

/** Findings with all that belongs to them; the others are named. */
const MOST_FINDINGS = 5
/** In one list, so many anomalies have a picture; record.json has the others. */
const MOST_PICTURES = 10
const MOST_NAMED = 50
const SENTENCE_LENGTH = 1000

/** What all witnesses of a page are drawn with. */
type Scene = {
  readonly record: RunRecord
  readonly history: History
  readonly faults: readonly FaultView[]
  readonly colour: BandColour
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
  const scene = { record, history, faults: [...begunFaults(faults), ...faults], colour }
  let number = 0
  const pictured = (found: DistinctAnomaly) =>
    witness(found, ++number, scene, witnessWindow(history, found.anomaly, LANES_START, LANES_END))
  const rest = all
    .slice(MOST_FINDINGS)
    .flatMap(({ lead, elsewhere, consequences }) => [lead, ...elsewhere, ...consequences])
  return html`<section class="card" id="findings" aria-labelledby="findings-title">
<h2 id="findings-title">What broke</h2>
${brokenKeySentences(record).map((sentence) => html`<p class="soft small key-total">${sentence}</p>`)}
${all.slice(0, MOST_FINDINGS).map(
  ({
    lead,
    elsewhere,
    total,
    consequences,
    inside,
  }) => html`<article class="finding">${finding(lead, ++number, scene, logs)}
${others(elsewhere, `${count(total - 1)} more of this kind`, total - 1, pictured)}
${others(consequences, `${counted(consequences.length, 'consequence')} for the same writes or messages`, consequences.length, pictured)}
${others(inside, `Also seen inside the nodes: ${counted(inside.length, 'anomaly', 'anomalies')}`, inside.length, pictured)}</article>`,
)}
${others(rest, counted(rest.length, 'more anomaly', 'more anomalies'), rest.length, pictured)}
</section>`
}

/** Each line with operations of clients opens its own picture. */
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
  return html`<details class="others"><summary>${title}${total > named.length && `; ${count(named.length)} shown`}</summary>
<ul>${named.map((each) => html`<li>${hasPicture(each) ? html`<details><summary>${line(each)}</summary>${pictured(each)}${keyLink(each.anomaly.key)}</details>` : line(each)}</li>`)}</ul></details>`
}

function finding(found: DistinctAnomaly, number: number, scene: Scene, logs: readonly LogWindow[]): Markup {
  const { checkers, anomaly } = found
  const { history } = scene
  const window = witnessWindow(history, anomaly, LANES_START, LANES_END)
  const at = caughtAt(history, anomaly)
  const lines = logs.find(({ atNs }) => atNs === at)
  const meaning = meaningOf(anomaly, checkers)
  const facts = [
    `found by ${listed(checkers)}`,
    ...(anomaly.key === undefined ? [] : [`key ${clipped(anomaly.key, 80)}`]),
  ]
  return html`<div class="finding-head"><h3>${clipped(anomaly.name, 80)}</h3><span class="soft small">${facts.join(' · ')}</span>${anomaly.whiteBox === true && html`<span class="tag">white-box: seen only from inside the system</span>`}${window !== undefined && html`<a class="live-link small" href="#run" data-from="${window.fromNs}" data-to="${window.toNs}">show in the whole run</a>`}${keyLink(anomaly.key)}</div>
<p class="sentence">${clipped(anomaly.sentence, SENTENCE_LENGTH)}</p>
${meaning !== undefined && html`<p class="soft small">${anomaly.name}: ${meaning}.</p>`}
${witness(found, number, scene, window)}
${logLines(lines, number, number === 1)}`
}

/** The operations of an anomaly, in a picture and a table. */
function witness(
  found: DistinctAnomaly,
  number: number,
  { record, history, faults, colour }: Scene,
  window: WitnessWindow | undefined,
): Markup {
  const { anomaly } = found
  if (window === undefined)
    return html`<p class="soft">${anomaly.ops.length === 0 ? 'Seen inside the nodes: it names no operation of a client.' : 'The operations of this witness are not in this history.'}</p>`
  const acting = actingBetween(faults, window.fromNs, window.toNs)
  return html`${transactionsPicture(history, anomaly)}${watchTable(anomaly)}${lifeSection(record, history, anomaly, `witness ${number}`, faults, colour)}${witnessPicture(window, number, resultForm(record, found), acting, colour)}${offsetTable(history, anomaly.key, window, number)}`
}

/** How results read, where they are more than the value; empty where they say it themselves. */
function resultForm({ results }: RunRecord, { checkers }: DistinctAnomaly): string {
  const versioned = results.some(
    ({ checker, stats }) => checkers.includes(checker) && stats['model'] === 'versioned-register',
  )
  return versioned ? ': [revision, value]' : ''
}

/**
 * What the nodes wrote around the end of a witness: all nodes in one table by time, so that what one said can be held against
 * what the others said. Times come from the engine's stamps; they are true to some milliseconds against those of operations.
 */
function logLines(window: LogWindow | undefined, number: number, isOpen: boolean): Content {
  if (window === undefined) return undefined
  const rows = window.nodes
    .flatMap(({ node, lines }) => lines.map((line) => ({ node, ...line })))
    .sort((a, b) => a.timeNs - b.timeNs)
  const silent = window.nodes.filter(({ lines }) => lines.length === 0).map(({ node }) => clipped(node, 40))
  const after = rows.findIndex(({ timeNs }) => timeNs > window.atNs)
  const split = after === -1 ? rows.length : after
  const caught = html`<tr class="moment"><td class="number">${(window.atNs / 1e9).toFixed(3)}</td><td></td><th scope="row">witness ${number} ends</th></tr>`
  return html`<details class="node-lines"${isOpen && html` open=""`}><summary>What the nodes logged at that time</summary>
${rows.length > 0 && html`<div class="scroll flowing" tabindex="0" role="region" aria-label="Lines of the nodes’ logs around witness ${number}"><table><thead><tr><th scope="col" class="number">Time, s</th><th scope="col">Node</th><th scope="col">Line</th></tr></thead><tbody>${rows.slice(0, split).map(row)}${caught}${rows.slice(split).map(row)}</tbody></table></div>`}
${silent.length > 0 && html`<p class="soft small">${listed(silent)} wrote nothing within 10 s of it.</p>`}</details>`
}

function row({ node, timeNs, text }: { node: string; timeNs: number; text: string }): Markup {
  return html`<tr><td class="number">${(timeNs / 1e9).toFixed(3)}</td><td class="plain">${clipped(node, 20)}</td><td class="mono">${text}</td></tr>`
}

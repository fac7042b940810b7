/**
 * Builds the first screen of an invalid run: what broke, why, and a picture. The picture includes the faults that
 * the sentences describe, however much earlier they acted.
 */

import type { History } from '../../harness/core/history/history.ts'
import { headlineOf } from '../../harness/core/results/anomaly-kinds.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { totalsOf } from '../../harness/core/results/totals.ts'
import { type Diagnosis, diagnosisRows } from '../diagnosis/diagnosis.ts'
import { registerOperation } from '../diagnosis/register-values.ts'
import { findingsOf } from '../findings.ts'
import { capitalized, seconds, value, withQuotedValues } from '../format.ts'
import type { OperationView } from '../operation-view.ts'
import { countingHeadline } from '../total-sentences.ts'
import { clipped } from '../visible.ts'
import { definition, scrollable } from './blocks.ts'
import { withCode } from './crash-points.ts'
import { markedEvents } from './inside/marks.ts'
import { picture as nodePicture } from './inside/picture.ts'
import { LANES_END, LANES_START } from './lane-labels.ts'
import { type BandColour, lanes } from './lanes.ts'
import { lifeSection } from './life-lines/section.ts'
import { type Content, html, type Markup } from './markup.ts'
import { operationStep, stepList } from './step-list.ts'
import { GAP_ENTRY } from './svg.ts'
import { transactionsPicture } from './transactions.ts'
import { watchTable } from './watch-table.ts'
import { type WitnessWindow, witnessWindow } from './witness-window.ts'

/**
 * If a fault lasted longer than this, the picture includes only its start, because its end would stretch the time axis
 * for little gain.
 */
const FAULT_SHOWN_NS = 5e9
/** In a witness of at most this many operations, each operation gets its own lane, so that no label is cut off. */
const MOST_OWN_LANES = 6
const MOST_OTHERS = 2

export function cause(record: RunRecord, diagnosis: Diagnosis, timings: readonly Markup[], command?: string): Markup {
  const headline = headlineOf(diagnosis.lead.anomaly.name)
  const others = findingsOf(record)
    .slice(1)
    .filter(({ lead }) => headlineOf(lead.anomaly.name) !== headline)
    .map(({ lead: { anomaly } }) => countingHeadline(totalsOf(record), anomaly.name) ?? headlineOf(anomaly.name))
  const also = [...new Set(others)].filter((other) => other !== diagnosis.headline).slice(0, MOST_OTHERS)
  const sentences = [
    ...diagnosisRows(diagnosis).map(({ label, text }, i) =>
      i === 0
        ? html`<dt>${capitalized(label)}</dt><dd class="witness-sentence">${text}</dd>`
        : definition(capitalized(label), record.crashPoints === undefined ? text : withCode(text)),
    ),
    command !== undefined && html`<dt></dt><dd><code class="command" data-folder="./">${command}</code></dd>`,
    also.length > 0 && definition('Also', `${clipped(also.join('. '), 300)}.`),
  ]
  // The remedy stays below what it answers. One kind of damage is enough here, since the timeline has all.
  const beforeNext = diagnosisRows(diagnosis).filter(({ label }) => label !== 'next').length
  const when = timings.length > 0 && definition('When', timings[0])
  return html`<dl class="cause">${sentences.toSpliced(beforeNext, 0, when)}</dl>`
}

export function causePicture(record: RunRecord, history: History, diagnosis: Diagnosis, colour: BandColour): Content {
  const { lead, faults, contradiction, copies } = diagnosis
  if (lead.anomaly.assertion !== undefined) return undefined
  const transactions = transactionsPicture(history, lead.anomaly)
  if (transactions !== undefined) return transactions
  if (lead.anomaly.watch !== undefined) return watchTable(lead.anomaly)
  const life = lifeSection(record, history, lead.anomaly, 'the cause', faults, colour)
  if (life.text !== '') return life
  const also = faults.flatMap(({ startNs = 0, endNs = 0 }) =>
    endNs - startNs > FAULT_SHOWN_NS ? [startNs] : [startNs, endNs],
  )
  const found = witnessWindow(history, lead.anomaly, LANES_START, LANES_END, [
    ...also,
    ...(copies === undefined ? [] : [copies.loss.timeNs]),
  ])
  if (found === undefined) return insideCause(record, history, diagnosis, colour)
  const window: WitnessWindow = { ...found, lanes: witnessOnly(found, history, contradiction?.later.index) }
  const label = `What broke, from ${seconds(window.fromNs)} to ${seconds(window.toNs)}. The sentences above say the same.`
  const steps = window.lanes.flatMap(({ witness }) => witness.map(({ operation }) => operationStep(operation)))
  const hasGap = window.scale.pieces.some(({ folded }) => folded)
  return causeFigure(lanes(window, faults, colour, label, diagnosis), [
    stepList(steps, faults),
    hasGap && html`<figcaption class="key wide-only">${GAP_ENTRY}</figcaption>`,
  ])
}

function causeFigure(timeline: Markup, below: Content): Markup {
  const scrolling = scrollable('What broke, over time', timeline, 'wide-only')
  return html`<figure class="cause-picture">${scrolling}${below}</figure>`
}

/** Draws the roles of the nodes, for an anomaly that involves no client operation. */
function insideCause(record: RunRecord, history: History, { lead, faults }: Diagnosis, colour: BandColour): Content {
  const { inside } = record
  if (inside === undefined) return undefined
  const marked = markedEvents(inside, record, history).filter(({ event }) => event.wrong || event.kind === 'election')
  const steps = marked.map(({ event }) => ({ timeNs: event.timeNs, description: event.sentence }))
  return causeFigure(nodePicture(inside, marked, faults, colour, lead.anomaly), [
    stepList(steps, faults),
    html`<figcaption class="wide-only">Bars are roles, coloured bands are the faults above, and letters are \
<a href="#inside">events inside the nodes</a>.</figcaption>`,
  ])
}

/**
 * Keeps only the operations of the witness. The timeline has the concurrent operations.
 */
function witnessOnly(
  { lanes: all, operations }: WitnessWindow,
  history: History,
  misfit: number | undefined,
): WitnessWindow['lanes'] {
  return all
    .filter(({ witness }) => witness.length > 0)
    .flatMap((lane) =>
      operations.length > MOST_OWN_LANES ? [lane] : lane.witness.map((one) => ({ ...lane, witness: [one] })),
    )
    .sort((a, b) => (a.witness[0]?.number ?? 0) - (b.witness[0]?.number ?? 0))
    .map((lane) => ({
      ...lane,
      witness: lane.witness.map(({ operation, number }) => ({
        number,
        operation: readable(operation, history, misfit),
      })),
      context: [],
    }))
}

/**
 * Rewrites a register operation in readable form, such as 'cas 49 to 54 → saw 11', instead of showing the raw values of
 * the history.
 */
function readable(operation: OperationView, history: History, misfit: number | undefined): OperationView {
  const known = registerOperation(history, operation.index)
  if (known === undefined || operation.outcome !== 'ok') return operation
  const { wrote, saw } = known
  // If no operation was singled out as the contradiction, the page shows the checker's own sentence, which refers to
  // revisions.
  const revision = misfit === undefined ? (wrote ?? saw)?.revision : undefined
  const suffix = revision === undefined ? '' : ` (revision ${revision})`
  return {
    ...operation,
    asked: withQuotedValues(operation.asked),
    result:
      wrote === undefined
        ? `saw ${withQuotedValues(value(saw?.value ?? null, 30))}${operation.index === misfit ? ' ✗' : suffix}`
        : `ok${suffix}`,
  }
}

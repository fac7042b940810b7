/** Builds the summary's sentence, chart and table on outages. */

import type { History } from '../../harness/core/history/history.ts'
import { boundsText, type Outage, requestText } from '../../harness/core/outages/outage.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { faultViews, fromItsBeginning } from '../fault-view.ts'
import { asSentence, count, seconds } from '../format.ts'
import {
  majorityShare,
  outageError,
  outageFaultsSentence,
  outageFaultsText,
  outageLine,
  outageNotes,
  sharedOutages,
} from '../outage-sentences.ts'
import { clipped } from '../visible.ts'
import { px, ticks } from './axis.ts'
import { details, note, scrollable } from './blocks.ts'
import { phasesOf } from './chart-frame.ts'
import { faultLabels } from './fault-labels.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html } from './markup.ts'
import { outageChart, outageChartOf, rateAxis } from './outage-chart.ts'
import { LINEAR, onScale, type SqueezedTime } from './squeezed-time.ts'
import { boxEntry, legend, lineEntry, svgText } from './svg.ts'
import { type Column, table } from './table.ts'

const MOST_ROWS = 12
const RULE =
  'An outage is a time in which clients asked and none succeeded. A client that waits for an answer sends nothing new, so the history gives only bounds.'

export function outageSentences(record: RunRecord, history: History): Content {
  const line = outageLine(record)
  if (line === undefined) return undefined
  const { text, isWarning, outage } = line
  const faults = outage && ` ${outageFaultsSentence(record, outage)}`
  const error = isWarning && outage && outageError(record, history, outage)
  const answer = error && html` The commonest error was <strong>“${clipped(error, 200)}”</strong>.`
  const title = isWarning ? 'Warning, a long outage' : outage ? 'Longest outage' : 'Outages'
  const notes = outageNotes(record).map((each) => ` ${asSentence(clipped(each, 300))}`)
  return html`<p class="outage${isWarning && ' long'}"><b>${title}:</b> ${clipped(text, 400)}.${faults}${answer}${notes}</p>`
}

export function outageFigure(record: RunRecord, history: History, colour: BandColour): Content {
  const chart = outageChartOf(record)
  if (chart === undefined || record.durationNs === 0) return undefined
  const { durationNs, service } = record
  // Clients send nothing while the cluster recovers. Without a mark, that gap would look like an outage.
  const recovery = phasesOf(history).find(({ name }) => name === 'recovery')
  const key = legend([
    html`<span>Successful operations a second:</span>`,
    chart.lost !== undefined && boxEntry('found', 'writes that were later lost'),
    service && [boxEntry('ok', chart.lost === undefined ? 'writes' : 'other writes'), boxEntry('ok reads', 'reads')],
    chart.outages.length > 0 && boxEntry('fail', 'outage'),
    recovery && lineEntry('load-end', 'end of the main phase'),
  ])
  const label = `Successes over ${seconds(durationNs, 1)}, with the faults and the outages`
  const plot = outageChart(chart, label, recovery && recovery.atNs / durationNs)
  return html`${stretchedFigure(record, colour, [plot, rateAxis(record)], key)}${outageTable(record)}`
}

/** Puts a plot of the whole run between the names of the faults and a time axis. The figure fits any width. */
export function stretchedFigure(
  record: RunRecord,
  colour: BandColour,
  plot: Content,
  key: Content,
  scale: SqueezedTime = LINEAR,
): Content {
  const durationNs = scale.shown(record.durationNs)
  const { at, decimals } = ticks(0, (0.95 * durationNs) / 1e9, 6)
  const axis = at.map((time) =>
    svgText(
      'faint',
      { anchor: time === 0 ? 'start' : 'middle', x: `${px((1e11 * time) / durationNs)}%`, y: 13 },
      seconds(scale.real(time * 1e9), decimals),
    ),
  )
  const names = faultLabels(onScale(faultViews(record).map(fromItsBeginning), scale), durationNs, colour)
  const drawn = html`<svg class="plot">${plot}</svg><svg class="times" aria-hidden="true">${axis}</svg>`
  return html`<figure class="served">${names}${drawn}${key}</figure>`
}

function outageTable(record: RunRecord): Content {
  const ofNodes = record.service?.outages.filter(({ node }) => node !== undefined) ?? []
  const rows = [...sharedOutages(record).slice(0, MOST_ROWS), ...ofNodes.slice(0, MOST_ROWS)]
  const columns: readonly Column<Outage>[] = [
    { head: 'Not served', isRowHeader: true, cell: (outage) => clipped(requestText(outage, 's'), 80) },
    { head: 'From', isLabelled: true, isNumber: true, cell: ({ fromNs }) => seconds(fromNs) },
    { head: 'For', isLabelled: true, isNumber: true, cell: boundsText },
    { head: 'Requests', isLabelled: true, isNumber: true, cell: ({ requests }) => count(requests) },
    {
      head: 'With a connected majority',
      isLabelled: true,
      cell: (outage) => majorityShare(record, outage) ?? 'not recorded',
    },
    { head: 'Faults', isLabelled: true, cell: (outage) => clipped(outageFaultsText(record, outage), 200) || 'none' },
  ]
  const body = [note(RULE), scrollable('Outages', table(columns, rows), 'flowing')]
  return rows.length > 0 && details('The longest outages, and those of single nodes', body)
}

/**
 * Builds the markup that the page's script draws the timeline into: the filters, the two canvases, the panel that
 * describes the moment under the cursor, the legends and the data. All of it stays hidden if the script does not run.
 */

import { count } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { details, note } from '../blocks.ts'
import type { ChartData } from '../charts/chart-data.ts'
import { dataBlock } from '../data-block.ts'
import { BAND_COLOURS } from '../lanes.ts'
import { type Content, html, lines, type Markup } from '../markup.ts'
import { boxEntry, legend, legendEntry, lineEntry, operationEntry, WITNESS_END_ENTRY } from '../svg.ts'
import type { PackedTimeline } from './pack.ts'

export type WitnessName = PackedTimeline['anomalies'][number]

const NEAR_ROWS = 5

const ZOOM_BUTTONS = [
  ['-', '−', 'Zoom out'],
  ['+', '+', 'Zoom in'],
  ['left', '←', 'Earlier'],
  ['right', '→', 'Later'],
] as const

const HELP = html`<ul id="timeline-help" class="small soft">\
<li><b>Mouse:</b> click an operation. Drag to zoom, and drag with Shift to pan. After a click, the wheel zooms.</li>\
<li><b>Touch:</b> tap an operation. Pinch to zoom, and drag sideways to pan.</li>\
<li><b>Keys:</b> <kbd>←</kbd> <kbd>→</kbd> move the cursor, <kbd>+</kbd> <kbd>−</kbd> zoom, <kbd>0</kbd> shows all, \
<kbd>n</kbd> <kbd>p</kbd> choose the next or previous operation, and <kbd>k</kbd> shows only its key.</li>\
<li><b>To share this view,</b> send the page with the part of its address from the # on.</li></ul>`

const NO_TIMES = 'This history has no times, so the axis counts its events.'
const BY_LINES = 'The axis shows the order of events, and not time. Each event is named by its line in the file.'

const LINES_TITLE = { logs: 'The nodes’ logs', 'part of the logs': 'The nodes’ logs', events: 'Inside the nodes' }

/** Stands in for the timeline in print and without scripts. */
export const STILL_NOTE = note(
  'The single operations are drawn only on a screen, and only if the browser runs scripts.',
)

export function liveTimeline(data: ChartData, timeline: PackedTimeline, hasCharts: boolean = data.hasTimes): Markup {
  const { held, total, packed } = timeline
  const whole = data.file === undefined ? 'run' : 'history'
  const buttons = [...ZOOM_BUTTONS, ['0', `Whole ${whole}`, `Show the whole ${whole}`]].map(
    ([press, text, label]) => html`<button type="button" data-press="${press}" aria-label="${label}">${text}</button>`,
  )
  const lanesLabel =
    data.file === undefined
      ? 'Every operation by process, below the faults and the leaders'
      : 'The operations in the order of their events'
  const nearest = timeline.anomalies.length === 0 ? 'the first' : 'those nearest to the first witness, its key first'
  const kept = timeline.hasWindows ? `${nearest}; of most windows, only the first message is drawn` : nearest
  const parts = lines(
    html`<div class="filters small" id="keys">${filters(timeline)}<span class="zoom">${buttons}</span></div>`,
    html`<p class="small" id="timeline-sentence"></p><div class="explorer">`,
    html`<figure>${box('lanes', lanesLabel)}${lanesKey(data, timeline)}</figure>`,
    inspector(timeline),
    hasCharts && html`<figure>${box('charts', chartsLabel(data))}${chartsKey(data)}</figure>`,
    html`</div>`,
    held < total && note(`This page holds ${count(held)} of ${count(total)} operations: ${kept}. The history has all.`),
    !data.hasTimes && note(data.file === undefined ? NO_TIMES : BY_LINES),
    details('How to explore', HELP, 'help'),
    dataBlock('chart-data', data),
  )
  return html`<div class="live" id="timeline-data" data-packed="${packed}">${parts}</div>`
}

/** Builds a link that shows the witness of this anomaly on the timeline. */
export function timelineLink(anomaly: WitnessName): Content {
  return (
    anomaly.ops.length > 0 &&
    html`<a class="live-link small" href="#timeline" data-show-witness="${witnessId(anomaly)}">show on the timeline</a>`
  )
}

function witnessId({ name, ops }: WitnessName): string {
  return `${ops[0]}-${ops.at(-1)}-${ops.length}-${name.replace(/\W/g, '').slice(0, 40)}`
}

function filters({ anomalies }: PackedTimeline): Content {
  const witnesses = anomalies.map((anomaly, i) => {
    const text = `${clipped(anomaly.name, 30)}${anomaly.key === undefined ? '' : ` on ${clipped(anomaly.key, 20)}`}`
    return html`<option value="${i}" data-witness="${witnessId(anomaly)}">${text}</option>`
  })
  return [
    anomalies.length > 0 &&
      html`<label>Witness <select id="timeline-witness"><option value="">go to…</option>${witnesses}</select></label>`,
    ['Key', 'Process', 'Node', 'Outcome'].map(
      (name) =>
        html`<label id="timeline-${name.toLowerCase()}-label">${name} <select id="timeline-${name.toLowerCase()}"></select></label>`,
    ),
    html`<label>Text <input type="search" id="timeline-text" size="8"></label>`,
  ]
}

function box(id: string, label: string): Markup {
  const layers = [
    html`<canvas id="${id}-canvas" aria-hidden="true"></canvas>`,
    html`<div class="charts-cursor" id="${id}-cursor" hidden=""></div>`,
    html`<div class="charts-range" id="${id}-range" hidden=""></div>`,
  ]
  const aria = html`aria-roledescription="zoomable chart" aria-label="${label}" aria-describedby="timeline-help"`
  return html`<div class="charts" id="${id}" role="application" tabindex="0" ${aria}>${layers}</div>`
}

function inspector({ lines: source }: PackedTimeline): Markup {
  const rows = Array.from({ length: NEAR_ROWS }, () => html`<button type="button" hidden=""></button>`)
  const parts = lines(
    html`<h3 id="timeline-time">Reading the operations…</h3>`,
    html`<p class="soft" id="charts-reading" role="status"></p>`,
    html`<div id="timeline-detail" role="status"></div>`,
    html`<h4 id="timeline-count">Operations</h4><div id="timeline-near">${rows}</div>`,
    source !== 'none' && [
      html`<h4 id="timeline-log-title">${LINES_TITLE[source]}</h4>`,
      html`<div id="timeline-log" tabindex="0" role="region" aria-labelledby="timeline-log-title"></div>`,
      source === 'part of the logs' && note('The page holds only a part of the logs. The folder nodes has all.'),
    ],
  )
  return html`<div class="inspector">${parts}</div>`
}

function lanesKey({ leaders, witnesses }: ChartData, { hasOrder, damages }: PackedTimeline): Markup {
  const point = html`<path class="line middle" d="M0 6H22"/><circle class="point" cx="11" cy="6" r="3"/>`
  const isAsked = leaders.some(({ spans }) => spans.some(({ term }) => term === undefined))
  return legend([
    boxEntry('ok', 'ok'),
    boxEntry('fail', 'fail'),
    boxEntry('info', 'unknown: may take effect later'),
    damages.map(({ kind, title, isAllowed }) => boxEntry(`is-${kind}`, isAllowed ? `${title} (allowed)` : title)),
    witnesses.length > 0 && [operationEntry('strong', 'in the witness'), WITNESS_END_ENTRY],
    hasOrder && legendEntry(point, 'the order that the checker found; choose a key or an operation'),
    isAsked && html`<span>the leader was sampled twice a second; a new colour is a new leader</span>`,
  ])
}

function chartsLabel({ clocks }: ChartData): string {
  const panels = 'operations per second by outcome (short bursts are cut off), share that ended ok, latency'
  return `Charts on the same time axis: ${panels}${clocks.length === 0 ? '' : ', clocks'}`
}

function chartsKey({ cloud, clocks }: ChartData): Markup {
  const points =
    cloud.count < cloud.of
      ? `${count(cloud.count)} of ${count(cloud.of)} operations drawn as points; counts and lines are exact`
      : 'a point is an operation'
  return legend([
    lineEntry('middle', 'median'),
    lineEntry('p95', '95th percentile'),
    lineEntry('max', 'longest'),
    html`<span>${points}</span><span>the charts ignore the filters and cut off short bursts</span>`,
    clocks.some(({ clock }) => clock === 'wall') && html`<span>wall clocks are dashed</span>`,
    clocks.map(({ node, clock }, i) => boxEntry(`strip-${i % BAND_COLOURS}`, `${clock} clock of ${node}`)),
  ])
}

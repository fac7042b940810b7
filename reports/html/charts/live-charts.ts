/**
 * Builds the markup that the page's script draws its charts into: the canvas, the buttons, the legend and the data. All
 * of it stays hidden if the script does not run.
 */

import { count } from '../../format.ts'
import { dataBlock } from '../data-block.ts'
import { type Content, html, lines, type Markup, NEWLINE } from '../markup.ts'
import { boxEntry, legend, lineEntry, WITNESS_END_ENTRY } from '../svg.ts'
import type { ChartData } from './chart-data.ts'

const FAULT_COLOURS = 6

const BUTTONS = [
  ['+', '+', 'Show less time'],
  ['-', '−', 'Show more time'],
  ['left', '←', 'Earlier'],
  ['right', '→', 'Later'],
  ['0', 'Whole run', 'Show the whole run'],
] as const

const HELP = html`<p id="charts-help">Drag over a stretch to enlarge it; Shift and drag moves. \
In focus: <kbd>←</kbd> <kbd>→</kbd> read along, <kbd>+</kbd> <kbd>−</kbd> or the wheel zoom, \
<kbd>0</kbd> shows all.</p>`

const READING = html`<p class="charts-reading" id="charts-reading" role="status">Point at a moment, or move to it \
with the arrow keys, to read what happened then. The chart cuts off short bursts of operations.</p>`

const LAYERS = [
  html`<canvas id="charts-canvas" aria-hidden="true"></canvas>`,
  html`<div class="charts-cursor" id="charts-cursor" hidden=""></div>`,
  html`<div class="charts-range" id="charts-range" hidden=""></div>`,
]

export function liveCharts(data: ChartData): Markup {
  const buttons = BUTTONS.map(
    ([press, text, label]) => html`<button type="button" data-press="${press}" aria-label="${label}">${text}</button>`,
  )
  const aria = html`aria-roledescription="zoomable charts" aria-label="${labelOf(data)}" aria-describedby="charts-help"`
  return html`<figure class="live">
<div class="charts-bar">${lines(buttons, HELP)}</div>
<div class="charts" id="charts" role="application" tabindex="0" ${aria}>${LAYERS}</div>
${READING}
${key(data)}
${dataBlock('chart-data', data)}
</figure>`
}

function labelOf({ endNs, leaders, clocks }: ChartData): string {
  const panels = [
    'operations per second by outcome (short bursts are cut off)',
    'share that ended ok',
    'latency',
    ...(leaders.length === 0 ? [] : ['leader']),
    ...(clocks.length === 0 ? [] : ['clocks']),
  ]
  const subject = `The whole run of ${(endNs / 1e9).toFixed(1)} seconds on one time axis`
  return `${subject}, over the faults: ${panels.join(', ')}. The tables below have the totals.`
}

function key({ cloud, leaders, clocks, witnesses }: ChartData): Content {
  const points =
    cloud.count < cloud.of
      ? `${count(cloud.count)} of ${count(cloud.of)} operations drawn as points; counts and lines are exact`
      : 'a point is an operation; latency is logarithmic'
  return legend([
    boxEntry('ok', 'ok'),
    boxEntry('fail', 'fail'),
    boxEntry('info', 'unknown (info)'),
    lineEntry('middle', 'median'),
    lineEntry('p95', '95th percentile'),
    lineEntry('max', 'longest'),
    NEWLINE,
    html`<span>${points}</span>`,
    leaders.length > 0 && boxEntry('leads', 'leads, as asked twice a second or seen inside'),
    clocks.map(({ node, clock }, i) => boxEntry(`strip-${i % FAULT_COLOURS}`, `${clock} clock of ${node}`)),
    witnesses.length > 0 && WITNESS_END_ENTRY,
  ])
}

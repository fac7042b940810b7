/**
 * Builds the section on the whole run. It has the timeline that the page's script draws, and static charts of
 * throughput and latency for printing and for browsers without scripts. The static charts are drawn from bins, so their
 * size does not depend on the length of the history.
 */

import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { NamedDamage } from '../damage.ts'
import type { FaultView } from '../fault-view.ts'
import { count, duration, seconds } from '../format.ts'
import { caughtAt, type RunLog } from '../log-window.ts'
import { anomaliesOf, distinctAnomalies } from '../run-sentences.ts'
import { px, scaleTop, ticks } from './axis.ts'
import { type Bins, binsOf, type Percentiles } from './bins.ts'
import { card } from './blocks.ts'
import { type Frame, framed, frameOf, phasesOf, valueAxis } from './chart-frame.ts'
import { chartData } from './charts/chart-data.ts'
import { axisTime } from './charts/times.ts'
import { timingSentences } from './damage.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html, joined, lines, type Markup, NEWLINE } from './markup.ts'
import { boxEntry, legend, lineEntry, path, WITNESS_END_ENTRY } from './svg.ts'
import { liveTimeline, STILL_NOTE } from './timeline/controls.ts'
import { packTimeline } from './timeline/pack.ts'

const MOST_FOUND_MARKS = 40

/** `runLog` holds the nodes' log lines, if the nodes keep logs. */
export function overview(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  damages: readonly NamedDamage[],
  runLog?: RunLog,
): Markup {
  if (history.length === 0)
    return card('run', 'Timeline', [NEWLINE, html`<p class="soft">No operation was recorded.</p>`])
  const lastNs = axisTime(history)(history.length - 1)
  const endNs = Math.max(1000, record.durationNs, lastNs, ...faults.map(({ endNs: healedNs = 0 }) => healedNs))
  // Extend the time axis a little, because many anomalies are marked at the final reads, and those markers need room.
  const data = chartData(record, history, faults, colour, Math.round(endNs * 1.025), damages)
  // The rates and latencies of ordeal's own operations say nothing about a service.
  const hasCharts = data.hasTimes && record.app === undefined
  const timings = timingSentences(damages, faults)
  return card('run', 'Timeline', [
    NEWLINE,
    timings.length > 0 && html`<div class="timings small">${timings}</div>`,
    liveTimeline(data, packTimeline(record, history, runLog, damages), hasCharts),
    html`<div class="still">${hasCharts && charts(record, history, faults, colour, endNs)}${STILL_NOTE}</div>`,
  ])
}

function charts(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  endNs: number,
): Markup {
  const bins = binsOf(history, endNs)
  const phases = phasesOf(history)
  const rateFrame = frameOf(faults, endNs, 150)
  const latencyFrame = frameOf(faults, endNs, 120)
  const binLength = duration(bins.binNs)
  const rateLabel =
    `Operations per second: stacked by outcome, in bins of ${binLength} over ${seconds(endNs, 1)}. ` +
    'The tables below have the totals.'
  const latencyLabel =
    `Latency of operations that ended ok: median, 95th percentile and longest per bin of ${binLength}, ` +
    'on a logarithmic axis.'
  const ratePlot = [rates(bins, rateFrame), foundMarks(record, history, rateFrame), hovers(bins, rateFrame)]
  const rateKey = legend([
    boxEntry('ok', 'ok'),
    boxEntry('fail', 'fail'),
    boxEntry('info', 'unknown (info)'),
    html`<span>operations per second, in bins of ${binLength}; short bursts are cut off</span>`,
    anomaliesOf(record).length > 0 && WITNESS_END_ENTRY,
  ])
  const figure = (frame: Frame, label: string, plot: Content, key: Markup) =>
    html`<figure>${lines(framed(frame, faults, phases, colour, label, plot), key)}</figure>`
  const measured = bins.latency.some((latency) => latency !== undefined)
  return lines(
    figure(rateFrame, rateLabel, ratePlot, rateKey),
    measured && figure(latencyFrame, latencyLabel, latencies(bins, latencyFrame), LATENCY_KEY),
  )
}

const LATENCY_KEY = legend([
  lineEntry('p50', 'median'),
  lineEntry('p95', '95th percentile'),
  lineEntry('max', 'longest'),
  html`<span>latency of operations that ended ok, logarithmic</span>`,
])

function rates({ binNs, ok, fail, info }: Bins, frame: Frame): Markup {
  const perSecond = 1e9 / binNs
  const sums = ok.map((number, i) => (number + (fail[i] ?? 0) + (info[i] ?? 0)) * perSecond)
  const most = Math.max(1, scaleTop([...sums]))
  const y = (rate: number) => frame.bottom - Math.min(1, rate / most) * (frame.plotHeight - 6)
  const { at, decimals } = ticks(0, most, 4)
  const marks = at
    .filter((rate) => rate > 0)
    .map((rate) => ({ y: y(rate), label: decimals === 0 ? count(rate) : rate.toFixed(decimals) }))
  const zero = new Float64Array(ok.length)
  const okTop = ok.map((number) => number * perSecond)
  const failTop = okTop.map((rate, i) => rate + (fail[i] ?? 0) * perSecond)
  return joined(
    valueAxis(frame, marks, 'ops/s'),
    path('ok', area(zero, okTop, binNs, frame, y)),
    path('fail', area(okTop, failTop, binNs, frame, y)),
    path('info', area(failTop, sums, binNs, frame, y)),
  )
}

/**
 * Returns the SVG path of the area between two step curves, with one closed outline for each range of bins in which
 * they differ.
 */
function area(low: Float64Array, high: Float64Array, binNs: number, frame: Frame, y: (rate: number) => number): string {
  const edge = (bin: number) => px(frame.x(Math.min(bin * binNs, frame.endNs)))
  let path = ''
  for (let i = 0; i < high.length; i++) {
    if (high[i] === low[i]) continue
    const first = i
    path += `M${edge(i)} ${px(y(high[i] as number))}`
    while (i + 1 < high.length && high[i + 1] !== low[i + 1]) path += `H${edge(++i)}V${px(y(high[i] as number))}`
    path += `H${edge(i + 1)}`
    for (let back = i; back >= first; back--) path += `V${px(y(low[back] as number))}H${edge(back)}`
    path += 'Z'
  }
  return path
}

function hovers({ binNs, ok, fail, info }: Bins, frame: Frame): Content {
  return [...ok].map((number, i) => {
    const x = frame.x(Math.min(i * binNs, frame.endNs))
    const width = frame.x(Math.min((i + 1) * binNs, frame.endNs)) - x
    if (width <= 0) return undefined
    const box = html`x="${px(x)}" y="${frame.top}" width="${px(width)}" height="${frame.plotHeight}"`
    const tooltip = `${seconds(i * binNs)}: ${number} ok, ${fail[i] ?? 0} fail, ${info[i] ?? 0} unknown`
    return html`<rect class="hover" ${box}><title>${tooltip}</title></rect>`
  })
}

/** Draws a mark at the end of each witness, which is when the anomaly became visible. */
function foundMarks(record: RunRecord, history: History, frame: Frame): Content {
  return distinctAnomalies(record)
    .slice(0, MOST_FOUND_MARKS)
    .map(({ anomaly }) => {
      const at = caughtAt(history, anomaly)
      if (at === undefined) return undefined
      const x = frame.x(at)
      return html`<g><title>${anomaly.name}</title><path class="found" d="M${px(x - 5)} ${frame.top - 7}h10l-5 9Z"/></g>`
    })
}

function latencies({ binNs, latency }: Bins, frame: Frame): Markup {
  const known = latency.filter((lengths) => lengths !== undefined)
  const low = 10 ** Math.floor(Math.log10(Math.max(1, Math.min(...known.map(({ p50 }) => p50)))))
  const high = 10 ** Math.ceil(Math.log10(Math.max(10 * low, ...known.map(({ max }) => max))) - 1e-9)
  const decades = Math.round(Math.log10(high / low))
  const y = (lengthNs: number) =>
    frame.bottom - (Math.log10(Math.max(low, lengthNs) / low) / decades) * frame.plotHeight
  const marks = Array.from({ length: decades + 1 }, (_, i) => low * 10 ** i).map((at) => ({
    y: y(at),
    label: duration(at),
  }))
  const line = (name: keyof Percentiles) => {
    let path = ''
    latency.forEach((lengths, i) => {
      if (lengths === undefined) return
      const from = px(frame.x(i * binNs))
      const to = px(frame.x(Math.min((i + 1) * binNs, frame.endNs)))
      path += `${latency[i - 1] === undefined ? 'M' : 'L'}${from} ${px(y(lengths[name]))}H${to}`
    })
    return html`<path class="line ${name}" d="${path}"/>`
  }
  return html`${valueAxis(frame, marks, '')}${line('max')}${line('p95')}${line('p50')}`
}

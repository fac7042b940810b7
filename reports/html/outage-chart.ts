/** Draws the successes of a run over time, with its faults shaded and its outages marked. The chart stretches to any box. */

import type { OutageChart } from '../../harness/core/outages/outage.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { lossTimesOf, totalsOf } from '../../harness/core/results/totals.ts'
import { faultViews, fromItsBeginning } from '../fault-view.ts'
import { sharedOutages } from '../outage-sentences.ts'
import { px, scaleTop, ticks } from './axis.ts'
import { BAND_COLOURS } from './lanes.ts'
import { type Content, html, type Markup } from './markup.ts'
import { path, svgText } from './svg.ts'

const WIDTH = 1000
/** Outages shorter than this many ns are not marked on the chart, since they would distract from the long ones. */
const MARKED_NS = 5e8
/** The chart is 100 units high. The marks of outages lie below the base line. */
const [TOP, BASE] = [14, 88]

/** Returns the counts in each slice of the run, and the count at the top of the chart. A run without a steady load has only its losses. */
function slicesOf(record: RunRecord) {
  const { service, results, durationNs } = record
  const lost = new Array<number>(service?.successes.write.length ?? 100).fill(0)
  for (const [timeMs, count] of Object.entries(lossTimesOf(results, totalsOf(record).lost?.count) ?? {})) {
    const slice = Math.min(lost.length - 1, Math.floor((lost.length * Number(timeMs) * 1e6) / durationNs))
    lost[slice] = (lost[slice] ?? 0) + count
  }
  const { write = lost, read = [] } = service?.successes ?? {}
  const all = write.map((count, i) => count + (read[i] ?? 0))
  return { all, write, lost, most: Math.max(1, scaleTop(all), ...lost) }
}

/** Labels the chart's height, in operations a second. */
export function rateAxis(record: RunRecord): Content {
  const { all, most } = slicesOf(record)
  const peak = (most * all.length * 1e9) / record.durationNs
  const { at, decimals } = ticks(0, peak, 3)
  return at.map((rate) => {
    const y = `${px(BASE + 3 - ((BASE - TOP) * rate) / peak)}%`
    return svgText('faint', { anchor: 'end', x: -6, y }, `${rate.toFixed(decimals)}/s`)
  })
}

/** Returns the chart's shapes as plain data, for reuse in a suite's table. It is undefined if there is nothing to draw. */
export function outageChartOf(record: RunRecord): OutageChart | undefined {
  const { all, write, lost, most } = slicesOf(record)
  const hasLoss = lost.some(Boolean)
  if (record.service === undefined && !hasLoss) return undefined
  const heights = (counts: readonly number[]) =>
    counts.map((count) => Math.ceil(((BASE - TOP) * Math.min(count, most)) / most)).join(' ')
  const x = (timeNs: number) => Math.round((WIDTH * timeNs) / Math.max(1, record.durationNs))
  const span = (fromNs: number, toNs: number) => [x(fromNs), Math.max(2, x(toNs) - x(fromNs))] as const
  const kinds = Map.groupBy(faultViews(record).map(fromItsBeginning), ({ summary }) => summary.type)
  return {
    all: heights(all),
    writes: heights(write),
    ...(hasLoss && { lost: heights(lost) }),
    faults: [...kinds.values()].map((faults) =>
      faults.flatMap(({ startNs, endNs = 0 }) => (startNs === undefined ? [] : [span(startNs, endNs)])),
    ),
    outages: sharedOutages(record)
      .filter(({ fromNs, toNs }, i) => i === 0 || toNs - fromNs >= MARKED_NS)
      .map(({ fromNs, toNs }) => span(fromNs, toNs)),
  }
}

/** The style sheet gives the class `service` its size. A dashed line marks `loadEnd`, which is a fraction of the run. */
export function outageChart(
  { all, writes, lost, faults, outages }: OutageChart,
  label: string,
  loadEnd?: number,
): Markup {
  const boxes = (spans: OutageChart['outages'], top: number, bottom: number) =>
    [...new Set(spans.map(([x, width]) => `M${x} ${top}h${width}V${bottom}H${x}Z`))].join('')
  const area = (heights: string) =>
    `M0 ${BASE}${heights
      .split(' ')
      .map((height, _, { length }) => `V${BASE - Number(height)}h${WIDTH / length}`)
      .join('')}V${BASE}Z`
  const layers = [
    faults.map((spans, i) => path(`band-${i % BAND_COLOURS}`, boxes(spans, 0, BASE))),
    [path('ok reads', area(all)), path('ok', area(writes)), path('axis', `M0 ${BASE}H${WIDTH}`)],
    lost !== undefined && path('found', area(lost)),
    loadEnd !== undefined && path('line load-end', `M${px(WIDTH * loadEnd)} 0V${BASE}`),
    path('fail', boxes(outages, BASE + 3, 100)),
  ]
  return html`<svg class="service" viewBox="0 0 ${WIDTH} 100" preserveAspectRatio="none" role="img" aria-label="${label}">${layers}</svg>`
}

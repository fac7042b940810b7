/** Extracts what a suite's page shows of a run, since the suite keeps the files of only a few runs. */

import { crashesOf, crashText, type WithCrashes } from '../../reports/crash-sentences.ts'
import { outageChartOf } from '../../reports/html/outage-chart.ts'
import { outageFaultsText, outageLine, sharedOutages, suspensionNotes } from '../../reports/outage-sentences.ts'
import { riskLines } from '../../reports/risk-sentences.ts'
import { damagesOf } from '../../reports/total-sentences.ts'
import { boundsText, LONG_OUTAGE, requestText } from '../core/outages/outage.ts'
import type { OpCounts, RunRecord } from '../core/results/record.ts'
import type { RunFigures } from '../core/results/suite-result.ts'
import { totalsOf } from '../core/results/totals.ts'

export function figuresOfRun(record: RunRecord): RunFigures {
  const [[longest], line, chart] = [sharedOutages(record), outageLine(record), outageChartOf(record)]
  const [untestedLimit] = suspensionNotes(record)
  const failovers = record.effort?.failovers
  const outage = longest && {
    leastNs: longest.leastNs,
    length: boundsText(longest),
    cause: `no ${requestText(longest)} succeeded, with ${outageFaultsText(record, longest) || 'no fault'}`,
  }
  return {
    ...(damagesOf(record).length > 0 && { totals: totalsOf(record) }),
    operations: operationsIn([record.counts.all]),
    ...(failovers !== undefined && { failovers }),
    ...(line && { outage: outage ?? null }),
    ...(longest && record.conditions && 2 * (longest.majorityNs ?? 0) < longest.leastNs && { lackedMajority: true }),
    ...longOutageOf(record),
    ...(line?.isWarning && { warning: line.text }),
    ...(untestedLimit && { untestedLimit }),
    ...(record.notChecked && { notChecked: record.notChecked }),
    ...((record.risks ?? record.riskTrials) && { risks: riskLines(record) }),
    ...crashFigures([record]),
    ...(chart && { chart }),
  }
}

export function crashFigures(records: readonly WithCrashes[]): Pick<RunFigures, 'crashes'> {
  const all = records.flatMap((record) =>
    crashesOf(record).map((crash) => ({ name: crash.name, text: crashText(crash, record) })),
  )
  const crashes = all.filter(({ name }, i) => all.findIndex((each) => each.name === name) === i)
  return crashes.length === 0 ? {} : { crashes }
}

function longOutageOf(record: RunRecord): Pick<RunFigures, 'longOutageMs'> {
  const result = record.results.find(({ anomalies }) => anomalies.some(({ name }) => name === LONG_OUTAGE))
  if (result === undefined) return {}
  const limitNs = (record.scenario.maxOutageMs ?? 0) * 1e6
  const lengthsMs = sharedOutages(record).flatMap(
    ({ fromNs, toNs, leastNs, mostNs = toNs - fromNs, majorityNs = 0 }) =>
      majorityNs > limitNs ? (majorityNs + mostNs - leastNs) / 1e6 : [],
  )
  // The record keeps only the longest outages, which may all have lacked a majority.
  return { longOutageMs: Math.ceil(Math.max(Number(result.stats['longestMs'] ?? 0), ...lengthsMs)) }
}

export function operationsIn(counts: readonly OpCounts[]): number {
  return counts.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0)
}

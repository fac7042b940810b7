/** Says how long the requests of the workload `eventually` took to have their effects. */
import { effectFiguresOf } from '../harness/core/eventually.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { seconds } from './format.ts'
import type { Row } from './labelled-rows.ts'

/** Returns no rows for other workloads, or for a service, whose delays would only measure ordeal's holds and reads. */
export function effectRows(record: RunRecord): readonly Row[] {
  if (record.app !== undefined) return []
  const { delayMs } = effectFiguresOf(record.results) ?? {}
  const [median, p99, longest] = delayMs ? [delayMs.median, delayMs.p99, delayMs.longest].map(delayText) : []
  const watched = watchedText(record)
  return [
    ...(delayMs ? [{ label: 'delay', text: `median ${median}, 99th percentile ${p99}, longest ${longest}` }] : []),
    ...(watched === undefined ? [] : [{ label: 'watched', text: watched }]),
  ]
}

/** Says how long ordeal waited for requests to be processed, since the verdict does not cover what a queue redelivers later. */
function watchedText({ results, faults }: RunRecord): string | undefined {
  const { watchedMs, lost } = effectFiguresOf(results) ?? {}
  if (watchedMs === undefined) return undefined
  const since = faults.some(({ phases }) => phases.applied !== undefined) ? 'the last fault' : 'the main phase'
  const advice = lost === 0 ? '' : '; a longer redelivery timer could explain the loss (--set quiet=TIME waits longer)'
  return `for ${delayText(watchedMs)} after ${since}${advice}`
}

function delayText(delayMs: number): string {
  return delayMs < 1000 ? `${delayMs} ms` : seconds(delayMs * 1e6, 1)
}

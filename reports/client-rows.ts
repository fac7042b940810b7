/** Says how the user's client programs fared, in the same words for the terminal and the page. */
import { formatDurationMs } from '../harness/core/duration.ts'
import {
  CLIENT_CHECKER,
  CLIENT_LOGS,
  PRODUCER_CHECKER,
  type ProducerFigures,
} from '../harness/core/results/client-record.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { mergeVerdicts } from '../harness/core/verdict.ts'
import { WORKLOADS } from '../harness/workloads/index.ts'
import { keyName } from '../harness/workloads/numbered-keys.ts'
import { count, counted } from './format.ts'
import type { Row } from './labelled-rows.ts'
import { clipped } from './visible.ts'

const COMMAND_LENGTH = 120

/** Returns a row for each producer, one on the crashes and replacements of all programs, and the workload's caveat. */
export function clientRows(record: RunRecord): readonly Row[] {
  const { clientPrograms, scenario } = record
  if (clientPrograms === undefined) return []
  const { crashes, replacements } = clientPrograms
  const { producers = [], clientRecoveryMs } = scenario
  const isKept = clientRecoveryMs !== undefined
  const caveat = WORKLOADS.find(({ name }) => name === scenario.workload)?.caveat
  const parts = [
    `${counted(crashes, 'crash', 'crashes')}, ${counted(replacements, 'replacement')}`,
    ...(isKept ? [`${formatDurationMs(clientRecoveryMs)} to recover`] : []),
    ...(!isKept && replacements > 0 ? ['see --keep-client'] : []),
    `stderr in ${CLIENT_LOGS}/`,
  ]
  return [
    ...producers.map((command, i) => ({
      label: keyName(i),
      text: `${clipped(command, COMMAND_LENGTH)}: ${resultOf(record, keyName(i))}`,
    })),
    { label: 'clients', text: parts.join('; ') },
    ...(caveat === undefined ? [] : [{ label: 'note', text: caveat }]),
  ]
}

function resultOf({ results }: RunRecord, key: string): string {
  const statsOf = (name: string) => results.find(({ checker }) => checker === name)?.stats[key]
  const figures = statsOf(PRODUCER_CHECKER) as ProducerFigures | undefined
  if (figures === undefined) return 'not judged'
  const state = statsOf(CLIENT_CHECKER)
  // A doubt about the whole run, such as a fault that never took effect, holds for each producer.
  const isDoubted = results.some(
    ({ checker, verdict }) => verdict === 'unknown' && checker !== PRODUCER_CHECKER && checker !== CLIENT_CHECKER,
  )
  const verdict = mergeVerdicts([
    figures.verdict,
    results.some(({ anomalies }) => anomalies.some((anomaly) => anomaly.key === key)) ? 'invalid' : 'valid',
    state === 'recovered' && !isDoubted ? 'valid' : 'unknown',
  ])
  const { acknowledged, late, lost, duplicated, reordered } = figures
  const counts = [
    `${count(acknowledged)} acknowledged${late > 0 ? ` (${count(late)} late)` : ''}`,
    lost === null ? 'not read to the end' : `${count(lost)} lost`,
    `${count(duplicated)} duplicated`,
    `${count(reordered)} reordered`,
  ]
  return `${verdict}${state === 'stuck' || state === 'crashed' || state === 'hanging' ? `, ${state}` : ''}; ${counts.join(', ')}`
}

/**
 * Suggests next steps after a run that did not end as desired. The hints follow from the record alone, and never guess
 * at causes.
 */
import { LENGTH_CHECKER, type RunRecord } from '../../harness/core/results/record.ts'
import { remediesFor } from '../doubt-sentences.ts'
import { anomaliesOf, outcomeOf } from '../run-sentences.ts'

export function hints(record: RunRecord): readonly string[] {
  if (outcomeOf(record) === 'good') return []
  const found: string[] = []
  const { version, attached } = record.scenario
  const isReal =
    version !== undefined ||
    attached !== undefined ||
    (record.versions['image'] ?? record.versions['servers']) !== undefined
  // A run that was cut off before it wrote its record has no versions, so nothing says where it ran.
  const isSimulated = !isReal && Object.keys(record.versions).length > 0
  const isShort = record.results.some(({ checker }) => checker === LENGTH_CHECKER)
  if (record.verdict === 'invalid') {
    if (isSimulated && !isShort && record.interruptedNs === undefined) {
      const makesSure = record.replay.startsWith('ordeal run') && record.confirmation?.reruns === undefined
      found.push(
        `The simulator repeats this run exactly: the replay shows the same witness${makesSure ? '. --confirm 1 verifies it' : ''}.`,
      )
    }
    if (isReal && record.confirmation?.reruns === undefined) {
      found.push(
        'On real nodes a seed repeats the planned faults, not the exact timing, so a re-run may pass. --confirm 3 re-runs ' +
          'three times, reports how often the anomaly occurs, and packs everything into one file.',
      )
    }
    if (anomaliesOf(record).every(({ anomaly }) => anomaly.whiteBox === true)) {
      found.push('No client saw this. The evidence comes from inside the nodes.')
    }
  }
  return [...found, ...remediesFor(record)]
}

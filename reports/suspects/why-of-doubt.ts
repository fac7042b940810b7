import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { neededSentences } from '../needed-parts.ts'
import { givenSettingsSentences, NO_CAUSE, suspectsText } from './circumstances.ts'
import { isBeforeFaults, periodOfDoubt } from './finding-period.ts'

/** Returns what came before a finding that leaves the verdict unknown. The text is empty if the run had no fault and no setting. */
export function whyOfDoubt(record: RunRecord, finding: Doubt): string {
  const needed = neededSentences(record)
  if (needed !== undefined) return needed
  const period = periodOfDoubt(record, finding)
  const suspects = suspectsText(record, period)
  const sentences = [...suspects.sentences, ...suspects.rest]
  return [
    ...(sentences.length === 0 ? [] : [NO_CAUSE, ...sentences]),
    ...(isBeforeFaults(record, period) ? ['This happened before the first fault.'] : []),
    ...givenSettingsSentences(record, []),
  ].join(' ')
}

/** Explains an anomaly. Only a trace, a cited promise or an experiment names a cause. Everything else is an observation. */
import { spelledOut } from '../../harness/core/plain-words.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { neededSentences } from '../needed-parts.ts'
import { givenSettingsSentences, NO_CAUSE, type SuspectsText } from '../suspects/circumstances.ts'
import { downSentences } from '../suspects/dropped-data.ts'
import { isBeforeFaults } from '../suspects/finding-period.ts'
import type { FindingPeriod } from '../suspects/suspect-faults.ts'
import { crashSentences, monitorSentences } from './evidence-sentences.ts'
import { defectSentences } from './setting-sentences.ts'

export type Grounds = {
  readonly period: FindingPeriod
  readonly suspects: SuspectsText
  readonly evidence: readonly string[]
  readonly promises: readonly string[]
}

export function whyOfAnomaly(
  record: RunRecord,
  lead: Anomaly,
  { period, suspects, evidence, promises }: Grounds,
): string {
  const { scenario, inside } = record
  const needed = neededSentences(record)
  if (needed !== undefined) return [needed, lead.cause ?? [], evidence, promises].flat().join(' ')
  // The sentence that names a deliberately planted bug is not evidence, so it does not count as an explanation.
  const isAllowed = promises.length > defectSentences(scenario).length
  const isExplained = evidence.length > 0 || isAllowed || lead.cause !== undefined
  const prelude = inside?.prelude?.map(spelledOut) ?? []
  const observed = [...prelude, ...suspects.sentences]
  // For a user's own configuration, the sentence about the settings comes first, because the user can act on it.
  const isOwn = (scenario.configuration ?? scenario.attached) !== undefined
  const sentences = [
    ...(lead.cause === undefined ? [] : [lead.cause]),
    ...(isOwn ? promises : []),
    ...(isExplained ? suspects.sentences : observed.length + suspects.rest.length > 0 ? [NO_CAUSE, ...observed] : []),
    ...downSentences(record, lead.name),
    ...(isBeforeFaults(record, period) ? ['This case happened before the first fault.'] : []),
    ...evidence,
    ...(isExplained ? prelude : []),
    ...(evidence.length === 0 && lead.ops.length > 0 && !lead.whiteBox ? monitorSentences(record) : []),
    ...crashSentences(record, lead),
    ...(isOwn ? [] : promises),
    ...suspects.rest,
  ]
  return [...sentences, ...givenSettingsSentences(record, sentences)].join(' ')
}

/** Explains a finding. Only a trace, a cited promise or an experiment names a cause. Everything else is an observation. */
import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import { spelledOut } from '../../harness/core/plain-words.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { neededSentences } from '../needed-parts.ts'
import { givenSettingsSentences, NO_CAUSE, type SuspectsText, suspectsText } from './circumstances.ts'
import { downSentences } from './dropped-data.ts'
import { crashSentences, monitorSentences } from './evidence-sentences.ts'
import { periodOfDoubt } from './finding-period.ts'
import { defectSentences } from './setting-sentences.ts'
import type { FindingPeriod } from './suspect-faults.ts'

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

/** Returns true if the run has faults, but the finding had shown before the first one began. */
export function isBeforeFaults({ faults }: RunRecord, { toNs }: FindingPeriod): boolean {
  return faults.length > 0 && faults.every(({ phases }) => (phases.planned ?? 0) > toNs)
}

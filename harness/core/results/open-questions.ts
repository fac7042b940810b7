/** Finds what a run left undecided. A suite excuses a run only if no answer to those questions could make it fail. */
import { type Doubt, doubtsOf, isFinding } from '../doubts/doubt.ts'
import type { CheckResult } from '../verdict.ts'
import type { RunRecord } from './record.ts'
import type { ScriptRecord } from './script-record.ts'

export type CheckedRecord = Pick<ScriptRecord, 'results' | 'verdict'> & {
  readonly facts?: ScriptRecord['facts']
  readonly stopped?: RunRecord['stopped'] | string
}

export type OpenQuestion = Pick<Doubt, 'sentence' | 'mayBe'>

/** Findings are left out, because they say what ordeal saw. `isCutShort` says that a directed scenario did not run all its forms. */
export function openQuestions(records: readonly CheckedRecord[], isCutShort = false): readonly OpenQuestion[] {
  const isOpen = (record: CheckedRecord) => record.verdict === 'unknown' && !doubtsOf(record).some(isFinding)
  return [
    ...records.flatMap(({ results }) => results.flatMap(questionsOf)),
    ...records.flatMap((record) => whyUnfinished(record) ?? []).map((sentence) => ({ sentence })),
    ...(isCutShort || records.some(isOpen) ? [{ sentence: 'not every form was decided' }] : []),
  ]
}

function questionsOf({ checker, verdict, isMonitor, reason, doubts = [] }: CheckResult): readonly OpenQuestion[] {
  if (isMonitor || !(verdict === 'unknown' || (verdict === 'invalid' && reason !== undefined))) return []
  const open = doubts.length === 0 ? [{ sentence: reason }] : doubts.filter((doubt) => !isFinding(doubt))
  return open.map((each) => ({ ...each, sentence: `the check ${checker} is incomplete: ${each.sentence}` }))
}

function whyUnfinished({ stopped, facts = [] }: CheckedRecord): string | undefined {
  if (typeof stopped === 'object') return 'the run stopped at its first violation'
  if (stopped !== undefined) return `the scenario stopped early (${stopped})`
  const fact = facts.find(({ kind, status }) => status === 'unknown' || (kind === 'reached' && status === 'refuted'))
  return fact && `the fact ${fact.name} was not proved`
}

/**
 * Summarises a run or a directed scenario for a suite's result: whether it passed and, if not, its cause and the
 * operations that show the failure.
 */
import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import type { FormAttempts } from '../../reports/form-attempts.ts'
import { storedReasonsOf } from '../../reports/run-sentences.ts'
import { formText } from '../../reports/text/guarantees.ts'
import { witnessLines } from '../../reports/text/witness.ts'
import { clipped } from '../../reports/visible.ts'
import type { History } from '../core/history/history.ts'
import { brokenIn, expectedText, isExpected } from '../core/results/expectation.ts'
import type { RunRecord } from '../core/results/record.ts'
import { outcomeWord, type ScriptRecord } from '../core/results/script-record.ts'
import type { Failure, JudgedRun } from '../core/results/suite-result.ts'
import type { Expectation } from '../core/scenario.ts'
import type { Verdict } from '../core/verdict.ts'

const CAUSE_LENGTH = 800
const WITNESS_LENGTH = 4_000

/**
 * The verdict of one seed, before it is compared with the expected one. `kinds` holds the names of the anomalies found
 * and of a directed scenario's violated assertions.
 */
export type Found = { readonly seed: number; readonly verdict: Verdict; readonly kinds: readonly string[] }

export type CellRun = JudgedRun & Pick<Found, 'kinds'>

export function statusOfRun(
  { verdict, kinds }: Found,
  expected: Expectation = { verdict: 'valid' },
): JudgedRun['status'] {
  if (isExpected(expected, verdict, kinds)) return 'passed'
  return verdict === 'unknown' ? 'unknown' : 'failed'
}

/**
 * Marks a run as passed, failed or unknown by comparing its verdict with the expected one. Only if it did not pass,
 * `explain` is called to describe the failure.
 */
export function judgedRun(found: Found, expected: Expectation | undefined, explain: () => Failure): CellRun {
  const status = statusOfRun(found, expected)
  if (status === 'passed') return { ...found, status }
  const { cause, witness, ...rest } = explain()
  const missed = expected && `Expected ${expectedText(expected)}, but the verdict is ${found.verdict}.`
  const failure = {
    ...rest,
    cause: clipped(`${missed ?? ''} ${cause}`.trim(), CAUSE_LENGTH),
    witness: clipped(witness, WITNESS_LENGTH),
  }
  return { ...found, status, failure }
}

export function failureOfRun(record: RunRecord, history: History): Failure {
  const diagnosis = diagnosisOf(record, history)
  const repeat = record.replay
  if (diagnosis === undefined)
    return { kind: record.verdict, cause: storedReasonsOf(record).join('; '), witness: '', repeat }
  const { headline, what, why = '', lead } = diagnosis
  const witness = [lead.anomaly.sentence, ...witnessLines(record, history, lead.anomaly)].join('\n')
  const cause = [`${headline}.`, ...(record.warnings ?? []).map((text) => `Note: ${text}`), what, why].join(' ')
  return { kind: lead.anomaly.name, cause, witness, repeat }
}

export function failureOfScript(record: ScriptRecord, attempts: FormAttempts): Failure {
  const [broken] = record.verdict === 'invalid' ? brokenIn(record) : []
  const open = record.stopped ?? record.facts.find(({ status }) => status !== 'proved')?.sentence
  return {
    kind: broken?.name ?? record.verdict,
    cause: broken?.sentence ?? [outcomeWord(record), open ?? []].flat().join(': '),
    // The report's path is left out, because it changes when shards are merged.
    witness: formText(attempts, false, false).trimEnd(),
    repeat: record.replay,
  }
}

/**
 * Summarises a run or a directed scenario for a suite's result: whether it passed and, if not, its cause and the
 * operations that show the failure.
 */

import { diagnosisOf } from '../../reports/diagnosis/diagnosis.ts'
import { diagnosisParagraphs } from '../../reports/diagnosis/raft-diagnosis.ts'
import { leadFinding, whyUnknown } from '../../reports/doubt-sentences.ts'
import type { FormAttempts } from '../../reports/form-attempts.ts'
import { capitalized, listed } from '../../reports/format.ts'
import type { ReportedForm } from '../../reports/guarantee-cases.ts'
import { LONGEST_ROW } from '../../reports/labelled-rows.ts'
import { conditionRows } from '../../reports/service-conditions.ts'
import { formText } from '../../reports/text/guarantees.ts'
import { witnessLines } from '../../reports/text/witness.ts'
import { countingHeadline } from '../../reports/total-sentences.ts'
import { clipped } from '../../reports/visible.ts'
import { type Doubt, doubtsOf, isFinding } from '../core/doubts/doubt.ts'
import type { History } from '../core/history/history.ts'
import { expectedText } from '../core/option-values.ts'
import { ANY_LOSS, type Grouped, groupedAnomaly } from '../core/results/anomaly-groups.ts'
import { headlineOf, severityOf } from '../core/results/anomaly-kinds.ts'
import { areOnlyAssertions } from '../core/results/assertion.ts'
import { brokenIn, expectableIn, isExpected } from '../core/results/expectation.ts'
import { consequencesOfLoss } from '../core/results/lead-anomaly.ts'
import type { RunRecord } from '../core/results/record.ts'
import { outcomeWord, type ScriptRecord } from '../core/results/script-record.ts'
import {
  type Failure,
  isCovered,
  type JudgedRun,
  type KnownAnomalies,
  type RunFigures,
} from '../core/results/suite-result.ts'
import type { Expectation } from '../core/scenario.ts'
import type { Anomaly, Verdict } from '../core/verdict.ts'
import { type CheckedRecord, openQuestions } from './open-questions.ts'

const WITNESS_LENGTH = 4_000

/** The result of one seed, before it is compared with the expected verdict. A scripted scenario has a record for each way it was run. */
type Found = {
  readonly seed: number
  readonly verdict: Verdict
  readonly records: readonly CheckedRecord[]
  readonly figures: RunFigures
  /** If true, the directed scenario stopped before all its variants had run. */
  readonly isCutShort?: boolean
}

export type Asked = { readonly expected?: Expectation | undefined; readonly known?: KnownAnomalies | undefined }

/** `kinds` has the names that an expected verdict can ask for. `forms` has the sub-scenarios' results, if their files were kept. */
export type CellRun = JudgedRun & { readonly kinds: readonly string[]; readonly forms?: readonly ReportedForm[] }

/** Marks a run as passed, failed or unknown. Only if it did not pass, `explain` is called to describe the failure. */
export function judgedRun(given: Found, { expected, known }: Asked, explain: () => Failure): CellRun {
  const { seed, verdict, records } = given
  const broken =
    verdict === 'invalid' ? records.flatMap(brokenIn).sort((a, b) => severityOf(a.name) - severityOf(b.name)) : []
  const others = broken.filter((each) => !isKnown(each, known))
  const worst = others[0] ?? broken[0]
  const counted = worst && given.figures.totals && countingHeadline(given.figures.totals, worst.name)
  const findings = records.flatMap(doubtsOf).filter(isFinding)
  const headline = worst ? (counted ?? headlineOf(worst)) : findings[0] && capitalized(findings[0].sentence)
  const figures = { ...given.figures, ...(headline && { headline }) }
  const renamed = others.find(({ name }) => others.every((each) => releasedName(each) !== name))
  const former = renamed && { formerNames: { [renamed.name]: releasedName(renamed) } }
  const run = { seed, verdict, kinds: records.flatMap(expectableIn), figures, ...former }
  if (isExpected(expected ?? { verdict: 'valid' }, verdict, run.kinds)) return { ...run, status: 'passed' }
  const names = (list: typeof broken) => [...new Set(list.map((each) => listedName(each, known)))]
  const seen = [...names(broken), ...codesOf(findings)]
  const unlisted = findings.filter(({ code }) => !isKnown({ name: code }, known))
  const { doubt, ...undecided } = seen.length === 0 ? {} : whatIsUndecided(given, findings, known)
  const isAllKnown = seen.length > 0 && others.length + unlisted.length === 0
  if (isAllKnown && doubt === undefined) return { ...run, found: seen, status: 'passed' }
  const { cause, witness, ...rest } = explain()
  const kind = (others.length === 0 && unlisted[0]?.code) || rest.kind
  const notListed = [...names(others), ...codesOf(unlisted)]
  const ofLoss = records.flatMap(({ results }) => consequencesOfLoss(results))
  const further = names(others).filter((name) => !isCovered(name, [rest.kind, ...ofLoss]))
  // A second bug could hide behind what comes with a loss, such as a stale read, so `any-loss` does not accept that.
  const besideLoss = known?.[ANY_LOSS] === undefined ? [] : names(others).filter((name) => ofLoss.includes(name))
  const instead = areOnlyAssertions(run.kinds) ? 'only an assertion failed' : `the verdict is ${verdict}`
  const sentences = [
    expected && `Expected ${expectedText(expected)}, but ${instead}.`,
    known && notListed.length > 0 && `Not listed as known: ${notListed.join(', ')}.`,
    besideLoss.length > 0 &&
      `A loss can come with ${listed(besideLoss)}, but ${ANY_LOSS} accepts only the loss itself.`,
    // The cause of an invalid run describes only its anomaly.
    ...(worst ? unlisted : []).map(({ code, sentence }) => `${capitalized(clipped(sentence, LONGEST_ROW))} (${code}).`),
    clipped(cause, LONGEST_ROW),
    !known && further.length > 0 && `Also found: ${further.join(', ')}.`,
    (worst || isAllKnown) && doubt && `There may be more anomalies, because ${clipped(doubt, LONGEST_ROW)}.`,
  ]
  const failure = {
    ...rest,
    kind,
    cause: sentences.filter(Boolean).join(' ').trim(),
    witness: [clipped(witness, WITNESS_LENGTH), ...hiddenWitnesses(given, known, witness)].join('\n'),
  }
  const status = (worst && others.length === 0) || verdict === 'unknown' ? 'unknown' : 'failed'
  const found = worst || unlisted.length > 0 ? seen : [...seen, verdict]
  return { ...run, found, status, failure, ...undecided }
}

function codesOf(findings: readonly Doubt[]): readonly string[] {
  return [...new Set(findings.map(({ code }) => code))]
}

/** A question does not matter if its worse answer is a known anomaly. Beside a finding every question does, since data may be gone. */
function whatIsUndecided(
  { records, isCutShort }: Found,
  findings: readonly Doubt[],
  known: KnownAnomalies | undefined,
): Pick<JudgedRun, 'isUndecided' | 'mayHave'> & { readonly doubt?: string } {
  const open = openQuestions(records, isCutShort)
    .map(({ sentence, mayBe }) => ({ sentence, name: findings.length === 0 ? mayBe : undefined }))
    .filter(({ name }) => name === undefined || !isKnown({ name }, known))
  if (open[0] === undefined) return {}
  const unbounded = open.find(({ name }) => name === undefined)
  const mayHave = [...new Set(open.flatMap(({ name }) => name ?? []))]
  return { doubt: (unbounded ?? open[0]).sentence, isUndecided: true, ...(!unbounded && { mayHave }) }
}

/** The run's own report lacks the hidden anomalies, and any of them may be the one that a baseline does not excuse. */
function hiddenWitnesses({ records }: Found, known: KnownAnomalies | undefined, shown: string): readonly string[] {
  return records
    .flatMap(({ results }) => results)
    .flatMap((result) => result.anomalies.map((each) => groupedAnomaly(each, result)))
    .filter((each) => each.wasHidden && !isKnown(each, known) && !shown.includes(each.sentence))
    .map(({ name, sentence, ops }) =>
      clipped(`Also ${name}: ${sentence} (ops ${ops.join(', ')} of the history)`, WITNESS_LENGTH),
    )
}

type Named = Grouped<Pick<Anomaly, 'name' | 'formerName'>>

/** Release 0.4 called some stale reads `nonlinearizable`. Other former names excuse nothing, because they are those of lesser anomalies. */
function releasedName({ name, formerName = name }: Named): string {
  return name === 'stale-read' ? formerName : name
}

/** A result keeps only names, so an anomaly that `known` accepts under another name is stored under that one. */
function listedName(anomaly: Named, known: KnownAnomalies = {}): string {
  const { name, group = name } = anomaly
  if (isCovered(name, Object.keys(known))) return name
  return [releasedName(anomaly), group].find((other) => other in known) ?? name
}

export function isKnown(anomaly: Named, known: KnownAnomalies = {}): boolean {
  return isCovered(listedName(anomaly, known), Object.keys(known))
}

/** Describes a failed run. It prefers an anomaly that is not listed as known. */
export function failureOfRun(record: RunRecord, history: History, known?: KnownAnomalies): Failure {
  const results = record.results.map((result) => ({
    ...result,
    anomalies: result.anomalies.filter((each) => !isKnown(groupedAnomaly(each, result), known)),
  }))
  const ofRun = diagnosisOf(record, history)
  const diagnosis = (known && diagnosisOf({ ...record, results }, history)) ?? ofRun
  const repeat = record.replay
  if (diagnosis === undefined) return { kind: record.verdict, cause: whyUnknown(record), witness: '', repeat }
  const { headline, what, lead } = diagnosis
  // The nodes' recorded events explain only the anomaly that the run's report describes, so give no cause for another one.
  const isReported = lead.anomaly === ofRun?.lead.anomaly && !lead.anomaly.wasHidden
  const why = record.inside === undefined || isReported ? diagnosis.why : undefined
  const conditions = conditionRows(record).map(({ text }) => text)
  const witness = [lead.anomaly.sentence, ...conditions, ...witnessLines(record, history, lead.anomaly)].join('\n')
  const cause = [`${headline}.`, ...(record.warnings ?? []).map((text) => `Note: ${text}`), what, why, diagnosis.next]
    .filter(Boolean)
    .join(' ')
  return { kind: lead.anomaly.name, cause, witness, repeat }
}

export function failureOfScript(
  record: ScriptRecord,
  attempts: FormAttempts,
  known?: KnownAnomalies,
  all: readonly FormAttempts[] = [attempts],
): Failure {
  const [broken] = record.verdict === 'invalid' ? brokenIn(record).filter((each) => !isKnown(each, known)) : []
  const finding = leadFinding(record) && whyUnknown({ ...record, reasons: [] })
  const open = record.stopped ?? record.facts.find(({ status }) => status !== 'proved')?.sentence
  return {
    kind: broken?.name ?? record.verdict,
    cause: broken?.sentence ?? finding ?? [outcomeWord(record), open ?? []].flat().join(': '),
    // The report's path is left out, because it changes when shards are merged.
    witness: [...diagnosisParagraphs(all), formText(attempts, false, false, []).trimEnd()].join('\n'),
    repeat: record.replay,
  }
}

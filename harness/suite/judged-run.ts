/**
 * Summarises a run or a directed scenario for a suite's result: whether it passed and, if not, its cause and the
 * operations that show the failure.
 */

import { diagnosisOf, diagnosisRows } from '../../reports/diagnosis/diagnosis.ts'
import { experimentRows } from '../../reports/diagnosis/experiment.ts'
import { safeSettingsStep } from '../../reports/diagnosis/next-step.ts'
import { diagnosisParagraphs } from '../../reports/diagnosis/raft-diagnosis.ts'
import { blamedRows, settingSentences } from '../../reports/diagnosis/setting-sentences.ts'
import { leadFinding } from '../../reports/doubt-sentences.ts'
import { whyUnknown } from '../../reports/finding-rows.ts'
import type { FormAttempts } from '../../reports/form-attempts.ts'
import { asSentence, capitalized, listed } from '../../reports/format.ts'
import { firstGuess, type ReportedForm } from '../../reports/guarantee-cases.ts'
import { attemptHeadline } from '../../reports/html/script/script-banner.ts'
import { LONGEST_ROW, type Row } from '../../reports/labelled-rows.ts'
import { quoteLines } from '../../reports/quote-sentences.ts'
import { serviceRemarks } from '../../reports/service-conditions.ts'
import { formText } from '../../reports/text/guarantees.ts'
import { witnessLines } from '../../reports/text/witness.ts'
import { countingHeadline } from '../../reports/total-sentences.ts'
import { clipped, LONGEST_SENTENCE } from '../../reports/visible.ts'
import { type Doubt, nameOfDoubt } from '../core/doubts/doubt.ts'
import type { History } from '../core/history/history.ts'
import { expectedText } from '../core/option-values.ts'
import { ANY_LOSS, groupedAnomaly } from '../core/results/anomaly-groups.ts'
import { headlineOf } from '../core/results/anomaly-kinds.ts'
import { ASSERTION_FAILED, areOnlyAssertions, assertionsIn } from '../core/results/assertion.ts'
import {
  brokenIn,
  comparisonText,
  expectableIn,
  foundNames,
  meetsExpectation,
  rankedIn,
} from '../core/results/expectation.ts'
import { assertionWords, failuresOf } from '../core/results/finding.ts'
import { hasOnlyKnown, isKnown, listedName, type Named, releasedName, whatIsUndecided } from '../core/results/known.ts'
import { byRank, consequencesOfLoss } from '../core/results/lead-anomaly.ts'
import type { CheckedRecord } from '../core/results/open-questions.ts'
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
import type { Verdict } from '../core/verdict.ts'
import { type Demanding, demandsOf } from '../plugins/demands.ts'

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
  const broken = verdict === 'invalid' ? worstFirst(records) : []
  const others = broken.filter((each) => !isKnown(each, known))
  const worst = others[0] ?? broken[0]
  const counted = worst && given.figures.totals && countingHeadline(given.figures.totals, worst)
  const findings = records.flatMap(failuresOf)
  const headline = worst ? (counted ?? headlineOf(worst)) : findings[0] && capitalized(findings[0].sentence)
  const figures = { ...given.figures, ...(headline && { headline }) }
  const forBaseline = { ...formerNamesOf(others), ...assertionsOf(records) }
  const run = { seed, verdict, kinds: records.flatMap(expectableIn), figures, ...forBaseline }
  if (meetsExpectation(expected ?? { verdict: 'valid' }, verdict, records, { known }))
    return { ...run, status: 'passed' }
  const names = (list: typeof broken) => [...new Set(list.map((each) => listedName(each, known)))]
  const seen = [...names(broken), ...namesOfDoubts(findings)]
  const unlisted = findings.filter((each) => !isKnown({ name: nameOfDoubt(each) }, known))
  const { doubt, ...undecided } = seen.length === 0 ? {} : whatIsUndecided(records, known, given.isCutShort)
  const isAllKnown = seen.length > 0 && others.length + unlisted.length === 0
  if (!expected && hasOnlyKnown(records, known, given.isCutShort)) return { ...run, found: seen, status: 'passed' }
  const explained = explain()
  const finding = others.length === 0 ? unlisted[0] : undefined
  const notListed = [...(expected ? [] : names(others)), ...namesOfDoubts(unlisted)]
  const ofLoss = records.flatMap(({ results }) => consequencesOfLoss(results))
  const further = names(others).filter((name) => !isCovered(name, [explained.kind, ...ofLoss]))
  // A second bug could hide behind what comes with a loss, such as a stale read, so `any-loss` does not accept that.
  const besideLoss = known?.[ANY_LOSS] === undefined ? [] : names(others).filter((name) => ofLoss.includes(name))
  const before = rowsOf({
    expected: expected && unmetSentence(expected, given),
    known: [
      known && notListed.length > 0 && `Not listed as known: ${notListed.join(', ')}.`,
      besideLoss.length > 0 &&
        `A loss can come with ${listed(besideLoss)}, but ${ANY_LOSS} accepts only the loss itself.`,
    ],
    // The cause of an invalid run describes only its anomaly.
    finding: (worst ? unlisted : []).map(({ code, name = code, sentence }) => `${capitalized(sentence)} (${name}).`),
  })
  const after = rowsOf({
    'also found': !known && further.length > 0 && `Also found: ${further.join(', ')}.`,
    undecided: (worst || isAllKnown) && doubt && `There may be more anomalies, because ${doubt}.`,
  })
  const failure = {
    ...withRows(explained, before, after),
    ...(finding && { kind: nameOfDoubt(finding), headline: capitalized(clipped(finding.sentence, LONGEST_SENTENCE)) }),
    witness: [clipped(explained.witness, WITNESS_LENGTH), ...hiddenWitnesses(given, known, explained)].join('\n'),
  }
  const status = (worst && others.length === 0) || verdict === 'unknown' ? 'unknown' : 'failed'
  const found = worst || unlisted.length > 0 ? seen : [...seen, verdict]
  const titled = { ...figures, ...(failure.headline && { headline: failure.headline }) }
  return { ...run, figures: titled, found, status, failure, ...undecided }
}

/** The first record is the one that the report shows, so its name comes first. A directed scenario has no such record. */
function worstFirst(records: readonly CheckedRecord[]): ReturnType<typeof brokenIn> {
  const all = records.flatMap(rankedIn)
  return records[0]?.facts === undefined ? all : all.sort(byRank)
}

function unmetSentence(expected: Expectation, { verdict, records }: Found): string {
  const names = records.filter((each) => each.verdict === verdict).flatMap(foundNames)
  if (!areOnlyAssertions(names)) return comparisonText(expected, verdict, names)
  return `Expected ${expectedText(expected)}, but only an assertion failed.`
}

type Sentence = string | false | undefined

/** Makes a row of each sentence, with its key as the label. */
function rowsOf(sentences: { readonly [label: string]: Sentence | readonly Sentence[] }): readonly Row[] {
  return Object.entries(sentences).flatMap(([label, texts]) =>
    [texts].flat().flatMap((text) => (text ? { label, text: clipped(text, LONGEST_ROW) } : [])),
  )
}

/** Puts the suite's own rows around those of the run. */
function withRows(failure: Failure, before: readonly Row[], after: readonly Row[]): Failure {
  const own = rowsOf({ why: failure.cause })
  const cause = [...before, ...own, ...after].map(({ text }) => text).join(' ')
  const withoutLabel = ({ label, text }: Row) => ({ label, text: text.replace(/^(Expected|Also found:) /, '') })
  return {
    ...failure,
    cause,
    rows: [...before.map(withoutLabel), ...(failure.rows ?? own), ...after.map(withoutLabel)],
  }
}

function formerNamesOf(anomalies: readonly Named[]): Pick<JudgedRun, 'formerNames'> {
  const renamed = anomalies.filter(({ name }) => anomalies.every((each) => releasedName(each) !== name))
  const pairs = renamed.map((each) => [each.name, releasedName(each)])
  return pairs.length === 0 ? {} : { formerNames: Object.fromEntries(pairs) }
}

export function assertionsOf(records: readonly CheckedRecord[]): Pick<JudgedRun, 'assertions'> {
  const failed = records.flatMap(({ results }) => assertionsIn(results))
  const words = failed.map((assertion) => clipped(assertionWords(assertion), LONGEST_SENTENCE))
  return words.length === 0 ? {} : { assertions: [...new Set(words)] }
}

function namesOfDoubts(findings: readonly Doubt[]): readonly string[] {
  return [...new Set(findings.map(nameOfDoubt))]
}

/** Any of the hidden anomalies may be the one that a baseline does not excuse. */
function hiddenWitnesses({ records }: Found, known: KnownAnomalies | undefined, shown: Failure): readonly string[] {
  return records
    .flatMap(({ results }) => results)
    .flatMap((result) => result.anomalies.map((each) => groupedAnomaly(each, result)))
    .filter((each) => each.wasHidden && !isKnown(each, known) && each.name !== shown.kind)
    .map(({ name, sentence, ops }) =>
      clipped(`Also ${name}: ${sentence} (ops ${ops.join(', ')} of the history)`, WITNESS_LENGTH),
    )
}

/** Describes a failed run. It prefers an anomaly that is not listed as known. */
export function failureOfRun(record: RunRecord, history: History, known?: KnownAnomalies): Failure {
  const results = record.results.map((result) => ({
    ...result,
    anomalies: result.anomalies.filter((each) => !isKnown(groupedAnomaly(each, result), known)),
  }))
  const ofRun = diagnosisOf(record, history)
  const diagnosis = (known && diagnosisOf({ ...record, results }, history)) ?? ofRun
  const repeating = { repeat: record.replay, ...trustFor(record.scenario) }
  if (diagnosis === undefined) {
    const finding = leadFinding(record)
    const headline = finding && { headline: capitalized(clipped(finding.sentence, LONGEST_SENTENCE)) }
    const witness = (record.quotes ?? []).flatMap(quoteLines).join('\n')
    const nextCommand = experimentRows(record, 'FOLDER').find(({ isCommand }) => isCommand)?.text
    return {
      kind: record.verdict,
      ...headline,
      cause: whyUnknown(record),
      witness,
      ...repeating,
      ...(nextCommand && { nextCommand }),
    }
  }
  const { headline, what, lead, names, next } = diagnosis
  // The nodes' recorded events explain only the anomaly that the run's report describes, so give no cause for another one.
  const isExplained = record.inside === undefined || lead.anomaly === ofRun?.lead.anomaly
  const { why, ...unexplained } = diagnosis
  const conditions = serviceRemarks(record)
  const logged = (record.quotes ?? []).filter(({ about }) => about === lead.anomaly.name).flatMap(quoteLines)
  const witness = [
    lead.anomaly.sentence,
    ...conditions,
    ...witnessLines(record, history, lead.anomaly),
    ...logged,
  ].join('\n')
  const { warnings = [] } = record
  const nextCommand = diagnosis.nextCommand?.('FOLDER')
  const cause = [`${headline}.`, ...warnings.map((text) => `Note: ${text}`), what, isExplained && why, next]
  const rows = [...diagnosisRows(isExplained ? diagnosis : unexplained), ...rowsOf({ warning: warnings })]
  return {
    kind: names[0] ?? lead.anomaly.name,
    cause: cause.filter(Boolean).join(' '),
    headline,
    rows: rows.map(({ label, text }) => ({ label, text: clipped(text, LONGEST_ROW) })),
    witness,
    ...repeating,
    ...(nextCommand && { nextCommand }),
  }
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
  const cause = broken?.sentence ?? finding ?? [outcomeWord(record), open ?? []].flat().join(': ')
  const { plan, declared, summary } = record
  // No setting is blamed for an assertion, whose meaning only the user knows.
  const isViolated = broken !== undefined && broken.name !== ASSERTION_FAILED
  return {
    kind: broken?.name ?? record.verdict,
    cause,
    ...(record.verdict !== 'valid' && { headline: attemptHeadline(record)[0] }),
    rows: rowsOf({
      promised: asSentence(summary),
      found: asSentence(cause),
      why: isViolated && settingSentences(plan, undefined, declared).join(' '),
      next: isViolated && safeSettingsStep(blamedRows(plan, undefined, declared)),
      hint: firstGuess(record),
    }),
    // The report's path is left out, because it changes when shards are merged.
    witness: [...diagnosisParagraphs(all), formText(attempts, false, false, []).trimEnd()].join('\n'),
    repeat: record.replay,
    ...trustFor(plan),
  }
}

function trustFor(spec: Demanding): Pick<Failure, 'needsTrust'> {
  return demandsOf(spec).length > 0 ? { needsTrust: true } : {}
}

/**
 * Summarises what broke and why, in a headline and a few sentences, for the terminal and the first screen of a report.
 * A diagnosis explains a verdict and never changes it.
 */

import type { History } from '../../harness/core/history/history.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { spelledOut } from '../../harness/core/plain-words.ts'
import { headlineOf } from '../../harness/core/results/anomaly-kinds.ts'
import { byRank, headlineResults, leadAnomaly } from '../../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { totalsOf } from '../../harness/core/results/totals.ts'
import type { Anomaly, IsolationWitness } from '../../harness/core/verdict.ts'
import { crashPointCause } from '../crash-points.ts'
import { type FaultView, faultViews, fromItsBeginning } from '../fault-view.ts'
import { asSentence } from '../format.ts'
import { isolationHeadline, levelSentences } from '../isolation-sentences.ts'
import type { Row } from '../labelled-rows.ts'
import { type OperationView, operationsOf, operationView } from '../operation-view.ts'
import { type DistinctAnomaly, distinctAnomalies } from '../run-sentences.ts'
import { serviceCause, serviceHeadline } from '../service-steps.ts'
import { countingHeadline } from '../total-sentences.ts'
import { clipped, LONGEST_SENTENCE } from '../visible.ts'
import { type Contradiction, contradictionOf } from './contradiction.ts'
import { unpromised } from './disk-promises.ts'
import { downSentences, endOf, faultSentences, hasDropped, withDataLoss } from './dropped-data.ts'
import { electionCause } from './election-cause.ts'
import { type EntryCopies, entryCopies } from './entry-copies.ts'
import { patternGuess } from './event-patterns.ts'
import { consumerSentences, crashSentences, insideSentences, monitorSentences } from './evidence-sentences.ts'
import { explainingFaults, faultsOfCause } from './explaining-faults.ts'
import { heldLineCause } from './held-lines.ts'
import { generalStep, safeSettingsStep } from './next-step.ts'
import { outageCause } from './outage-cause.ts'
import { ownCodeCause } from './own-code-cause.ts'
import { defectSentences } from './setting-sentences.ts'
import { watchCause } from './watch-cause.ts'
import { whatBroke } from './what-broke.ts'

export type Diagnosis = {
  readonly headline: string
  /** The name of the anomaly in the report's title and, if it differs, the name of the anomaly that the report explains (`lead`). */
  readonly names: readonly string[]
  readonly what: string
  /** If true, the headline counts the cases, and `what` describes one of them. */
  readonly isExample?: boolean
  /** What the reader should do next. */
  readonly next?: string | undefined
  /** What the evidence shows of the cause, or else what came before the violation. It is absent if nothing is known. */
  readonly why?: string
  /** The usual cause and fix for this kind of violation. It is only a guess: nothing in the run proves that it applies. */
  readonly guess?: string
  /** The anomaly that the sentences describe and that the report draws. */
  readonly lead: DistinctAnomaly
  readonly contradiction?: Contradiction
  readonly copies?: EntryCopies
  /**
   * The faults that probably caused the violation. They are always drawn beside the witness, however much earlier they
   * acted.
   */
  readonly faults: readonly FaultView[]
}

const NO_CAUSE = 'No cause is known, only what came before.'
const MOST_OPERATIONS = 40

/** Returns the diagnosis of an invalid run, or undefined if the run has no anomaly. */
export function diagnosisOf(record: RunRecord, history: History): Diagnosis | undefined {
  const leading = distinctAnomalies({ ...record, results: headlineResults(record.results) })
  const all = leading.toSorted((a, b) => byRank(a.anomaly, b.anomaly))
  const [worst] = all
  if (record.verdict !== 'invalid' || worst === undefined) return undefined
  const lead = leadOf(all) ?? worst
  if (lead.anomaly.assertion !== undefined) return assertionDiagnosis(record, lead)
  if (lead.anomaly.isolation) return namedBy(worst, transactionDiagnosis(record, history, lead, lead.anomaly.isolation))
  const contradiction = contradictionOf(history, lead.anomaly)
  const write = contradiction && `${lead.anomaly.key}=${String(contradiction.newerValue.value)}`
  const copies = record.inside === undefined || write === undefined ? undefined : entryCopies(record.inside, write)
  const { operations } = operationsOf(history, lead.anomaly.ops, MOST_OPERATIONS)
  const views = faultViews(record).map(fromItsBeginning)
  const cause =
    outageCause(record, history, lead.anomaly) ??
    watchCause(record, history, lead.anomaly) ??
    electionCause(record, history, lead.anomaly, views)
  const guessed = () => explainingFaults(record, views, operations, contradiction, copies)
  const pair =
    contradiction && [contradiction.newer, contradiction.later].map(({ index }) => operationView(history, index))
  const blamed = crashPointCause(record, views) ?? heldLineCause(record, views, pair ?? operations)
  const faults =
    blamed?.faults ??
    (cause && faultsOfCause(record, views, cause)) ??
    withDataLoss(record, views, guessed(), lead.anomaly.name, pair ?? operations)
  // A checker's own cause without any operation, such as a crash, has nothing to do with the settings.
  const isApart = lead.anomaly.cause !== undefined && operations.length === 0
  // A weak isolation level does not explain a lost commit.
  const needsFault = operations[0]?.f === TRANSACTION
  const { sentences: promises, rows } = unpromised(record, faults, lead.anomaly.name, operations, needsFault)
  const ofCode = ownCodeCause(record, history, lead.anomaly)
  const evidence = [
    ...(ofCode ? [ofCode.why] : (cause?.sentences ?? [])),
    ...(record.inside?.cause === undefined ? [] : [spelledOut(record.inside.cause)]),
    ...insideSentences(record, write, copies, lead.anomaly, rows),
    ...consumerSentences(record, history, lead.anomaly, rows),
  ]
  const why = whyOf(record, lead.anomaly, operations, { faults, ofFaults: blamed?.sentences, evidence, promises })
  const ofService = serviceCause(record, lead.anomaly.name)
  const guess = ofService ? undefined : patternGuess(record)
  const counted = serviceHeadline(record, worst.anomaly.name) ?? countingHeadline(totalsOf(record), worst.anomaly)
  return {
    headline: counted ?? (lead === worst ? ofCode?.headline : undefined) ?? headlineOf(worst.anomaly),
    isExample: counted !== undefined,
    names: [...new Set([worst.anomaly.name, lead.anomaly.name])],
    what: whatBroke(record, lead.anomaly, contradiction),
    ...(why && { why }),
    next: safeSettingsStep(isApart ? [] : rows) ?? ofCode?.next ?? generalStep(record, lead.anomaly),
    ...ofService,
    ...(guess === undefined ? {} : { guess }),
    lead,
    ...(contradiction === undefined ? {} : { contradiction }),
    ...(copies === undefined ? {} : { copies }),
    faults,
  }
}

/** The worst anomaly names the run, even if it has no operations and the report explains another. */
function namedBy({ anomaly }: DistinctAnomaly, diagnosis: Diagnosis): Diagnosis {
  if (diagnosis.names.includes(anomaly.name)) return diagnosis
  return { ...diagnosis, headline: headlineOf(anomaly), names: [anomaly.name, ...diagnosis.names] }
}

function leadOf(all: readonly DistinctAnomaly[]): DistinctAnomaly | undefined {
  const first = leadAnomaly(all.map(({ anomaly }) => anomaly))
  return all.find(({ anomaly }) => anomaly === first)
}

/** Returns the labelled sentences with which the terminal, the page and a failed test explain a violation. */
export function diagnosisRows({ what, isExample, why = '', guess = '', next = '' }: Diagnosis): readonly Row[] {
  return [
    { label: isExample ? 'example' : 'what', text: what },
    { label: 'why', text: why },
    ...guess.split('\n').map((text) => ({ label: 'a guess', text })),
    { label: 'next', text: next },
  ].filter(({ text }) => text !== '')
}

type Grounds = {
  readonly faults: readonly FaultView[]
  /** Sentences on the crash points or the log lines that did the damage, or may have. */
  readonly ofFaults: readonly string[] | undefined
  readonly evidence: readonly string[]
  readonly promises: readonly string[]
}

/** Explains the violation. Faults are listed by time and node alone, so if no evidence links them to it, the text says that first. */
function whyOf(record: RunRecord, lead: Anomaly, witness: readonly OperationView[], grounds: Grounds): string {
  const { faults, ofFaults, evidence, promises } = grounds
  const atLines = record.crashPoints === undefined ? ofFaults : undefined
  if (lead.cause !== undefined)
    return [
      lead.cause,
      ...(witness.length === 0 ? (atLines ?? []) : [...promises, ...(atLines ?? faultSentences(record, faults))]),
    ].join(' ')
  // The sentence that names a deliberately planted bug is not evidence, so it does not count as an explanation.
  const isAllowed = promises.length > defectSentences(record.scenario).length
  const isExplained =
    evidence.length > 0 || isAllowed || ofFaults !== undefined || faults.some((fault) => hasDropped(record, fault))
  const circumstances = ofFaults ?? faultSentences(record, faults)
  const prelude = record.inside?.prelude?.map(spelledOut) ?? []
  const observed = [...prelude, ...circumstances]
  // For a user's own configuration, the sentence about the settings comes first, because it is the likeliest cause.
  const isOwn = (record.scenario.configuration ?? record.scenario.attached) !== undefined
  return [
    ...(isOwn ? promises : []),
    ...(isExplained ? circumstances : observed.length > 0 ? [NO_CAUSE, ...observed] : []),
    ...downSentences(record, lead.name),
    ...(isCalm(record, endOf(lead.name, witness)) ? ['This case happened before the first fault.'] : []),
    ...evidence,
    ...(isExplained ? prelude : []),
    ...(evidence.length === 0 && witness.length > 0 && !lead.whiteBox ? monitorSentences(record) : []),
    ...crashSentences(record, lead),
    ...(isOwn ? [] : promises),
  ].join(' ')
}

/**
 * Diagnoses an isolation anomaly. Most such anomalies need no fault, so only faults that overlap the transactions are
 * named.
 */
function transactionDiagnosis(
  record: RunRecord,
  history: History,
  lead: DistinctAnomaly,
  witness: IsolationWitness,
): Diagnosis {
  const { cycle, conclusion } = witness
  const { operations } = operationsOf(history, lead.anomaly.ops, MOST_OPERATIONS)
  const views = faultViews(record).map(fromItsBeginning)
  const guessed = explainingFaults(record, views, operations, undefined, undefined)
  const blamed = heldLineCause(record, views, operations)
  const faults = blamed?.faults ?? withDataLoss(record, views, guessed, lead.anomaly.name, operations)
  const isPromisedLevel = (record.scenario.settings['check'] ?? 'promised') === 'promised'
  const { sentences, rows } = unpromised(record, faults, lead.anomaly.name, operations, isPromisedLevel)
  const why = [
    ...(cycle.length === 0 ? [] : [conclusion]),
    ...(lead.anomaly.cause === undefined ? [] : [lead.anomaly.cause]),
    ...(isForkedByNode(cycle, operations)
      ? ['Each reader saw a write from its own node, and missed one from another node.']
      : []),
    ...monitorSentences(record),
    ...levelSentences(record),
    ...(faults.length === 0 ? ['No fault was in force.'] : (blamed?.sentences ?? faultSentences(record, faults))),
    ...sentences,
  ]
  const what = cycle.length === 0 ? conclusion : cycle.map(({ sentence }) => sentence).join(' ')
  const headline = isolationHeadline(record, lead.anomaly, witness)
  const next = safeSettingsStep(rows) ?? generalStep(record, lead.anomaly)
  return { headline, names: [lead.anomaly.name], what, why: why.join(' '), next, lead, faults }
}

/** Only the user knows what an assertion means, so no fault or setting is blamed for it. */
function assertionDiagnosis(record: RunRecord, lead: DistinctAnomaly): Diagnosis {
  const { anomaly } = lead
  const isUnnamed = record.scenario.expect?.verdict === 'invalid' && record.expectationMet === false
  const next = isUnnamed
    ? `To expect this failure, write invalid:${anomaly.name}.`
    : 'See the times of the plan’s steps under Faults in the report.'
  const what = asSentence(clipped(anomaly.sentence, LONGEST_SENTENCE))
  return {
    headline: headlineOf(anomaly),
    names: [anomaly.name],
    what,
    ...(!record.expectationMet && { next }),
    lead,
    faults: [],
  }
}

/** Returns true for a long fork in which transactions see the writes of their own node, but miss those of other nodes. */
function isForkedByNode(cycle: IsolationWitness['cycle'], transactions: readonly OperationView[]): boolean {
  const nodeOf = (txn: number) => transactions.find(({ index }) => index === txn)?.node
  const fits = ({ from, to, kind }: (typeof cycle)[number], at: number) =>
    nodeOf(from) !== undefined &&
    kind !== cycle.at(at - 1)?.kind &&
    kind === (nodeOf(from) === nodeOf(to) ? 'wr' : 'rw')
  return cycle.length > 2 && cycle.every(fits)
}

/** Returns true if the run has faults, but the violation had happened, at `lastNs`, before the first one began. */
function isCalm({ faults }: RunRecord, lastNs: number): boolean {
  return faults.length > 0 && faults.every(({ phases }) => (phases.planned ?? 0) > lastNs)
}

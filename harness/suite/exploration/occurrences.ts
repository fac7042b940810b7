/** Describes the findings of one draw for the analysis. `findingsOfRun` says what they are, and excuses.ts whether they break a promise. */
import { crashPlace, crashText } from '../../../reports/crash-sentences.ts'
import type { FormAttempts, KeptTry } from '../../../reports/form-attempts.ts'
import { asSentence, capitalized } from '../../../reports/format.ts'
import { quoteLines } from '../../../reports/quote-sentences.ts'
import { clipped, LONGEST_SENTENCE } from '../../../reports/visible.ts'
import type { System } from '../../contracts/system.ts'
import { type Crash, whatCrashed } from '../../core/crash.ts'
import type { Doubt } from '../../core/doubts/doubt.ts'
import { failuresWith } from '../../core/results/after-crash.ts'
import { headlineOf, severityOf } from '../../core/results/anomaly-kinds.ts'
import { brokenIn } from '../../core/results/expectation.ts'
import type { Occurrence } from '../../core/results/exploration.ts'
import { failuresOf, findingsOfRun } from '../../core/results/finding.ts'
import { isKnown } from '../../core/results/known.ts'
import { byRank } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { EXITED, type ScriptRecord } from '../../core/results/script-record.ts'
import type { Failure, KnownAnomalies } from '../../core/results/suite-result.ts'
import type { Scenario } from '../../core/scenario.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import { functionsOf, type PreparedAttempt } from '../../execute/guarantees/prepare-attempts.ts'
import { type BugExposure, bugsWithSymptom } from '../../execute/known-bugs.ts'
import { failureOfRun, failureOfScript } from '../judged-run.ts'
import { circumstancesOf, whyOfAttempt } from './excuses.ts'

type Symptom = Omit<Occurrence, 'bugs' | 'faultsBefore'>

/** The ways in which a system fails to come back, the worst first. */
const FAILURES: { readonly [code: string]: string } = {
  'not-recovered': 'The system did not come back after the faults',
  'needed-restart': 'A server was stuck until it was restarted',
  standstill: 'The system stood still for longer than the recovery time',
  'stranded-work': 'Work was stranded until a later fault',
  'replica-behind': 'A replica did not catch up',
  'unexpected-exit': 'A server exited by itself',
  degraded: 'The system served less after the faults than before',
}
/** Anomalies have the ranks below these. */
const RANKS = { failure: 1_000, crash: 2_000, observation: 3_000 }
const EVIDENCE_LENGTH = 4_000
const ROWS_SHOWN = ['found', 'what', 'example', 'why']

/** The worst finding comes first. */
export function occurrencesIn(
  run: Pick<FinishedRun, 'record' | 'history'>,
  system: System,
  known?: KnownAnomalies,
): readonly Occurrence[] {
  const { record, history } = run
  const broken = brokenIn(record)
  const names = record.verdict === 'invalid' ? namesOfKind(record, 'anomaly') : []
  const anomalies = names.map((name) => {
    // A report describes the worst anomaly that is not known.
    const others = broken.filter((each) => each.name !== name).map((each) => [each.name, 'described apart'])
    const failure = failureOfRun(record, history, others.length === 0 ? undefined : Object.fromEntries(others))
    return ofAnomaly(broken.find((each) => each.name === name) ?? { name }, failure)
  })
  const exposure = exposureOf(record)
  return [...anomalies, ...ofServers(record, record.scenario, known)]
    .sort((a, b) => a.rank - b.rank)
    .map((symptom) => ({
      ...withBugs(symptom, system, exposure),
      ...circumstancesOf(symptom, run, system),
    }))
}

/** One broken guarantee fails several facts and checks of an attempt, so the worst stands for all, unless it is known. */
export function occurrencesInAttempt(
  attempts: FormAttempts,
  { system, scenario }: PreparedAttempt,
  known?: KnownAnomalies,
): readonly Occurrence[] {
  const { record } = attempts.shown as KeptTry
  const broken = record.verdict === 'invalid' ? brokenIn(record).toSorted(byRank) : []
  const worst = broken.find((each) => !isKnown(each, known)) ?? broken[0]
  const anomalies = worst ? [ofAnomaly(worst, failureOfScript(record, attempts, known))] : []
  const exposure = { version: undefined, ...record.plan, functions: functionsOf(system, scenario) }
  return [...anomalies, ...ofServers(record, record.plan, known)]
    .sort((a, b) => a.rank - b.rank)
    .map((symptom) => {
      const unspecified = whyOfAttempt(symptom, record, system)
      return { ...withBugs(symptom, system, exposure), faultsBefore: 0, ...(unspecified && { unspecified }) }
    })
}

function namesOfKind(record: RunRecord | ScriptRecord, wanted: Symptom['kind']): readonly string[] {
  return [...new Set(findingsOfRun(record).flatMap(({ kind, name }) => (kind === wanted ? name : [])))]
}

function ofAnomaly({ name, group }: Pick<Symptom, 'name' | 'group'>, failure: Failure): Symptom {
  const { headline = headlineOf(name), rows = [], witness } = failure
  return {
    name,
    ...(group && { group }),
    kind: 'anomaly',
    headline,
    rank: severityOf(name),
    rows: rows.filter(({ label }) => ROWS_SHOWN.includes(label)),
    evidence: witness,
  }
}

function ofServers(
  record: RunRecord | ScriptRecord,
  { failsOnCrash }: Pick<Scenario, 'failsOnCrash'>,
  known: KnownAnomalies | undefined,
): readonly Symptom[] {
  const worstFirst = failuresOf(record)
    .filter(({ name }) => name === undefined)
    .sort((a, b) => rankOf(a) - rankOf(b))
  // All failures but an exit are signs that the system did not come back, so they are described together. A known one must not hide the others.
  const failures = Map.groupBy(worstFirst, ({ code }) => (code === EXITED ? EXITED : isKnown({ name: code }, known)))
  const names = namesOfKind(record, 'crash')
  const crashes = (record.crashes?.found ?? []).filter(
    ({ name, isOfPattern }) => names.includes(name) && (isOfPattern || failsOnCrash !== false),
  )
  return [
    ...failures.values().map((same) => ofFailures(same, record)),
    ...crashes.map((crash) => ofCrash(crash, record)),
  ]
}

function rankOf({ code }: Doubt): number {
  const codes = Object.keys(FAILURES)
  return RANKS.failure + (codes.includes(code) ? codes.indexOf(code) : codes.length)
}

/** The worst failure comes first, and gives its name. */
function ofFailures(failures: readonly Doubt[], { quotes = [] }: Pick<RunRecord, 'quotes'>): Symptom {
  const [first] = failures as [Doubt]
  const ofLogs = failures.flatMap(({ log }) => (log ? [`${log.node ?? 'The server'} logged:`, ...log.lines] : []))
  const quoted = quotes.filter(({ about }) => failures.some(({ code }) => code === about)).flatMap(quoteLines)
  return {
    name: first.code,
    kind: 'failure',
    headline: FAILURES[first.code] ?? capitalized(clipped(first.sentence, LONGEST_SENTENCE)),
    rank: rankOf(first),
    rows: rowsOfFailures(failures, 'what'),
    evidence: [...ofLogs, ...quoted].join('\n'),
  }
}

function rowsOfFailures(failures: readonly Doubt[], firstLabel: string): Symptom['rows'] {
  return failures.map(({ sentence }, i) => ({
    label: i === 0 ? firstLabel : 'also',
    text: asSentence(clipped(sentence, LONGEST_SENTENCE)),
  }))
}

function ofCrash(crash: Crash, record: RunRecord | ScriptRecord): Symptom {
  const { name, first, isOfPattern, isOfObservation } = crash
  const fatal = failuresWith(crash, record)
  const what = isOfPattern ? 'A server logged' : fatal.length > 0 ? 'A server crashed and exited:' : 'A server crashed:'
  return {
    name,
    kind: 'crash',
    headline: clipped(`${what} ${whatCrashed(crash)}`, LONGEST_SENTENCE),
    rank: isOfObservation ? RANKS.observation : Math.min(RANKS.crash, ...fatal.map(rankOf)),
    rows: [{ label: 'what', text: crashText(crash, record) }, ...rowsOfFailures(fatal, 'also')],
    evidence: [`${crashPlace(crash)}:`, ...first.lines].join('\n'),
    ...(isOfObservation && { isOfObservation }),
  }
}

function withBugs(symptom: Symptom, system: System, exposure: BugExposure): Omit<Occurrence, 'faultsBefore'> {
  const bugs = bugsWithSymptom(system, exposure, symptom.name).map(({ name, what }) =>
    name === undefined ? what : `${what} (${name})`,
  )
  return { ...symptom, evidence: clipped(symptom.evidence, EVIDENCE_LENGTH), bugs }
}

/** After an upgrade, nobody knows which version showed an anomaly. */
function exposureOf({ scenario, counts, faults, disks }: RunRecord): BugExposure {
  const { version, upgradeTo, settings, nodes, attached } = scenario
  const tested = { version: (attached ?? upgradeTo) === undefined ? version : undefined, settings, nodes }
  const run = { ...tested, functions: Object.keys(counts.byFunction), faults: faults.map(({ type }) => type) }
  const [fileSystem, ...others] = new Set(disks?.powerLosses?.flatMap(({ rules }) => rules ?? []))
  return { ...run, ...(others.length === 0 && { fileSystem }) }
}

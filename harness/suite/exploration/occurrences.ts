/**
 * Lists the findings of one run of an exploration: broken promises, crashes, and a system that did not come back. What comes with a
 * finding as a matter of course is no further one, such as the stale read that shows a loss, or the exit that follows a panic.
 */
import { crashesOf, crashPlace, crashText } from '../../../reports/crash-sentences.ts'
import { asSentence, capitalized, listed } from '../../../reports/format.ts'
import { quoteLines } from '../../../reports/quote-sentences.ts'
import { faultsUntil } from '../../../reports/suspects/suspect-faults.ts'
import { clipped, LONGEST_SENTENCE } from '../../../reports/visible.ts'
import type { System } from '../../contracts/system.ts'
import { type Crash, whatCrashed } from '../../core/crash.ts'
import { type Doubt, doubtsOf, isFinding } from '../../core/doubts/doubt.ts'
import { INTERFERENCE } from '../../core/doubts/unjudged.ts'
import { headlineOf, severityOf } from '../../core/results/anomaly-kinds.ts'
import { rankedIn } from '../../core/results/expectation.ts'
import type { Occurrence } from '../../core/results/exploration.ts'
import { consequencesOfLoss } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import { bugsWithSymptom } from '../../execute/known-bugs.ts'
import { periodOf } from '../../execute/shrink/suspects.ts'
import { unpromisedAmong } from '../../scenario/exploration/promised-faults.ts'
import { failureOfRun } from '../judged-run.ts'

type Judged = Pick<FinishedRun, 'record' | 'history'>
type Symptom = Omit<Occurrence, 'bugs' | 'unspecified'>

/** The ways in which a system fails to come back, the worst first. */
const FAILURES: { readonly [code: string]: string } = {
  'not-recovered': 'The system did not come back after the faults',
  'needed-restart': 'A server was stuck until it was restarted',
  'replica-behind': 'A replica did not catch up',
  'unexpected-exit': 'A server exited by itself',
  degraded: 'The system served less after the faults than before',
}
/** Anomalies have the ranks below these. */
const RANKS = { failure: 1_000, crash: 2_000, observation: 3_000 }
/** A crash has ended its server if the exit followed within this time. */
const EXIT_WITHIN_NS = 10e9
const EVIDENCE_LENGTH = 4_000

/** The worst finding comes first. */
export function occurrencesIn(run: Judged, system: System): readonly Occurrence[] {
  const { record } = run
  const failures = failuresOf(record)
  const crashes = crashesOf(record).map((crash) => ({ crash, fatal: failuresWith(crash, failures, record) }))
  const unexplained = failures.filter((failure) => !crashes.some(({ fatal }) => fatal.includes(failure)))
  const symptoms = [
    ...anomaliesOf(run),
    ...(unexplained.length === 0 ? [] : [ofFailures(unexplained, record)]),
    ...crashes.map(({ crash, fatal }) => ofCrash(crash, fatal, record)),
  ]
  return symptoms
    .sort((a, b) => a.rank - b.rank)
    .map((symptom) => {
      const unspecified = whyUnspecified(symptom, run, system)
      const evidence = clipped(symptom.evidence, EVIDENCE_LENGTH)
      return { ...symptom, evidence, bugs: bugsOf(symptom.name, record, system), ...(unspecified && { unspecified }) }
    })
}

function anomaliesOf({ record, history }: Judged): readonly Symptom[] {
  const all = record.verdict === 'invalid' ? rankedIn(record) : []
  const ofLoss = consequencesOfLoss(record.results)
  const names = [...new Set(all.map(({ name }) => name))]
  const distinct = names.filter((name, i) => i === 0 || !ofLoss.includes(name))
  return distinct.map((name) => {
    // A report describes the worst anomaly that is not known.
    const others = Object.fromEntries(names.filter((each) => each !== name).map((each) => [each, 'described apart']))
    const {
      headline = headlineOf(name),
      rows = [],
      witness,
    } = failureOfRun(record, history, name === names[0] ? undefined : others)
    const described = rows.filter(({ label }) => ['what', 'example', 'why'].includes(label))
    return { name, kind: 'anomaly', headline, rank: severityOf(name), rows: described, evidence: witness }
  })
}

/** If ordeal itself was in trouble, a system that seemed slow or silent proves nothing. */
function failuresOf(record: RunRecord): readonly Doubt[] {
  const doubts = doubtsOf(record)
  if (doubts.some(({ code }) => code in INTERFERENCE)) return []
  return doubts.filter((doubt) => isFinding(doubt) && doubt.name === undefined).sort((a, b) => rankOf(a) - rankOf(b))
}

function rankOf({ code }: Doubt): number {
  const codes = Object.keys(FAILURES)
  return RANKS.failure + (codes.includes(code) ? codes.indexOf(code) : codes.length)
}

/** If the crash ended its server, returns the failures of that node. A crash has a name that tells bugs apart, which they lack. */
function failuresWith({ first }: Crash, failures: readonly Doubt[], { exits = [] }: RunRecord): readonly Doubt[] {
  const { node, timeNs = Number.NaN } = first
  const isFatal = exits.some((exit) => exit.node === node && Math.abs(exit.timeNs - timeNs) <= EXIT_WITHIN_NS)
  return isFatal ? failures.filter(({ sentence }) => sentence.split(/[^\w-]+/).includes(node)) : []
}

function ofFailures(failures: readonly Doubt[], { quotes = [] }: RunRecord): Symptom {
  const [worst] = failures as [Doubt]
  const ofLogs = failures.flatMap(({ log }) => (log ? [`${log.node ?? 'The server'} logged:`, ...log.lines] : []))
  const quoted = quotes.filter(({ about }) => failures.some(({ code }) => code === about)).flatMap(quoteLines)
  return {
    name: worst.code,
    kind: 'failure',
    headline: FAILURES[worst.code] ?? capitalized(clipped(worst.sentence, LONGEST_SENTENCE)),
    rank: rankOf(worst),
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

function ofCrash(crash: Crash, fatal: readonly Doubt[], record: RunRecord): Symptom {
  const { name, first, isOfPattern, isOfObservation } = crash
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

/** An unspecified fault that had begun before the finding may have caused it. Only a run without that fault can rule this out. */
function whyUnspecified({ name, kind }: Symptom, { record, history }: Judged, system: System): string | undefined {
  const rows = record.declared?.promises ?? []
  const open = rows.find(({ promised, explains }) => promised === 'unspecified' && explains?.anomalies?.includes(name))
  if (open !== undefined) return `${system.name} does not say whether this holds: “${open.guarantee}”.`
  const { toNs } = periodOf(record, history, { name, kind, checker: '' })
  const before = faultsUntil(record, toNs).map(({ summary }) => summary.type)
  const faults = unpromisedAmong(before, { rows, all: system.promises })
  if (faults.length === 0) return undefined
  const promises = system.promises.length === 0 ? "Raft's promises" : `The promises of ${system.name}`
  return `${promises} do not cover ${listed(faults)}, which came before it.`
}

function bugsOf(finding: string, { scenario, counts, faults }: RunRecord, system: System): readonly string[] {
  const { version, settings, nodes, attached } = scenario
  const tested = { version: attached === undefined ? version : undefined, settings, nodes }
  const run = { ...tested, functions: Object.keys(counts.byFunction), faults: faults.map(({ type }) => type) }
  return bugsWithSymptom(system, run, finding).map(({ name, what }) => (name === undefined ? what : `${name}: ${what}`))
}

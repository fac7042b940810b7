/** Says what a run has found, and whether another run shows the same. Suites, explorations and the commands that repeat a failure share this. */
import { CRASH } from '../crash.ts'
import { distinctCrashes } from '../crashes/echoes.ts'
import { type Doubt, doubtsOf, isFinding, nameOfDoubt } from '../doubts/doubt.ts'
import { type Anomaly, type FailedAssertion, type Naming, namesOf, namingOf } from '../verdict.ts'
import { distinctFindings, type WithServers } from './after-crash.ts'
import { ANY_LOSS, groupedAnomaly } from './anomaly-groups.ts'
import { SERVERS } from './exits.ts'
import { byRank, consequencesOfLoss, leadAnomaly, leadingResults, namingAnomaly } from './lead-anomaly.ts'
import { type RunRecord, sweepIn } from './record.ts'
import { EXITED } from './script-record.ts'

/** A finding leaves out the keys, nodes and times, which differ from run to run. */
export type RunFinding = Omit<Naming, 'name'> & {
  /** A `failure` is a finding that makes a run unknown, such as an exit. A `crash` is a report in a log, which even a valid run may have. */
  readonly kind: 'anomaly' | 'failure' | 'crash'
  /** The name of the anomaly, the code of the failure, or the name of the crash. `known` accepts the finding by this name. */
  readonly name: string
  /** The checker that reported it. Only those of anomalies are compared, since several checks may notice the same failure. */
  readonly checker: string
  /** The words of a failed assertion, which tell it from the plan's other assertions. */
  readonly words?: string
}

/** A run lists its `faults`, whereas a simulated case only counts them. */
type Judged = WithServers & Pick<RunRecord, 'logPoints' | 'filePoints'> & { readonly faults?: object }

/**
 * Returns the findings of a run, without what comes with one as a matter of course, such as the stale read that shows a loss, or the
 * exit that follows a panic. The first is the one that its report explains: an anomaly, else an exit, another failure, or a crash.
 */
export function findingsOfRun(record: Judged): readonly RunFinding[] {
  const distinct = new Set([...failuresOf(record).map(nameOfDoubt), ...distinctCrashes(record).map(({ name }) => name)])
  const ofLoss = consequencesOfLoss(record.results)
  const anomalies = record.results.flatMap((result) => result.anomalies.map((each) => groupedAnomaly(each, result)))
  const [loss] = anomalies.filter(({ name, group }) => group === ANY_LOSS && ofLoss.includes(name)).sort(byRank)
  const worst = [loss, namingAnomaly(record.results)].map((each) => each?.name)
  const isDistinct = ({ kind, name }: RunFinding, i: number): boolean =>
    kind === 'anomaly' ? i === 0 || worst.includes(name) || !ofLoss.includes(name) : distinct.has(name)
  return symptomsOf(record).filter(isDistinct)
}

/** Returns the doubts that say how the system failed, apart from the failures that came with a crash. */
export function failuresOf(record: Judged): readonly Doubt[] {
  return [...distinctFindings(record), ...stallOfSweep(record)]
}

/** A sweep restarts a cluster that stands still, so that it may well work at the end. Its stall is a finding all the same. */
function stallOfSweep(record: Judged): readonly Doubt[] {
  const doubts = doubtsOf(record)
  const isStuck = sweepIn(record)?.ended === 'stuck' && Object.keys(record.faults ?? {}).length > 0
  const hasFailure = doubts.some((doubt) => isFinding(doubt) && doubt.name === undefined)
  const stall = isStuck && !hasFailure ? doubts.find(({ code }) => code === 'plan-not-followed') : undefined
  return stall === undefined ? [] : [{ ...stall, code: 'not-recovered' }]
}

/** Returns the findings and all that came with them, since another run may show only a part of that. */
function symptomsOf(record: Judged): readonly RunFinding[] {
  const { results, crashes } = record
  const lead = leadAnomaly(leadingResults(results).flatMap(({ anomalies }) => anomalies))
  const anomalies = results
    .flatMap(({ checker, anomalies }) => anomalies.map((anomaly) => ({ checker, anomaly })))
    .sort((a, b) => Number(b.anomaly === lead) - Number(a.anomaly === lead))
    .map(({ checker, anomaly }) => ofAnomaly(checker, anomaly))
  const failures = results
    .flatMap((result) =>
      doubtsOf({ results: [result] })
        .filter(isFinding)
        .map((doubt) => ofDoubt(result.checker, doubt)),
    )
    .sort((a, b) => Number(b.name === EXITED) - Number(a.name === EXITED))
  const logged = (crashes?.found ?? [])
    .toSorted((a, b) => Number(a.isOfObservation ?? 0) - Number(b.isOfObservation ?? 0))
    .map(({ name }): RunFinding => ({ kind: 'crash', name, checker: CRASH }))
  return [...anomalies, ...stallOfSweep(record).map((doubt) => ofDoubt(SERVERS, doubt)), ...failures, ...logged]
}

export function showsFinding(run: Judged, wanted: RunFinding): boolean {
  const isSame = (found: RunFinding): boolean =>
    found.kind === wanted.kind &&
    namesOf(found).includes(wanted.name) &&
    (wanted.kind !== 'anomaly' || (found.checker === wanted.checker && found.words === wanted.words))
  return symptomsOf(run).some(isSame)
}

/** Returns the first finding that a user means by this name, even if it came with another. The name `crash` means any crash. */
export function findingNamed(run: Judged, name: string): RunFinding | undefined {
  const findings = symptomsOf(run)
  const named = findings.find((each) => namesOf(each).includes(name))
  return named ? { ...named, name } : findings.find(({ kind }) => kind === 'crash' && name === CRASH)
}

/** Times and nodes differ from seed to seed, and an edit of the plan moves its lines, so only the words of a message identify it. */
export function assertionWords({ message }: FailedAssertion): string {
  return message.replaceAll(/-?\d+(\.\d+)?/g, '#')
}

function ofAnomaly(checker: string, anomaly: Anomaly): RunFinding {
  const { assertion } = anomaly
  return {
    kind: 'anomaly',
    ...namingOf(anomaly),
    checker,
    ...(assertion && { words: assertionWords(assertion) }),
  }
}

function ofDoubt(checker: string, { code, name }: Doubt): RunFinding {
  return { kind: name === undefined ? 'failure' : 'crash', name: name ?? code, checker }
}

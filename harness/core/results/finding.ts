/** Says what a run has found, and whether another run shows the same. Commands that repeat a failure all compare runs in this way. */
import { CRASH } from '../crash.ts'
import { doubtsOf, isFinding } from '../doubts/doubt.ts'
import { type Anomaly, type FailedAssertion, type Naming, namesOf, namingOf } from '../verdict.ts'
import { leadAnomaly, leadingResults } from './lead-anomaly.ts'
import type { RunRecord } from './record.ts'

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

type Judged = Pick<RunRecord, 'results' | 'crashes'>

/** Returns the findings of a run. The first is the one that its report explains: an anomaly, else an exit, another failure, or a crash. */
export function findingsOfRun({ results, crashes }: Judged): readonly RunFinding[] {
  const lead = leadAnomaly(leadingResults(results).flatMap(({ anomalies }) => anomalies))
  const anomalies = results
    .flatMap(({ checker, anomalies }) => anomalies.map((anomaly) => ({ checker, anomaly })))
    .sort((a, b) => Number(b.anomaly === lead) - Number(a.anomaly === lead))
    .map(({ checker, anomaly }) => ofAnomaly(checker, anomaly))
  const failures = results
    .flatMap((result) =>
      doubtsOf({ results: [result] })
        .filter(isFinding)
        .map(
          ({ code, name }): RunFinding => ({
            kind: name === undefined ? 'failure' : 'crash',
            name: name ?? code,
            checker: result.checker,
          }),
        ),
    )
    .sort((a, b) => Number(b.name === 'unexpected-exit') - Number(a.name === 'unexpected-exit'))
  const logged = (crashes?.found ?? [])
    .toSorted((a, b) => Number(a.isOfObservation ?? 0) - Number(b.isOfObservation ?? 0))
    .map(({ name }): RunFinding => ({ kind: 'crash', name, checker: CRASH }))
  return [...anomalies, ...failures, ...logged]
}

export function showsFinding(run: Judged, wanted: RunFinding): boolean {
  const isSame = (found: RunFinding): boolean =>
    found.kind === wanted.kind &&
    namesOf(found).includes(wanted.name) &&
    (wanted.kind !== 'anomaly' || (found.checker === wanted.checker && found.words === wanted.words))
  return findingsOfRun(run).some(isSame)
}

/** Returns the first finding that a user means by this name. The name `crash` means any crash. */
export function findingNamed(run: Judged, name: string): RunFinding | undefined {
  const findings = findingsOfRun(run)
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

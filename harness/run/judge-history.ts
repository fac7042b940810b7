/**
 * The one judge of a history with faults. Runs, tests with `cluster()`, simulated elections and stored runs only say what they saw, so a
 * rule that is added here holds for all of them. It reads no files and no clock.
 */

import { isUsersFamily } from '../../nemesis/index.ts'
import type { RunFacts } from '../contracts/checker.ts'
import { declaredBy } from '../contracts/declared-by.ts'
import type { ReadBack } from '../core/configuration.ts'
import type { History } from '../core/history/history.ts'
import { assertionRows } from '../core/results/assertion.ts'
import { idleCutWarnings } from '../core/results/idle-cuts.ts'
import { LEADERS_KEPT, type RunCircumstances, type RunRecord } from '../core/results/record.ts'
import { failureRows, type SystemFailure } from '../core/results/system-failure.ts'
import type { CheckResult, FailedAssertion } from '../core/verdict.ts'
import { observedFacts } from '../observers/index.ts'
import type { Observed } from '../observers/run-observer.ts'
import type { EarlyEnd } from './drive/early-end.ts'
import type { LeaderLog } from './drive/leader-log.ts'
import { effortOf, type Tried } from './judge/effort.ts'
import { leaderFactsOf } from './judge/election-of.ts'
import { type Findings, reachVerdict, seenByTheRun, whyNotRecovered } from './judge/judge.ts'
import { withNamedDamage } from './judge/missed-writes.ts'
import { withOldConnections } from './judge/old-connections.ts'
import { factsOfRun, runFacts } from './judge/run-facts.ts'
import { type SeenStandstills, standstillResults } from './judge/standstills.ts'
import { faultSummaries } from './judge/summary.ts'
import { withUnreadableNote } from './judge/unreadable-note.ts'
import { untestedSettings } from './judge/untested-settings.ts'
import type { ServerFindings } from './servers/server-findings.ts'
import type { Subject } from './subject.ts'

/** What is known besides the history. The record keeps `circumstances`, and only the checkers get the rest. */
type Known = Pick<RunFacts, 'inside' | 'ownFamilies'> & { readonly circumstances: RunCircumstances }

/** What ordeal saw while it controlled the cluster. */
export type SeenLive = Known &
  Pick<Tried, 'families' | 'restarts' | 'plans'> & {
    readonly leaders: LeaderLog
    readonly reportsLeader: boolean
    readonly planLog?:
      | { result(): CheckResult; readonly assertions?: ReadonlyMap<FailedAssertion, unknown> }
      | undefined
    readonly early?: EarlyEnd
    readonly standstills?: SeenStandstills
    readonly closingResults?: readonly CheckResult[]
    readonly servers?: ServerFindings | undefined
    readonly readBack?: ReadBack | undefined
    readonly observations?: readonly Observed[]
    /** The failures of a simulated system's own code, such as exceptions. */
    readonly failures?: readonly SystemFailure[] | undefined
    /** The results that only this caller can know, such as that a test never called `check()`. */
    readonly results?: readonly CheckResult[] | undefined
    readonly warnings?: readonly string[]
  }

/** An interrupted run has no record. With `isSelection`, the user has chosen the checkers. */
type SeenEarlier = Known & { readonly record: RunRecord | undefined; readonly isSelection: boolean }

type Seen = SeenLive | SeenEarlier

export function judgeHistory(
  subject: Subject,
  history: History,
  seen: Seen,
  check: (facts: RunFacts) => readonly CheckResult[],
): Findings {
  const checked = withUnreadableNote(check(factsFor(subject, seen)), history)
  const { results, fields } =
    'record' in seen
      ? { results: [...checked, ...seenByTheRun(checked, history, seen.record, seen.isSelection)], fields: {} }
      : conclude(subject, history, seen, checked)
  const { scenario } = subject
  const circumstances = { ...seen.circumstances, ...fields }
  const named = withNamedDamage({ ...circumstances, scenario, results }, history)
  return reachVerdict(scenario, withOldConnections(named, history), circumstances)
}

/** Returns the facts that the judge gives to the checkers. A caller whose checkers are asynchronous needs them beforehand. */
export function factsFor(subject: Subject, seen: Seen): RunFacts {
  const { circumstances, inside, ownFamilies = circumstances.ownFamilies } = seen
  const known = { ...observedFacts(circumstances), ownFamilies, ...(inside && { inside }) }
  if ('record' in seen) {
    const { scenario, workload } = subject
    const notRecovered = seen.record === undefined ? 'the run was interrupted' : whyNotRecovered(seen.record)
    const declared = circumstances.declared ?? declaredBy(subject, scenario)
    return { ...runFacts(scenario, workload, notRecovered, declared), ...known }
  }
  const observed = seen.observations?.map(({ facts }) => facts) ?? []
  const impossibleFaults = impossibleIn(subject, seen)
  return Object.assign(
    factsOfRun(subject, circumstances.notRecovered, seen.readBack),
    known,
    { impossibleFaults },
    ...observed,
  )
}

function impossibleIn({ scenario }: Subject, { families }: SeenLive): readonly string[] {
  const requested = new Set(scenario.nemeses.map(({ family }) => family))
  return [...requested].filter((name) => !families.some(({ type }) => type === name))
}

/** Adds what no checker can find in the history. A stored run has all this in its record. */
function conclude(subject: Subject, history: History, seen: SeenLive, checked: readonly CheckResult[]) {
  const { scenario } = subject
  const { families, leaders, early, readBack, observations = [] } = seen
  const { isLeaderInferred } = seen.circumstances
  const { hasLeader, failsOver } = leaderFactsOf(subject, seen.reportsLeader)
  const led = { leaders: hasLeader ? leaders.leaders : undefined, isLeaderInferred, failsOver }
  const tried = effortOf({ ...seen, ...led, faultMs: subject.system?.faultMs, scenario, history })
  const { effort, results: doubts } = tried
  const isStopped = early?.sighting !== undefined
  const ended = { history, faults: faultSummaries(history), checked, isStopped }
  const observed = observations.map((each) => each.conclude(ended))
  const results = [
    ...failureRows(seen.failures ?? []),
    ...observed.flatMap(({ causes = [] }) => causes),
    ...checked,
    ...(seen.servers?.results ?? []),
    ...standstillResults(subject, history, seen.standstills),
    ...(seen.closingResults ?? []),
    // A run that was stopped at a violation is not blamed for having tested too little.
    ...(isStopped ? [] : (early?.results(doubts) ?? doubts)),
    ...(seen.results ?? []),
    ...(seen.planLog === undefined ? [] : [seen.planLog.result()]),
    ...observed.flatMap(({ results = [] }) => results),
    ...assertionRows([...(seen.planLog?.assertions?.keys() ?? [])]),
  ]
  const impossibleFaults = impossibleIn(subject, seen)
  const exits = seen.servers?.exits ?? []
  const warnings = [...idleCutWarnings(ended.faults), ...[...observed, seen].flatMap(({ warnings = [] }) => warnings)]
  const notChecked = [
    ...untestedSettings(subject, readBack, ended.faults),
    ...[isStopped ? undefined : tried, seen.circumstances, seen.servers, ...observed].flatMap(
      (each) => each?.notChecked ?? [],
    ),
  ]
  const fields: Partial<RunCircumstances> = {
    ...(exits.length > 0 && { exits }),
    ...(seen.servers?.crashes && { crashes: seen.servers.crashes }),
    ...(notChecked.length > 0 && { notChecked }),
    ...(warnings.length > 0 && { warnings }),
    ...early?.fields(),
    ...(effort && { effort }),
    ...(impossibleFaults.length > 0 && { impossibleFaults }),
    declared: declaredBy({ ...subject, own: families.filter(isUsersFamily) }, { ...scenario, readBack }),
    ...(seen.reportsLeader && { leaderChanges: leaders.changes, leaders: leaders.leaders.slice(0, LEADERS_KEPT) }),
  }
  for (const each of observed) Object.assign(fields, each.fields)
  return { results, fields }
}

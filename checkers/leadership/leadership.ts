/**
 * Checks and measures leader election from the answers of the nodes, in O(ops log ops). An anomaly is a violation only
 * if the system promises to rule it out (core/election.ts). The others are reported as allowed.
 */

import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, doubting } from '../../harness/core/doubts/doubt.ts'
import { type Claim, type Commit, type LeadershipFigures, USUAL_ELECTION } from '../../harness/core/election.ts'
import { promisedName } from '../../harness/core/faults/conduct.ts'
import type { History } from '../../harness/core/history/history.ts'
import { answersOf, type OkAnswer, tenuresOf } from '../../harness/core/tenures.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { doubtAtEnd, missedBound } from './after-heal.ts'
import { leaseEndedEarly, overlap, tokenWentBack, twoLeaders } from './claims.ts'
import { deposedLeaderCommits, positionWentBack, twoValuesChosen } from './commits.ts'
import { LEADERSHIP_ANOMALIES } from './declared.ts'
import { lowTokenRemains, tokenUsedAgain } from './falling-tokens.ts'
import { familiesIn, firstClockFault } from './finding.ts'
import { measures } from './measures.ts'
import { recheck } from './recheck.ts'
import { staleEffectFinding, staleEffects } from './resource.ts'

const NAME = 'leadership'

export const leadership: Checker = {
  name: NAME,
  summary: 'a token has one leader, a deposed leader changes nothing, and one leader remains after the last heal',
  anomalies: LEADERSHIP_ANOMALIES,
  applies: ({ schema }) => 'leads' in schema || 'the workload does not ask who leads',
  check: (history, run, { steps }) =>
    history.length > steps
      ? undecided(NAME, because('search-limit', `${history.length} ops are more than ${steps} steps`))
      : check(history, run),
  twin: recheck,
}

function check(history: History, run: RunFacts): CheckResult {
  const { election = USUAL_ELECTION, requestedFaults, ownFamilies, isUnfenced = false } = run
  const { token: tokenName, hasUniqueTokens, guardsCommits, exclusiveUnder, isBoundExact } = election
  const claims = answersOf<Claim>(history, 'leads')
  const commits = accepted<Commit>(history, 'commit')
  const writes = accepted<number>(history, 'act')
  const tenures = tenuresOf(history, ownFamilies, claims)
  const [unfenced, fenced] = [staleEffects(writes, false), staleEffects(writes, true)]
  const [stale] = isUnfenced ? unfenced : fenced
  const late = missedBound(history, claims, election.electsWithinMs)
  const isExclusive =
    exclusiveUnder &&
    [...requestedFaults, ...familiesIn(history)].every(
      (fault) => exclusiveUnder.includes(fault) || exclusiveUnder.includes(promisedName(fault, ownFamilies)),
    )
  const skewed = firstClockFault(history, ownFamilies, election.leaseMayEndUnder)
  const beforeSkew = claims.filter(({ completed }) => completed < skewed)
  const early = leaseEndedEarly(beforeSkew, tokenName)
  // Without fencing, every write of such a leader is stale, but the clients may have sent none, as in the final phase.
  const deposed = isUnfenced && stale === undefined ? overlap(tenures, claims, tokenName, true) : undefined
  const findings = [
    [twoValuesChosen(commits, history), guardsCommits],
    [twoLeaders(tenures, tokenName), hasUniqueTokens],
    [deposedLeaderCommits(commits, tokenName), guardsCommits],
    [tokenWentBack(tenures, tokenName) ?? tokenUsedAgain(claims, tokenName), hasUniqueTokens],
    [early ?? leaseEndedEarly(claims, tokenName), early !== undefined],
    [stale && staleEffectFinding(stale, claims, tokenName, !isUnfenced), isUnfenced || hasUniqueTokens],
    [deposed ?? overlap(tenures, claims, tokenName), deposed !== undefined || isExclusive || run.forbidsOverlap],
    [isBoundExact && late, true],
  ] as const
  const anomalies = findings.flatMap(([anomaly, isRuledOut]) => (anomaly && isRuledOut ? [anomaly] : []))
  const allowed = findings.flatMap(([anomaly, isRuledOut]) => (anomaly && !isRuledOut ? [anomaly] : []))
  const stats: LeadershipFigures = {
    ...measures(history, claims, tenures, commits, ownFamilies),
    effects: writes.length,
    staleEffectsUnfenced: unfenced.length,
    staleEffectsFenced: fenced.length,
  }
  const result = { checker: NAME, anomalies, ...(allowed.length > 0 && { allowed }), stats }
  // The last holder of a user's lock may release it, so nobody has to lead at the end.
  const doubt = run.isOwnCode
    ? undefined
    : (late?.sentence ?? (run.expectsFinalPhase ? doubtAtEnd(history, claims) : undefined))
  const isOpen = doubt !== undefined && !(isBoundExact && late)
  if (anomalies.length > 0)
    return { ...result, verdict: 'invalid', ...(isOpen && doubting(because('no-working-leader', doubt))) }
  const reason =
    (tenures.length === 0 ? 'no node ever answered that it leads' : undefined) ??
    doubt ??
    (hasUniqueTokens ? lowTokenRemains(claims, tokenName) : undefined) ??
    allRefused(history, 'act', writes) ??
    allRefused(history, 'commit', commits)
  const leaderless = reason === undefined ? undefined : because('no-working-leader', reason)
  return { ...result, ...concluded([], leaderless, guardsCommits ? positionWentBack(commits) : undefined) }
}

function accepted<Value>(history: History, f: string): readonly OkAnswer<Value>[] {
  return answersOf<Value>(history, f).filter(({ value }) => value !== null)
}

/**
 * Returns the reason for an unknown verdict if the operation `f` (`act` or `commit`) was invoked but never accepted.
 * The checker `stats` would miss that, because a refusal is an ok completion.
 */
function allRefused(history: History, f: string, successes: readonly unknown[]): string | undefined {
  return successes.length === 0 && history.columns.functions.includes(f) ? `no ${f} was ever accepted` : undefined
}

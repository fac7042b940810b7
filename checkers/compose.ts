/**
 * Runs several checkers over one history. If a checker throws, its verdict is unknown with the error message as the
 * reason, and the other checkers still run.
 */

import {
  type Budget,
  type Checker,
  DEFAULT_BUDGET,
  type RunFacts,
  WATCH_BUDGET,
  type Watch,
} from '../harness/contracts/checker.ts'
import { because, doubting, doubtsOf } from '../harness/core/doubts/doubt.ts'
import { withCallers } from '../harness/core/history/callers.ts'
import type { History } from '../harness/core/history/history.ts'
import { refuseUnknown } from '../harness/core/nearest.ts'
import { type CheckResult, concluded, expectedToJudge, mergeVerdicts, type Verdict } from '../harness/core/verdict.ts'
import { unknownIfRecheckDisagrees } from './checker-recheck.ts'
import { CHECKERS, checkerNamed } from './index.ts'
import { hiddenLoss, linearizability } from './linearizability/linearizability.ts'
import { withMeanings } from './meanings.ts'
import { stats } from './stats.ts'

/** Runs the named checkers in the given order. Throws UsageError UNKNOWN_CHECKER before anything is checked. */
export function compose(
  names: readonly string[],
  history: History,
  run: RunFacts,
  budget: Budget = DEFAULT_BUDGET,
): readonly CheckResult[] {
  return runCheckers(names.map(checkerNamed), history, run, budget)
}

/**
 * Limits the search steps per op when checking during a run: each unknown outcome can double the work, which blocks clients, faults and
 * signal handlers. Simulations are exempt, since their clock pauses meanwhile and a seed must always stop at the same op.
 */
const REAL_STEPS_PER_OP = 3_000

/**
 * Returns the online monitor (`Watch`) of the first named checker that can check the run while it is in progress, or
 * undefined if none can.
 */
export function watchOf(names: readonly string[], run: RunFacts, isReal = false): Watch | undefined {
  if (run.asksOnlyDurability) return undefined // Only the final reads show a loss.
  const watcher = names
    .map(checkerNamed)
    .find((checker) => checker.watch !== undefined && checker.applies(run) === true)
  if (!isReal) return watcher?.watch?.(run, WATCH_BUDGET)
  return watcher?.watch?.(run, { ...WATCH_BUDGET, steps: Number.MAX_SAFE_INTEGER }, REAL_STEPS_PER_OP)
}

const FACTS: { readonly [name in keyof RunFacts]-?: 1 } = {
  schema: 1,
  model: 1,
  requestedFaults: 1,
  impossibleFaults: 1,
  ownFamilies: 1,
  isOwnCode: 1,
  mayHaveOutbox: 1,
  expectsFinalPhase: 1,
  hasClosingPhase: 1,
  readsMayBeOld: 1,
  finalReadsMayBeOld: 1,
  flushesWrites: 1,
  silenceMs: 1,
  removals: 1,
  hasOneLog: 1,
  nodesToAsk: 1,
  bindingsMayLag: 1,
  isolation: 1,
  election: 1,
  isUnfenced: 1,
  forbidsOverlap: 1,
  asksOnlyDurability: 1,
  effects: 1,
  keepsClients: 1,
  windows: 1,
  forbidsDuplicates: 1,
  forbidsReordering: 1,
  isNotRecovered: 1,
  unfinished: 1,
  maxOutageMs: 1,
  conditions: 1,
  terms: 1,
  inside: 1,
}
const TOTALS = {
  noun: 1,
  verb: 1,
  acknowledged: 1,
  unread: 1,
  lost: 1,
  duplicated: 1,
  stale: 1,
  isLowerBound: 1,
} as const
const BUDGET: { readonly [name in keyof Budget]-?: 1 } = { steps: 1, bytes: 1, signal: 1 }

/** Returns one result for each checker, in the same order. Each checker gets the whole budget. */
export function runCheckers(
  checkers: readonly Checker[],
  history: History,
  run: RunFacts,
  budget: Budget,
): readonly CheckResult[] {
  refuseUnknown('what checkers may know', run, FACTS)
  refuseUnknown("a checker's budget", budget, BUDGET)
  const named = run.isOwnCode ? withCallers(history) : history
  return unknownIfOnlyStats(checkers.map((checker) => runGuarded(checker, named, run, budget)))
}

/** Adds one anomaly of each name that the reported ones hide. It loads the history only if a checker has to look. */
export function withHiddenAnomalies<Judged extends { readonly results: readonly CheckResult[] }>(
  judged: Judged,
  run: RunFacts,
  history: () => History,
): Judged {
  const reported = judged.results.flatMap(({ anomalies }) => anomalies)
  const results = judged.results.map((result) => {
    const checker = CHECKERS.find(({ name }) => name === result.checker)
    if (result.verdict !== 'invalid' || checker?.findHidden === undefined) return result
    const { anomalies: hidden, doubt } = checker.findHidden(history(), run)
    const anomalies = [...result.anomalies]
    for (const anomaly of hidden)
      if ([...reported, ...anomalies].every(({ name }) => name !== anomaly.name))
        anomalies.push({ ...anomaly, wasHidden: true })
    const added = doubt && (typeof doubt === 'string' ? because('hidden-anomalies', doubt) : doubt)
    return withMeanings(checker, { ...result, anomalies, ...(added && doubting(...(result.doubts ?? []), added)) })
  })
  return { ...judged, results }
}

/** Adds a lost write that lesser anomalies hide, unless a checker has reported one. */
export function withHiddenLoss(
  results: readonly CheckResult[],
  history: History,
  run: RunFacts,
): readonly CheckResult[] {
  if (results.some(({ anomalies }) => anomalies.some(({ name }) => name === 'lost-write'))) return results
  return results.map((result) => {
    if (result.checker !== linearizability.name || result.verdict !== 'invalid') return result
    const loss = hiddenLoss(run.isOwnCode ? withCallers(history) : history, run)
    return loss === undefined ? result : { ...result, anomalies: [...result.anomalies, { ...loss, wasHidden: true }] }
  })
}

/** Merges the verdicts of the checkers that apply. The result is unknown if no checker applies. */
export function overallVerdict(results: readonly CheckResult[]): Verdict {
  return mergeVerdicts(results.flatMap(({ verdict }) => (verdict === 'not-applicable' ? [] : [verdict])))
}

export function runGuarded(checker: Checker, history: History, run: RunFacts, budget: Budget): CheckResult {
  const nothing = { checker: checker.name, anomalies: [], stats: {} }
  try {
    const applies = checker.applies(run)
    if (applies !== true) return { ...nothing, verdict: 'not-applicable', reason: applies }
    const result = expectedToJudge(checker.check(history, run, budget))
    refuseUnknown("a checker's totals", result.totals ?? {}, TOTALS)
    const coded = result.verdict === 'unknown' ? { ...result, doubts: doubtsOf({ results: [result] }) } : result
    return withMeanings(checker, unknownIfRecheckDisagrees(checker, coded, history, run))
  } catch (error) {
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
    return { ...nothing, ...concluded([], because('checker-failed', `the checker itself failed: ${message}`)) }
  }
}

/**
 * Turns valid into unknown if only `stats` applied. That checker shows that operations succeeded, but checks no
 * guarantee.
 */
export function unknownIfOnlyStats(results: readonly CheckResult[]): readonly CheckResult[] {
  const judged = results.some(({ checker, verdict }) => checker !== stats.name && verdict !== 'not-applicable')
  if (judged) return results
  return results.map((result) =>
    result.verdict === 'valid'
      ? { ...result, ...concluded([], because('nothing-checked', 'no guarantee was checked')) }
      : result,
  )
}

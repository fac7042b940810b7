/**
 * Runs several checkers over one history, each behind a guard: one that throws is unknown with its message, never green,
 * and never keeps the others from being heard.
 */

import {
  type Budget,
  type Checker,
  DEFAULT_BUDGET,
  type RunFacts,
  WATCH_BUDGET,
  type Watch,
} from '../harness/contracts/checker.ts'
import type { History } from '../harness/core/history/history.ts'
import { refuseUnknown } from '../harness/core/nearest.ts'
import { type CheckResult, mergeVerdicts, type Verdict } from '../harness/core/verdict.ts'
import { unknownIfRecheckDisagrees } from './checker-recheck.ts'
import { checkerNamed } from './index.ts'
import { withMeanings } from './meanings.ts'
import { stats } from './stats.ts'

/** Checkers by their names in the registry, in this order. Throws UsageError UNKNOWN_CHECKER before anything is checked. */
export function compose(
  names: readonly string[],
  history: History,
  run: RunFacts,
  budget: Budget = DEFAULT_BUDGET,
): readonly CheckResult[] {
  return runCheckers(names.map(checkerNamed), history, run, budget)
}

/** The first of these checkers that can judge such a run while it continues; undefined if none can. */
export function watchOf(names: readonly string[], run: RunFacts): Watch | undefined {
  const watcher = names
    .map(checkerNamed)
    .find((checker) => checker.watch !== undefined && checker.applies(run) === true)
  return watcher?.watch?.(run, WATCH_BUDGET)
}

const FACTS: { readonly [name in keyof RunFacts]-?: 1 } = {
  schema: 1,
  model: 1,
  requestedFaults: 1,
  expectsFinalPhase: 1,
  readsMayBeOld: 1,
  bindingsMayLag: 1,
  isolation: 1,
  election: 1,
  isUnfenced: 1,
  inside: 1,
}
const BUDGET: { readonly [name in keyof Budget]-?: 1 } = { steps: 1, bytes: 1, signal: 1 }

/** One result for each checker, in their order. Each has the whole budget. */
export function runCheckers(
  checkers: readonly Checker[],
  history: History,
  run: RunFacts,
  budget: Budget,
): readonly CheckResult[] {
  refuseUnknown('what checkers may know', run, FACTS)
  refuseUnknown("a checker's budget", budget, BUDGET)
  return unknownIfOnlyStats(checkers.map((checker) => runGuarded(checker, history, run, budget)))
}

/** Of those that apply; unknown if none does. */
export function overallVerdict(results: readonly CheckResult[]): Verdict {
  return mergeVerdicts(results.flatMap(({ verdict }) => (verdict === 'not-applicable' ? [] : [verdict])))
}

function runGuarded(checker: Checker, history: History, run: RunFacts, budget: Budget): CheckResult {
  const nothing = { checker: checker.name, anomalies: [], stats: {} }
  try {
    const applies = checker.applies(run)
    if (applies !== true) return { ...nothing, verdict: 'not-applicable', reason: applies }
    return withMeanings(checker, unknownIfRecheckDisagrees(checker, checker.check(history, run, budget), history, run))
  } catch (error) {
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
    return { ...nothing, verdict: 'unknown', reason: `the checker itself failed: ${message}` }
  }
}

/** `stats` alone judges no guarantee: that a run was not vacuous is no reason to call it valid. */
function unknownIfOnlyStats(results: readonly CheckResult[]): readonly CheckResult[] {
  const judged = results.some(({ checker, verdict }) => checker !== stats.name && verdict !== 'not-applicable')
  if (judged) return results
  return results.map((result) =>
    result.verdict === 'valid' ? { ...result, verdict: 'unknown', reason: 'no guarantee was checked' } : result,
  )
}

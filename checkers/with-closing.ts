/** Judges a run whose closing phase is an appendix both with and without it, so that neither hides a violation. */
import { type Budget, type RunFacts, WHITE_BOX_CHECKERS } from '../harness/contracts/checker.ts'
import { beforeClosing } from '../harness/core/history/before-closing.ts'
import type { History } from '../harness/core/history/history.ts'
import type { CheckResult } from '../harness/core/verdict.ts'
import { runCheckers, runGuarded, unknownIfOnlyStats } from './compose.ts'
import { BUILT_IN_CHECKERS, checkerNamed } from './index.ts'
import { brokerLogs } from './raft/brokers/broker-logs.ts'
import { finalPhaseStart } from './stats.ts'

/** Works like `compose`, and also takes a history that has the closing phase as an appendix. */
export function composeWithClosing(
  names: readonly string[],
  whole: History,
  run: RunFacts,
  budget: Budget,
): readonly CheckResult[] {
  const checkers = names.map(checkerNamed)
  const before = beforeClosing(whole)
  if (before === whole) return runCheckers(checkers, whole, run, budget)
  const wasReadAgain = (finalPhaseStart(whole) ?? 0) > before.length
  const results = checkers.map((checker) => {
    const checkBefore = () => runGuarded(checker, before, { ...run, hasClosingPhase: undefined }, budget)
    // The nodes' logs have the closing writes too.
    if ([...WHITE_BOX_CHECKERS, brokerLogs.name].includes(checker.name)) return runGuarded(checker, whole, run, budget)
    // A user's checker may rely on a history having only one final phase.
    if (!wasReadAgain || !BUILT_IN_CHECKERS.includes(checker)) return checkBefore()
    const late = runGuarded(checker, whole, run, budget)
    if (late.verdict === 'valid' && checker.isPrefixClosed && !late.allowed?.length) return late
    const early = checkBefore()
    return saysMore(late, early) ? late : early
  })
  return unknownIfOnlyStats(results)
}

/** A result keeps the figures and the witness that its seed has always had, unless the closing phase changes what is known. */
function saysMore(late: CheckResult, early: CheckResult): boolean {
  if (early.verdict !== 'invalid') return late.verdict !== early.verdict
  const namesIn = ({ anomalies }: CheckResult) => new Set(anomalies.map(({ name }) => name))
  return namesIn(late).size > namesIn(early).size && early.anomalies.every(({ name }) => namesIn(late).has(name))
}

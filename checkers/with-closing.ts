/** Judges a run's history, and then each turn of its epilogue, in which another node leads. */
import { type Budget, type RunFacts, WHITE_BOX_CHECKERS } from '../harness/contracts/checker.ts'
import { beforeClosing, beforeEpilogue } from '../harness/core/history/before-closing.ts'
import type { History } from '../harness/core/history/history.ts'
import type { CheckResult } from '../harness/core/verdict.ts'
import { availability } from './availability/availability.ts'
import { runCheckers, runGuarded, unknownIfOnlyStats } from './compose.ts'
import { BUILT_IN_CHECKERS, checkerNamed } from './index.ts'
import { foundInTurn, turnsThatDiffer, withAllTurns } from './leader-turns.ts'
import { brokerLogs } from './raft/brokers/broker-logs.ts'
import { finalPhaseStart, stats } from './stats.ts'

/** Works like `compose`, and also takes a history that has an appendix. */
export function composeWithClosing(
  names: readonly string[],
  whole: History,
  run: RunFacts,
  budget: Budget,
): readonly CheckResult[] {
  const checkers = names.map(checkerNamed)
  const before = beforeClosing(whole)
  if (before === whole) return runCheckers(checkers, whole, run, budget)
  const closed = beforeEpilogue(whole)
  // In a run whose closing phase is an appendix, that phase can be judged only if final reads follow it.
  const wasReadAgain = (finalPhaseStart(closed) ?? 0) > before.length
  const turns = turnsThatDiffer(whole, run)
  const results = checkers.map((checker) => {
    // The nodes' logs have the writes of the appendix too.
    if ([...WHITE_BOX_CHECKERS, brokerLogs.name].includes(checker.name)) return runGuarded(checker, whole, run, budget)
    if (checker.comparesReplicas) return runGuarded(checker, withAllTurns(whole), run, budget)
    // A user's checker may rely on a history having only one final phase.
    let result =
      closed.length === before.length || (wasReadAgain && BUILT_IN_CHECKERS.includes(checker))
        ? runGuarded(checker, closed, run, budget)
        : runGuarded(checker, before, { ...run, hasClosingPhase: undefined }, budget)
    // The cuts of the turns are no outages, and need not be survived by every operation.
    if (!BUILT_IN_CHECKERS.includes(checker) || checker === stats || checker === availability) return result
    for (const turn of turns) {
      const found = foundInTurn(runGuarded(checker, turn.history, run, budget), turn)
      if (found !== undefined && saysMore(found, result)) result = found
      if (result.verdict === 'invalid') break
    }
    return result
  })
  return unknownIfOnlyStats(results)
}

/** Returns true if the result of a leader's turn should replace the earlier one, because it changes the verdict or adds a kind of anomaly. */
function saysMore(late: CheckResult, early: CheckResult): boolean {
  if (early.verdict !== 'invalid') return late.verdict !== early.verdict
  const namesIn = ({ anomalies }: CheckResult) => new Set(anomalies.map(({ name }) => name))
  return namesIn(late).size > namesIn(early).size && early.anomalies.every(({ name }) => namesIn(late).has(name))
}

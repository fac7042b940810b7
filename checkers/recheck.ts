/**
 * Rechecks the invalid results of a run with each checker's independent second implementation, for the run's record.
 */

import type { RunFacts } from '../harness/contracts/checker.ts'
import type { History } from '../harness/core/history/history.ts'
import type { Recheck } from '../harness/core/results/confirmation.ts'
import type { CheckResult } from '../harness/core/verdict.ts'
import { rechecksOf } from './checker-recheck.ts'
import { CHECKERS } from './index.ts'
import { recheckLinearizability } from './linearizability/recheck.ts'

/** Returns one recheck outcome for each violated key of each checker that has a recheck. */
export function recheckResults(history: History, run: RunFacts, results: readonly CheckResult[]): readonly Recheck[] {
  const others = results.flatMap((result) => {
    const checker = CHECKERS.find(({ name }) => name === result.checker)
    return checker === undefined ? [] : rechecksOf(checker, result, history, run)
  })
  return [...recheckLinearizability(history, run, results), ...others]
}

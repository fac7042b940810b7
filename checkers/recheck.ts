/** What the twins of all checkers say of the results of a run, for its record. */

import type { RunFacts } from '../harness/contracts/checker.ts'
import type { History } from '../harness/core/history/history.ts'
import type { Recheck } from '../harness/core/results/confirmation.ts'
import type { CheckResult } from '../harness/core/verdict.ts'
import { rechecksOf } from './checker-recheck.ts'
import { CHECKERS } from './index.ts'
import { recheckLinearizability } from './linearizability/recheck.ts'

/** One opinion for each violated key of each checker that has a twin. */
export function recheckResults(history: History, run: RunFacts, results: readonly CheckResult[]): readonly Recheck[] {
  const others = results.flatMap((result) => {
    const checker = CHECKERS.find(({ name }) => name === result.checker)
    return checker === undefined ? [] : rechecksOf(checker, result, history, run)
  })
  return [...recheckLinearizability(history, run, results), ...others]
}

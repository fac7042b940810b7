/** What the twins of all checkers say of the results of a run, for its record. */

import type { RunFacts } from '../harness/contracts/checker.ts'
import type { History } from '../harness/core/history/history.ts'
import type { TwinOpinion } from '../harness/core/results/confirmation.ts'
import type { CheckResult } from '../harness/core/verdict.ts'
import { twinOpinions } from './checker-recheck.ts'
import { CHECKERS } from './index.ts'
import { secondOpinion } from './linearizability/recheck.ts'

/** One opinion for each violated key of each checker that has a twin. */
export function secondOpinions(
  history: History,
  run: RunFacts,
  results: readonly CheckResult[],
): readonly TwinOpinion[] {
  const others = results.flatMap((result) => {
    const checker = CHECKERS.find(({ name }) => name === result.checker)
    return checker === undefined ? [] : twinOpinions(checker, result, history, run)
  })
  return [...secondOpinion(history, run, results), ...others]
}

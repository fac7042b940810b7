/**
 * What a checker's own twin says of what the checker found. Of linearizability, whose twin may take long and is asked of runs
 * alone, see linearizability/second-opinion.ts.
 * Pure.
 */

import type { Checker, RecheckFinding, RunFacts } from '../harness/contracts/checker.ts'
import type { History } from '../harness/core/history/history.ts'
import type { Recheck } from '../harness/core/results/confirmation.ts'
import type { Anomaly, CheckResult } from '../harness/core/verdict.ts'

/** The result; unknown where it is invalid, the checker has a twin, and the twin finds nothing of it. */
export function unknownIfRecheckDisagrees(
  checker: Checker,
  result: CheckResult,
  history: History,
  run: RunFacts,
): CheckResult {
  if (result.verdict !== 'invalid' || checker.twin === undefined) return result
  const isFound = finding(checker.twin(history, run))
  if (result.anomalies.some(isFound)) return result
  const [first] = result.anomalies
  const reason =
    `it found ${first?.name} (${first?.sentence}; ops ${first?.ops.join(', ')}), but the cross-check does not: ` +
    'one of the two is wrong, please report it'
  return { ...result, verdict: 'unknown', reason, anomalies: [] }
}

/** One opinion for each key that the result tells of, in its order. It agrees where it finds every anomaly of the key. */
export function rechecksOf(checker: Checker, result: CheckResult, history: History, run: RunFacts): readonly Recheck[] {
  if (result.verdict !== 'invalid' || checker.twin === undefined) return []
  const isFound = finding(checker.twin(history, run))
  const byKey = Map.groupBy(result.anomalies, ({ key }) => key)
  return [...byKey].map(([key, anomalies]) => ({
    checker: checker.name,
    ...(key === undefined ? {} : { key }),
    opinion: anomalies.every(isFound) ? 'agrees' : 'disagrees',
    steps: history.length,
  }))
}

function finding(found: readonly RecheckFinding[]): (anomaly: Anomaly) => boolean {
  const nameOf = ({ name, key }: RecheckFinding) => JSON.stringify([name, key ?? null])
  const names = new Set(found.map(nameOf))
  return (anomaly) => names.has(nameOf(anomaly))
}

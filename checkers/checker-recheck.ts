/**
 * Compares the anomalies that a checker found with those of its recheck, an independent second implementation
 * (`Checker.twin`). The recheck of linearizability can take long and is therefore separate: see
 * linearizability/recheck.ts.
 */

import type { Checker, RecheckFinding, RunFacts } from '../harness/contracts/checker.ts'
import { because } from '../harness/core/doubts/doubt.ts'
import type { History } from '../harness/core/history/history.ts'
import type { Recheck } from '../harness/core/results/confirmation.ts'
import { type Anomaly, type CheckResult, concluded } from '../harness/core/verdict.ts'

/**
 * Turns an invalid result into unknown if the checker's recheck finds none of its anomalies. Other results pass
 * unchanged.
 */
export function unknownIfRecheckDisagrees(
  checker: Checker,
  result: CheckResult,
  history: History,
  run: RunFacts,
): CheckResult {
  if (result.verdict !== 'invalid' || checker.twin === undefined) return result
  const isFound = finding(checker.twin(history, run, keysOf(result)))
  if (result.anomalies.some(isFound)) return result
  const [first] = result.anomalies
  const reason =
    `it found ${first?.name} (${first?.sentence}; ops ${first?.ops.join(', ')}), but the recheck does not: ` +
    'one of the two is wrong, please report it'
  return { ...result, ...concluded([], because('checker-failed', reason)), anomalies: [] }
}

/**
 * Returns one recheck outcome for each key that has anomalies. The recheck agrees if it finds every anomaly of that
 * key.
 */
export function rechecksOf(checker: Checker, result: CheckResult, history: History, run: RunFacts): readonly Recheck[] {
  if (result.verdict !== 'invalid' || checker.twin === undefined) return []
  const isFound = finding(checker.twin(history, run, keysOf(result)))
  const byKey = Map.groupBy(result.anomalies, ({ key }) => key)
  return [...byKey].map(([key, anomalies]) => ({
    checker: checker.name,
    ...(key === undefined ? {} : { key }),
    opinion: anomalies.every(isFound) ? 'agrees' : 'disagrees',
    steps: history.length,
  }))
}

function keysOf({ anomalies }: CheckResult): readonly (string | undefined)[] {
  return anomalies.map(({ key }) => key)
}

function finding(found: readonly RecheckFinding[]): (anomaly: Anomaly) => boolean {
  const nameOf = ({ name, key }: RecheckFinding) => JSON.stringify([name, key ?? null])
  const names = new Set(found.map(nameOf))
  return (anomaly) => names.has(nameOf({ ...anomaly, name: anomaly.restates ?? anomaly.name }))
}

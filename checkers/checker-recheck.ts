/**
 * Compares the anomalies that a checker found with those of its recheck, an independent second implementation (`Checker.twin`). The recheck of
 * linearizability is a search that may stay undecided, so it does not fit that interface: see linearizability/recheck.ts.
 */

import type { Checker, RecheckFinding, RunFacts } from '../harness/contracts/checker.ts'
import { because } from '../harness/core/doubts/doubt.ts'
import type { History } from '../harness/core/history/history.ts'
import type { Recheck } from '../harness/core/results/confirmation.ts'
import { type Anomaly, type CheckResult, concluded } from '../harness/core/verdict.ts'
import { linearizability } from './linearizability/linearizability.ts'
import { refutesEveryKey } from './linearizability/recheck.ts'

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
  return result.verdict === 'invalid' && isRefuted(checker, result, history, run) ? retracted(result) : result
}

function isRefuted(checker: Checker, result: CheckResult, history: History, run: RunFacts): boolean {
  if (checker.name === linearizability.name) return refutesEveryKey(history, run, result)
  return checker.twin !== undefined && !result.anomalies.some(finding(checker.twin(history, run, keysOf(result))))
}

/** Makes a result unknown because its recheck disagrees. It drops the counts of damage too, since they rest on the same anomalies. */
export function retracted({ totals: _, damaged: _damaged, lostAtMs: _times, ...result }: CheckResult): CheckResult {
  const [first] = result.anomalies
  const ops = first?.ops.length ? `; ops ${first.ops.join(', ')}` : ''
  const reason = `it found ${first?.name} (${first?.sentence}${ops}), but the recheck does not: one of the two is wrong, please report it`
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

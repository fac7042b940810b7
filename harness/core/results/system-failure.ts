/**
 * Describes failures in the code of a simulated system: a node throws, or the cluster never becomes ready. Both are
 * findings about the system under test, not errors of the harness.
 */
import type { Anomaly, CheckResult } from '../verdict.ts'

export type SystemFailure = {
  readonly name: 'node-crashed' | 'never-ready'
  readonly sentence: string
  /** The stack trace of the node's exception. It helps the system's author and does not affect the verdict. */
  readonly stack?: string
}

const CRASH = 'crash'

/** Failures beyond this number are only counted, because a node that throws at every start fails once a second. */
const SHOWN_MAX = 20

/** Returns one invalid check result that lists the system's failures, or an empty list if there were none. */
export function failureRows(failures: readonly SystemFailure[]): readonly CheckResult[] {
  if (failures.length === 0) return []
  const anomalies = failures
    .slice(0, SHOWN_MAX)
    .map(({ name, sentence }): Anomaly => ({ name, sentence, ops: [], whiteBox: true }))
  return [{ checker: CRASH, verdict: 'invalid', anomalies, stats: { failures: failures.length } }]
}

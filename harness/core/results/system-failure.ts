/**
 * What goes wrong in the code of a simulated system: a node that throws, and a cluster that never comes to answer. Both are
 * findings about the tested system, not errors of the harness.
 */
import type { Anomaly, CheckResult } from '../verdict.ts'

export type SystemFailure = {
  readonly name: 'node-crashed' | 'never-ready'
  readonly sentence: string
  /** Where a node threw; for its author, and not part of any verdict. */
  readonly stack?: string
}

const CRASH = 'crash'

/** More are counted: a node that throws whenever it is started does so once a second. */
const SHOWN_MAX = 20

/** The row of a run in which the system itself failed; none where it did not. */
export function failureRows(failures: readonly SystemFailure[]): readonly CheckResult[] {
  if (failures.length === 0) return []
  const anomalies = failures
    .slice(0, SHOWN_MAX)
    .map(({ name, sentence }): Anomaly => ({ name, sentence, ops: [], whiteBox: true }))
  return [{ checker: CRASH, verdict: 'invalid', anomalies, stats: { failures: failures.length } }]
}

/**
 * The result of one simulated case, as plain data that is small enough to pass between threads. It is stored as
 * result.json.
 */

import { type Anomaly, type CheckResult, type Naming, namingOf, type Verdict } from '../verdict.ts'
import type { OpCounts } from './record.ts'

export type CaseResult = {
  readonly verdict: Verdict
  /**
   * The results of the history checkers, the Raft invariant monitors and the checks for crashes, liveness and recovery,
   * in a fixed order.
   */
  readonly results: readonly CheckResult[]
  /** A hash of all simulator events. Identical runs have the same hash. */
  readonly eventHash: string
  readonly events: number
  /** The simulated time in ns until the end of the run's last operation. */
  readonly simulatedNs: number
  readonly operations: { readonly [f: string]: OpCounts }
  /** The hit count of each of the system's coverage marks. */
  readonly marks: { readonly [mark: string]: number }
  /** The number of verified faults, by family. */
  readonly faults: { readonly [family: string]: number }
}

/** A summary of an anomaly together with the checker that found it. */
export type FoundAnomaly = Pick<CheckResult, 'checker'> & Naming & Pick<Anomaly, 'sentence'>

/** Returns the anomalies of all checkers, in the order of their results. */
export function anomaliesOf({ results }: Pick<CaseResult, 'results'>): readonly FoundAnomaly[] {
  return results.flatMap(({ checker, anomalies }) =>
    anomalies.map((anomaly) => ({ checker, ...namingOf(anomaly), sentence: anomaly.sentence })),
  )
}

/** The code that is needed to run a case, which is itself only data. */
import type { RunFacts } from '../../contracts/checker.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { History } from '../../core/history/history.ts'
import type { CheckResult } from '../../core/verdict.ts'
import type { ObservableSimCluster } from '../runtime/cluster.ts'
import type { SimObserver } from '../runtime/observer.ts'

export type CaseParts = {
  readonly system: SimSystem
  readonly families: readonly FaultFamily[]
  readonly workload: Workload
  /** Checks the history with the named checkers. */
  readonly check: (names: readonly string[], history: History, facts: RunFacts) => readonly CheckResult[]
  /** An additional observer of the cluster. It must not affect the run. */
  readonly observe?: SimObserver
  /**
   * This is called after the simulator has processed each event, such as a message or a timer. A replay uses it to
   * compare event hashes and find where two runs diverge.
   */
  readonly onEvent?: (cluster: ObservableSimCluster) => void
}

/** What a case is run with, beside what it says itself. */
import type { RunFacts } from '../contracts/checker.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { SimSystem } from '../contracts/sim-system.ts'
import type { Workload } from '../contracts/workload.ts'
import type { History } from '../core/history/history.ts'
import type { CheckResult } from '../core/verdict.ts'
import type { ObservableSimCluster } from '../runtime/sim/cluster.ts'
import type { SimObserver } from '../runtime/sim/observer.ts'

export type CaseParts = {
  readonly system: SimSystem
  readonly families: readonly FaultFamily[]
  readonly workload: Workload
  /** Judges the history by checkers of these names. */
  readonly check: (names: readonly string[], history: History, facts: RunFacts) => readonly CheckResult[]
  /** Looks on too; changes nothing. */
  readonly observe?: SimObserver
  /** Called after every event with the hash of all events so far: for replays that must find where two runs differ. */
  readonly onEvent?: (cluster: ObservableSimCluster) => void
}

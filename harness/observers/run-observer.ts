/** Hooks that let optional features of real clusters, such as disk monitoring, observe a run without the run depending on them. */
import type { RunFacts } from '../contracts/checker.ts'
import type { History } from '../core/history/history.ts'
import type { Op } from '../core/history/op.ts'
import type { FaultSummary, RunCircumstances } from '../core/results/record.ts'
import type { Scenario } from '../core/scenario.ts'
import type { CheckResult } from '../core/verdict.ts'

export type ObservedRun = {
  readonly scenario: Scenario
  readonly system?: { readonly name: string; readonly exitsWhenCutOff?: true } | undefined
  readonly store: { path(name: string): string; writeText(name: string, text: string): void }
  readonly monotonicNs: () => number
}

export interface RunObserver {
  /** The run's clock starts when this call has ended. */
  begin?(): Promise<void>
  onOp?(op: Op): void
  /** The run calls `finish` after its last op, while the cluster still exists. A run that ends in an error does not call it. */
  finish(run: { readonly hasCrashPoints: boolean }): Promise<Observed | undefined>
  /** The run always calls `stop`, even after an error. The observer must not touch the cluster afterwards. */
  stop?(): void
}

export interface ObserverOfClients extends RunObserver {
  /** Returns true while a client that is kept alive has yet to show whether it works again. The first call marks the recovery. */
  readonly awaitsClients: () => boolean
  /** True if such a client has turned out to be at fault itself. */
  readonly hasBrokenClient: boolean
}

export type Observed = {
  /** The observations that are passed on to the checkers. */
  readonly facts?: Partial<RunFacts>
  /** Returns what this observer adds to the run's results. It is called after the nodes' logs are stored and the checkers have run. */
  conclude(run: CheckedRun): Pick<RunCircumstances, 'warnings' | 'notChecked'> & {
    readonly fields: Partial<RunCircumstances>
    readonly results?: readonly CheckResult[]
    /** These results explain the checkers' doubts, and so come before them. */
    readonly causes?: readonly CheckResult[]
  }
}

export type CheckedRun = {
  readonly history: History
  readonly faults: readonly FaultSummary[]
  readonly checked: readonly CheckResult[]
  /** True if the run was stopped early at a violation. Faults that have had no effect yet are then not reported as a problem. */
  readonly isStopped: boolean
}

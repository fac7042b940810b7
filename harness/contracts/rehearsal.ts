/** The result of executing plans against an imaginary cluster, in which every trigger fires and every role is filled at once. */
import type { Trigger } from '../core/plan/step.ts'
import type { StepRecord } from '../core/results/step-record.ts'

export type Rehearsal = {
  /** The timeline. Its nodes are only an example wherever the plan names a role. */
  readonly steps: readonly StepRecord[]
  /** The families that the plans use, with `cut` among them. */
  readonly families: readonly string[]
  readonly triggers: readonly Trigger[]
  /** The earliest time at which all plans can have ended. */
  readonly lengthNs: number
  /** True if a step repeats until the run ends. */
  readonly isEndless: boolean
}

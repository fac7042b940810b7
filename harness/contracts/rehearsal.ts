/** The result of executing plans against an imaginary cluster, in which every trigger fires and every role is filled at once. */
import type { FileLine, Trigger } from '../core/plan/step.ts'
import type { StepRecord } from '../core/results/step-record.ts'

export type Rehearsal = {
  /** The steps as the dry run executed them. Where the plan names a role such as `leader`, the nodes are only examples. */
  readonly steps: readonly StepRecord[]
  /** The fault families that the plans use, including those that exist only in plans, such as `cut`. */
  readonly families: readonly string[]
  readonly triggers: readonly Trigger[]
  /** The earliest time at which all plans can have ended. */
  readonly lengthNs: number
  /** True if a step repeats until the run ends. */
  readonly isEndless: boolean
  /** For each assertion that failed on the imaginary cluster, the user's lines that led to it. The steps after it were not rehearsed. */
  readonly cutShortAt?: readonly (readonly FileLine[])[]
  /** A warning that names the step at which a rehearsal with `needsMajority` ended, because no leader could come. */
  readonly leaderless?: string
}

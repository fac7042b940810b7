/**
 * Defines the corroboration of an invalid verdict: a recheck by an independent algorithm, and reruns of the same plan. It is part of the record and
 * never changes the verdict. If the recheck confirms none of a checker's anomalies, checkers/checker-recheck.ts has already made that result unknown.
 */
import type { Verdict } from '../verdict.ts'

/** The result of rechecking, with an independent algorithm, one key on which a checker found a violation. */
export type Recheck = {
  readonly checker: string
  readonly key?: string
  /**
   * `disagrees` means that the recheck found no violation, so it or the checker has a bug. `undecided` means that it
   * ran out of steps.
   */
  readonly opinion: 'agrees' | 'disagrees' | 'undecided'
  /**
   * If the recheck confirms a linearizability violation, this is the index of the completion at which no valid order
   * remains.
   */
  readonly op?: number
  readonly steps: number
}

export type Rerun = {
  /** The rerun's folder, relative to the original run's folder. It is absent if the rerun ended in an error. */
  readonly folder?: string
  /** The rerun's verdict. It is absent if the rerun reached none. */
  readonly verdict?: Verdict
  /** The error that kept the rerun from reaching a verdict. */
  readonly error?: string
  /** True if, in the rerun, the same checker reported one of the original anomalies again. */
  readonly same: boolean
  /** True if the rerun's history is byte-identical to the original. Only simulated runs have this field. */
  readonly sameHistory?: boolean
}

export type Confirmation = {
  /** The results of the rechecks. The list is empty if the checkers that found a violation have no recheck. */
  readonly twin: readonly Recheck[]
  /** The results of running the same plan again. It is absent if no reruns were requested. */
  readonly reruns?: readonly Rerun[]
}

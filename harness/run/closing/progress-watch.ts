/** The step of the closing phase that waits for what the system must do by itself. Its rounds show only that requests are answered. */
import type { Doubt } from '../../core/doubts/doubt.ts'
import type { ClientOp } from '../../core/history/op.ts'
import type { ResumedLoad } from './resumed-load.ts'
import type { Stages } from './stages.ts'

/** The part of the run in which a request ended. `between` covers the recovery, and final reads that come before the closing phase. */
export type RunPart = 'beginning' | 'main' | 'between' | 'closing'

export type ProgressWait = {
  readonly load: ResumedLoad
  readonly recoveryNs: number
  /** The workers of each node that is still a member. */
  readonly workers: ReadonlyMap<string, readonly number[]>
  /**
   * If true, the rounds have found the system degraded, so the only open question is whether it has stopped. They took the whole
   * patience, so progress that they saw says nothing about the end.
   */
  readonly isDegraded: boolean
  readonly hasMovedClocks: boolean
}

export type ProgressOutcome = { readonly doubt?: Doubt; readonly notChecked?: string }

export type ProgressWatch = {
  /** Says what `wait` waits for, for the status line. */
  readonly awaited: string
  /** The caller passes each completion, except those of probes. */
  note(op: ClientOp, part: RunPart): void
  wait(parts: ProgressWait): Stages<ProgressOutcome>
}

/** The pause between two tries. */
export const RETRY_NS = 200_000_000

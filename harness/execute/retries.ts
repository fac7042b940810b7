/** Decides whether a run must start again with other faults. */

import { HarnessError, messageOf } from '../core/errors.ts'
import { type Refusals, refusedByEngine } from '../scenario/possible-families.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'

export type Retry = { readonly prepared: PreparedRun; readonly note: string }

/**
 * Leaves out the faults that the engine or the servers refused, unless the user named one. The refusal comes before any op, so no
 * history is lost. No trial can foresee that of clocks, because only a running server shows its kind of program.
 */
export function retryWithoutRefused(prepared: PreparedRun, error: unknown): Retry | undefined {
  const { clocks, refused } = error instanceof HarnessError ? error.facts : {}
  const refusals = typeof clocks === 'string' ? { clocks } : (refused as Refusals | undefined)
  const again = refusals && prepared.prepareWithout?.(refusals)
  if (again === undefined || refusedByEngine(again, refusals).length > 0) return undefined
  const types = new Set(refusedByEngine(prepared, refusals).map((why) => why.split(':')[0]))
  const note = `${clocks ?? messageOf(error)}, so the run starts again without ${[...types].join(', ')}`
  return types.size === 0 ? undefined : { prepared: again, note }
}

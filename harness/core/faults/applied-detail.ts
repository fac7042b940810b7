/** Reads the detail of a fault's `applied` op. It is null for most simulated faults, and a directed scenario puts its grudge there. */
import type { Json } from '../json.ts'
import { type HeldCall, isHeldCall } from './file-points.ts'
import { type HeldLine, isHeldLine } from './held-lines.ts'

/** The detail of a `healed` op if a later step has taken the stopped servers over, and will start them itself. */
export const TAKEN_OVER = 'taken over'

export type AppliedDetail = {
  /** When injection began, for a fault that waits between its actions. The history's `applied` op marks only the end of injection. */
  readonly beganNs?: number
  /** When injection began, for a fault that has no explicit waits but still took time to inject, as on a real cluster. */
  readonly firstStepNs?: number
  /** The nodes that were selected for the fault. The field is present only if the fault really hit different nodes. */
  readonly chosen?: readonly string[]
  /** If present, the fault was set to flap: active for this many nanoseconds, then healed for as long, and so on. */
  readonly flapNs?: number
  /** The log line at which a thread waited while the fault was injected. Only a `hold` and an exact step have one. */
  readonly held?: HeldLine
  /** The call on a file at which a server waited while the fault was injected. */
  readonly heldCall?: HeldCall
}

export function readAppliedDetail(detail: Json): AppliedDetail {
  if (typeof detail !== 'object' || detail === null) return {}
  const { beganNs, firstStepNs, chosen, flapNs, held, heldCall } = detail as { readonly [name: string]: Json }
  return {
    ...(typeof beganNs === 'number' && { beganNs }),
    ...(typeof firstStepNs === 'number' && { firstStepNs }),
    ...(Array.isArray(chosen) && { chosen: chosen.map(String) }),
    ...(typeof flapNs === 'number' && { flapNs }),
    ...(isHeldLine(held) && { held }),
    ...(isHeldCall(heldCall) && { heldCall }),
  }
}

/** Returns the time from which a fault may have disturbed the system. `appliedNs` is the end of its injection. */
export function injectionBeganNs({ beganNs, firstStepNs }: AppliedDetail, appliedNs: number): number {
  return beganNs ?? firstStepNs ?? appliedNs
}

/** Compares the faults of a run with those that `--nemesis` asked for. */

import type { PlannedFault } from '../faults/fault.ts'
import type { NemesisRequest } from '../scenario.ts'
import type { FaultSummary } from './record.ts'

export function requestText({ family, target, role = target }: NemesisRequest): string {
  return role === undefined ? family : `${family}:${role}`
}

/** A request that names a target is fulfilled only by a fault with that target, so a kill of the leader is no `kill:all`. */
export function fulfils(fault: Pick<FaultSummary, 'type' | 'target'>, request: NemesisRequest): boolean {
  return fault.type === request.family && fault.target === (request.role ?? request.target ?? fault.target)
}

export function isPlannedFor(
  { fault: { type, target, role = target } }: PlannedFault,
  request: NemesisRequest,
): boolean {
  return fulfils({ type, target: role }, request)
}

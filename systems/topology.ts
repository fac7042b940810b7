/** What the brokers have in common for the workload `topology`. */
import type { Combination, Refusal } from '../harness/contracts/system-facts.ts'
import { MAKE_OBJECT, READ_OBJECT, REMOVE_OBJECT, USE_OBJECT } from '../harness/core/topology.ts'

export const OBJECT_FUNCTIONS: readonly string[] = [MAKE_OBJECT, USE_OBJECT, REMOVE_OBJECT, READ_OBJECT]

/** A read tries an object with this content, which no use has. */
export const TRIAL_CONTENT = 0

export function refusalOfTopology({ functions, attached }: Combination): Refusal | undefined {
  if (!functions.includes(MAKE_OBJECT) || attached === undefined || attached.compose !== undefined) return undefined
  return {
    message: 'this workload leaves many objects behind, so it does not run on a cluster that was already running',
    hint: 'Give --compose with a file, or let ordeal start the nodes.',
  }
}

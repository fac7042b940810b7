/** Gives each node of a clock fault an error of its own. Clocks that are all wrong by the same amount still agree, which tests little. */
import type { AppliedFault } from '../../harness/contracts/nemesis.ts'

/** `spread` gives each node a different skew. schedule/clock-skew.ts sets it for random faults that hit several nodes. */
export const SPREAD = {
  spread: { choices: [false, true], help: 'If true, the nodes get 1, -1/2, 1/3 and so on of the offset or rate.' },
}

type Share = { readonly nodes: readonly string[]; readonly of: (amount: number) => number }

/**
 * With `spread`, the nodes get 1, -1/2, 1/3, -1/4 and so on of the fault's offset or rate. These shares all differ, and keep every rate
 * between half and twice the true one. Otherwise all nodes get the whole amount.
 */
export function sharesOf({ fault, hit }: AppliedFault): readonly Share[] {
  if (fault.parameters['spread'] !== true) return [{ nodes: hit, of: (amount) => amount }]
  return hit.map((node, i) => ({ nodes: [node], of: (amount) => Math.round(((-1) ** i * amount) / (i + 1)) || 0 }))
}

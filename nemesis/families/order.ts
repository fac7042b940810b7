/** A fault that takes nodes in a random order keeps the seed of that order, so that a stored fault repeats it. */
import type { Fault } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import { Random } from '../../harness/core/random.ts'

export const ORDER_MAX = 2 ** 32 - 1
export const ORDER = { order: { min: 0, max: ORDER_MAX, help: 'The seed of the order in which the nodes are taken.' } }

export function shuffleNodes(fault: Fault, nodes: readonly string[]): readonly string[] {
  return Random.stream(readParameter(fault, ORDER, 'order'), 'order').shuffle(nodes)
}

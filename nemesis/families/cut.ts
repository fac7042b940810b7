/**
 * The fault `cut` drops the packets between two groups of nodes, and leaves their links to all others alone. Only a plan can name two
 * groups, so this family is not in the registry, and no random schedule draws it.
 */

import type { AppliedFault, FaultFamily } from '../../harness/contracts/nemesis.ts'
import type { Grudge } from '../../harness/core/faults/fault.ts'
import { isolate, union } from './grudge.ts'
import { choiceParameter, nodesParameter } from './parameters.ts'

export const cut: FaultFamily = {
  type: 'cut',
  summary: 'cuts the links between two groups of nodes, in both directions or in one',
  sentence: 'Links between {nodes} were cut',
  needs: ['links'],
  targets: ['all'],
  minNodes: 2,
  hitsChosen: true,
  plan: (_random, target) => ({ type: 'cut', target, parameters: { from: [], to: [], oneWay: false } }),
  apply: (applied) => [
    {
      port: 'links',
      do: 'drop',
      fault: applied.id,
      grudge: grudgeOf(applied),
      ...(applied.fault.parameters['passesHandshakes'] === true && { passesHandshakes: true }),
    },
  ],
  verify: (applied) => [{ port: 'links', grudge: grudgeOf(applied) }],
  heal: ({ id }) => [{ port: 'links', do: 'restore', fault: id }],
}

/** The groups may overlap, as in `cut: [leader, all]`. A node never loses its link to itself. */
function grudgeOf({ fault, nodes }: AppliedFault): Grudge {
  const [from, to] = [nodesParameter(fault, 'from', nodes), nodesParameter(fault, 'to', nodes)]
  const direction = choiceParameter(fault, 'oneWay', [true, false]) ? 'outbound' : 'both'
  return union(...from.map((node) => isolate([node], to, direction)))
}

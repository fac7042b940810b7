/** Injects a partition into N groups as N - 1 two-sided partitions, so that the run's saved fault plan can replay it. */

import { sparedBy } from '../../harness/contracts/takes-out.ts'
import { listed } from '../../harness/core/listed.ts'
import type { FaultAction } from '../../harness/core/plan/step.ts'
import { actionText } from '../../harness/core/plan/text.ts'
import type { Task } from '../tasks/ask.ts'
import { type ChosenSides, choose, type Due, inject, isUnknowable, type Stage } from './actions.ts'
import { clientFaultOf } from './client-side.ts'
import type { ActiveFault } from './faults.ts'
import { instanceFaultOf } from './instances.ts'
import { Mistake } from './mistake.ts'

/** Injects a plan step's faults and returns them. Only a partition into three or more sides yields more than one fault. */
export function* injectAll(stage: Stage, action: FaultAction, due: Due): Task<readonly ActiveFault[]> {
  const ofClients = clientFaultOf(stage, action, due) ?? instanceFaultOf(stage, action, due)
  if (ofClients !== undefined) return listOf(yield* inject(stage, ofClients, due, actionText(action)))
  if (action.do !== 'fault' || action.family !== 'partition' || !Array.isArray(action.nodes))
    return listOf(yield* inject(stage, action, due))
  const { nodes } = stage.host
  const family = stage.family(action.family, true)
  const chosen = yield* choose(stage, action.nodes, due, family && sparedBy(family, nodes, stage.roles))
  const { sides } = chosen
  const hit = nodes.filter((node) => sides.flat().includes(node))
  // A list such as [leader, followers] covers all nodes, so its items must be the sides of the partition.
  const isSplit = hit.length === nodes.length && sides.length > 1 && sides.some((side) => side.length > 1)
  if (action.hasSides !== true && !isSplit)
    return listOf(yield* inject(stage, action, due, undefined, { ...chosen, sides: [hit] }))
  const { direction = 'both', ...others } = action.parameters
  if (direction !== 'both' || Object.keys(others).length > 0)
    throw new Mistake(
      'a partition into sides cuts both directions, and takes no parameter',
      'For one direction, write `cut: { from: A, to: B }`.',
    )
  const twice = sides.flat().find((node, i, all) => all.indexOf(node) < i)
  if (twice !== undefined && !isUnknowable(stage, action.nodes, due.scope))
    throw new Mistake(
      `'${actionText(action)}' puts ${twice} on two sides`,
      'Name each node once. The rest of the cluster is `{ role: all, not: NODES }`.',
    )
  return yield* separate(stage, chosen, action, due)
}

function* separate(stage: Stage, chosen: ChosenSides, { flapNs }: FaultAction, due: Due): Task<readonly ActiveFault[]> {
  const { sides } = chosen
  const unnamed = stage.host.nodes.filter((node) => !sides.flat().includes(node))
  const note = unnamed.length === 0 ? '' : `, while all still reach ${listed(unnamed)}`
  const faults: ActiveFault[] = []
  for (const [i, from] of sides.slice(0, -1).entries()) {
    const to = sides.slice(i + 1).flat()
    const cut: FaultAction = { do: 'cut', from, to, isOneWay: false, ...(flapNs !== undefined && { flapNs }) }
    if (i > 0) yield { ask: 'turn' }
    faults.push(
      ...listOf(yield* inject(stage, cut, due, `${actionText(cut)}${note}`, { ...chosen, sides: [from, to] })),
    )
  }
  return faults
}

function listOf(fault: ActiveFault | undefined): readonly ActiveFault[] {
  return fault === undefined ? [] : [fault]
}

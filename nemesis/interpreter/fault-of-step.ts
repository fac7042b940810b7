/** Converts a plan step, such as `kill: n1`, into the fault object that the nemesis of that type expects. */

import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { EVERY_TARGET, type Fault, FOLLOWERS, type Target } from '../../harness/core/faults/fault.ts'
import { completeParameters } from '../../harness/core/plan/parameters.ts'
import type { FileLine } from '../../harness/core/plan/step.ts'
import type { Random } from '../../harness/core/random.ts'
import { type Roles, roleNames } from '../../harness/core/roles.ts'
import { Mistake } from './mistake.ts'

/** Parses a step's `was`, which says how a recorded run chose the nodes: by a target such as `leader`, a role or a name. */
export function targetNamed(was: string, roles: Roles | undefined): Pick<Fault, 'target' | 'role'> {
  if (was === FOLLOWERS.role && !roleNames(roles).includes(was)) return FOLLOWERS
  const target = EVERY_TARGET.find((each) => each === was)
  return target === undefined ? { target: 'one', role: was } : { target }
}

/**
 * Returns the first target, such as `one` or `minority`, that the fault type supports and that fits `count` nodes. Only the count
 * matters, so that a recorded plan replays the same fault. Throws Mistake if the fault type cannot hit that many nodes.
 */
export function targetFor({ type, targets, minNodes = 1 }: FaultFamily, count: number, nodes: number): Target {
  if (nodes < minNodes) throw new Mistake(`'${type}' needs at least ${minNodes} nodes, and the cluster has ${nodes}`)
  const fits: { readonly [target in Target]: boolean } = {
    all: count === nodes,
    one: count === 1,
    leader: count === 1,
    follower: count === 1,
    minority: 2 * count < nodes,
    majority: 2 * count >= nodes && count < nodes,
  }
  const target = (Object.keys(fits) as Target[]).find((each) => fits[each] && targets.includes(each))
  if (target !== undefined) return target
  throw new Mistake(`'${type}' cannot hit ${count} of ${nodes} nodes`, `It can hit: ${targets.join(', ')}.`)
}

/** Builds the fault for a plan step. A parameter that the step omits gets the fault type's default, or else a random value. */
export function faultOf(
  family: FaultFamily,
  aim: Pick<Fault, 'target' | 'role'>,
  given: Fault['parameters'],
  random: Random,
  place?: FileLine,
): Fault {
  const drawn = family.plan(random, aim.target)
  return { ...drawn, ...aim, parameters: completeParameters(family, given, drawn.parameters, place) }
}

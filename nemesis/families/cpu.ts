/**
 * The fault `cpu` leaves some nodes little CPU time, as on an overloaded machine. Their heartbeats go out late, and
 * their decisions may be outdated when they act on them.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { CPU_PERCENT_MIN } from '../../harness/core/faults/cpu-squeeze.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'

/** These shares of one CPU are enough to finish an election, but too small to keep up with the clients. */
const PERCENTS = [5, 10, 25] as const

const PARAMETERS = { percent: { min: CPU_PERCENT_MIN, max: 100, help: 'The share of one CPU that each node gets.' } }

export const cpu: BuiltInFamily = {
  type: 'cpu',
  summary: 'limits nodes to 5-25% of one CPU',
  group: 'slow-node',
  effects: ['slows'],
  needs: ['cpu'],
  targets: TARGETS,
  parameters: PARAMETERS,
  plan: (random, target) => ({ type: 'cpu', target, parameters: { percent: random.pick(PERCENTS) } }),
  apply: (applied) => [
    { port: 'cpu', do: 'squeeze', fault: applied.id, nodes: applied.hit, percent: percentOf(applied) },
  ],
  verify: (applied) => [{ port: 'cpu', nodes: applied.hit, percent: percentOf(applied) }],
  heal: ({ id }) => [{ port: 'cpu', do: 'restore', fault: id }],
}

function percentOf({ fault }: AppliedFault): number {
  return readParameter(fault, PARAMETERS, 'percent')
}

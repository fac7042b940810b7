/**
 * The fault `rate` limits the bandwidth between the hit nodes and the others, in one or both directions. Excess packets
 * wait in a queue, and are dropped when it is full. It follows jepsen.net (rate 1mbit), but does not limit client
 * traffic.
 */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { DIRECTION, linksOf } from './partition.ts'

const MBIT = 1_000_000
const PARAMETERS = {
  ...DIRECTION,
  // Below this range even heartbeats are late, and above it no probe can measure the limit.
  bitsPerSecond: { min: 8_000, max: 100 * MBIT, help: 'The bandwidth of each link.' },
}

export const rate: BuiltInFamily = {
  type: 'rate',
  summary: 'limits links between some nodes and the others to 1 or 10 Mbit/s',
  group: 'bad-links',
  effects: ['slows'],
  needs: ['rate'],
  targets: TARGETS,
  minNodes: 2,
  parameters: PARAMETERS,
  plan(random, target) {
    const direction = random.pick(['both', 'both', 'inbound', 'outbound'] as const)
    const bitsPerSecond = random.pick([MBIT, MBIT, 10 * MBIT])
    return { type: 'rate', target, parameters: { direction: target === 'all' ? 'both' : direction, bitsPerSecond } }
  },
  planDefaults: () => ({ direction: 'both' }),
  apply: (applied) => [
    { port: 'rate', do: 'set', fault: applied.id, links: linksOf(applied), bitsPerSecond: bitsPerSecondOf(applied) },
  ],
  verify: (applied) => [{ port: 'rate', links: linksOf(applied), bitsPerSecond: bitsPerSecondOf(applied) }],
  heal: ({ id }) => [{ port: 'rate', do: 'reset', fault: id }],
}

function bitsPerSecondOf({ fault }: AppliedFault): number {
  return readParameter(fault, PARAMETERS, 'bitsPerSecond')
}

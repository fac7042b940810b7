/**
 * Rate: links between the nodes hit and the others carry few bits a second, one way or both. What does not pass waits, and what
 * finds no room to wait is lost.
 * After jepsen.net (rate 1mbit), which limits all that a node sends; here clients are spared.
 */

import type { AppliedFault } from '../harness/contracts/nemesis.ts'
import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'
import { linksOf } from './quality-fault.ts'

const MBIT = 1_000_000
/** Below it not even heartbeats pass in time; above it no probe measures it. */
const SLOWEST = 8_000
const FASTEST = 100 * MBIT

export const rate: BuiltInFamily = {
  type: 'rate',
  summary: 'limits links between some nodes and the others to 1 or 10 Mbit/s',
  group: 'bad-links',
  effects: ['slows'],
  needs: ['rate'],
  targets: TARGETS,
  minNodes: 2,
  plan(random, target) {
    const direction = random.pick(['both', 'both', 'inbound', 'outbound'] as const)
    const bitsPerSecond = random.pick([MBIT, MBIT, 10 * MBIT])
    return { type: 'rate', target, parameters: { direction: target === 'all' ? 'both' : direction, bitsPerSecond } }
  },
  apply: (applied) => [
    { port: 'rate', do: 'set', fault: applied.id, links: linksOf(applied), bitsPerSecond: bitsPerSecondOf(applied) },
  ],
  verify: (applied) => [{ port: 'rate', links: linksOf(applied), bitsPerSecond: bitsPerSecondOf(applied) }],
  heal: ({ id }) => [{ port: 'rate', do: 'reset', fault: id }],
}

function bitsPerSecondOf({ fault }: AppliedFault): number {
  return integerParameter(fault, 'bitsPerSecond', SLOWEST, FASTEST)
}

/**
 * The fault `wall-jump` sets the wall clocks of some nodes ahead or back by an offset, until it is healed. It affects
 * systems that order events by timestamp or expire leases by the wall clock. The offsets follow Jepsen's clock bump,
 * which reaches about five minutes, and add an hour and a day.
 */

import { type Fault, TARGETS } from '../../harness/core/faults/fault.ts'
import { NO_SKEW, type WallSkew } from '../../harness/core/faults/wall-skew.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'
import { wallClockFault } from './wall-clock-fault.ts'

const HOUR_MS = 3_600_000
/** The offsets, in both directions, are 1.5^n ms for n = 6, 11, 16, 21, 26 and 31, an hour, and a day. */
const OFFSETS_MS = [11, 87, 657, 4_988, 37_877, 287_627, HOUR_MS, 24 * HOUR_MS].flatMap((ms) => [ms, -ms])
/** The largest offset is one year. */
const OFFSET_MS_MAX = 365 * 24 * HOUR_MS

export const wallJump: BuiltInFamily = {
  type: 'wall-jump',
  summary: 'sets wall clocks of nodes ahead or back, by 11 ms to a day',
  targets: TARGETS,
  plan: (random, target) => ({ type: 'wall-jump', target, parameters: { offsetMs: random.pick(OFFSETS_MS) } }),
  ...wallClockFault(skewOf),
}

function skewOf(fault: Fault): WallSkew {
  return { ...NO_SKEW, offsetUs: 1_000 * integerParameter(fault, 'offsetMs', -OFFSET_MS_MAX, OFFSET_MS_MAX) }
}

/**
 * The fault `wall-strobe` makes the wall clocks of some nodes jump back and forth between the true time and an offset.
 * It follows Jepsen's clock strobe, with offsets from 4 ms to 262 s. Jepsen's periods start at 1 ms and these at 20 ms,
 * because on containers the harness performs each jump, and its timers are not precise enough while it also runs the
 * clients.
 */

import { type Fault, TARGETS } from '../../harness/core/faults/fault.ts'
import { NO_SKEW, type WallSkew } from '../../harness/core/faults/wall-skew.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'
import { wallClockFault } from './wall-clock-fault.ts'

const OFFSETS_MS = [4, 64, 1_024, 16_384, 262_144].flatMap((ms) => [ms, -ms])
const OFFSET_MS_MAX = 24 * 3_600_000
const PERIODS_MS = [20, 50, 200, 1_000] as const
const PERIOD_MS_MIN = 20
/** The longest period is one minute. */
const PERIOD_MS_MAX = 60_000

export const wallStrobe: BuiltInFamily = {
  type: 'wall-strobe',
  summary: 'makes wall clocks of nodes jump back and forth by 4 ms to 262 s, every 20 ms to 1 s',
  targets: TARGETS,
  plan: (random, target) => ({
    type: 'wall-strobe',
    target,
    parameters: { offsetMs: random.pick(OFFSETS_MS), periodMs: random.pick(PERIODS_MS) },
  }),
  ...wallClockFault(skewOf),
}

function skewOf(fault: Fault): WallSkew {
  return {
    ...NO_SKEW,
    offsetUs: 1_000 * integerParameter(fault, 'offsetMs', -OFFSET_MS_MAX, OFFSET_MS_MAX),
    periodUs: 1_000 * integerParameter(fault, 'periodMs', PERIOD_MS_MIN, PERIOD_MS_MAX),
  }
}

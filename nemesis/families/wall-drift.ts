/**
 * The fault `wall-drift` makes the wall clocks of some nodes run fast or slow. When it is healed, they jump back to the
 * true time. Jepsen has no such fault. The rates are those of the fault `clock`, which changes monotonic clocks.
 */

import { type Fault, TARGETS } from '../../harness/core/faults/fault.ts'
import { NO_SKEW, type WallSkew } from '../../harness/core/faults/wall-skew.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'
import { wallClockFault } from './wall-clock-fault.ts'

const RATE_PPM_MIN = -500_000
const RATE_PPM_MAX = 1_000_000
const RATES_PPM = [RATE_PPM_MIN, -100_000, -10_000, -200, 200, 10_000, 100_000, RATE_PPM_MAX] as const

export const wallDrift: BuiltInFamily = {
  type: 'wall-drift',
  summary: 'makes wall clocks of nodes run fast or slow, from half to twice the true rate',
  targets: TARGETS,
  plan: (random, target) => ({ type: 'wall-drift', target, parameters: { ratePpm: random.pick(RATES_PPM) } }),
  ...wallClockFault(skewOf),
}

function skewOf(fault: Fault): WallSkew {
  return { ...NO_SKEW, ratePpm: integerParameter(fault, 'ratePpm', RATE_PPM_MIN, RATE_PPM_MAX) }
}

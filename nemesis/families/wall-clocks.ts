/** The faults on wall clocks differ only in the skew that they request. */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { type Fault, TARGETS } from '../../harness/core/faults/fault.ts'
import { NO_SKEW, type WallClockCheck, type WallSkew } from '../../harness/core/faults/wall-skew.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { DRIFT, RATES_PPM } from './clock.ts'
import { SPREAD, sharesOf } from './spread.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
/** The offsets, in both directions, are 1.5^n ms for n = 6, 11, 16, 21, 26 and 31, an hour, and a day. */
const JUMP_OFFSETS_MS = [11, 87, 657, 4_988, 37_877, 287_627, HOUR_MS, DAY_MS].flatMap((ms) => [ms, -ms])
const STROBE_OFFSETS_MS = [4, 64, 1_024, 16_384, 262_144].flatMap((ms) => [ms, -ms])
const PERIODS_MS = [20, 50, 200, 1_000] as const

const JUMP = {
  offsetMs: { min: -365 * DAY_MS, max: 365 * DAY_MS, help: 'The clocks are this far ahead, or behind if negative.' },
  ...SPREAD,
}
const STROBE = {
  offsetMs: { ...JUMP.offsetMs, min: -DAY_MS, max: DAY_MS },
  periodMs: { min: 20, max: 60_000, help: 'The time from one jump to the next.' },
  ...SPREAD,
}

/**
 * The fault `wall-jump` sets the wall clocks of some nodes ahead or back by an offset, until it is healed. It affects
 * systems that order events by timestamp or expire leases by the wall clock. The offsets follow Jepsen's clock bump,
 * which reaches about five minutes, and add an hour and a day.
 */
export const wallJump: BuiltInFamily = {
  type: 'wall-jump',
  summary: 'sets wall clocks of nodes ahead or back, by 11 ms to a day',
  parameters: JUMP,
  plan: (random, target) => ({ type: 'wall-jump', target, parameters: { offsetMs: random.pick(JUMP_OFFSETS_MS) } }),
  ...wallClockFault((fault) => ({ offsetUs: 1_000 * readParameter(fault, JUMP, 'offsetMs') })),
}

/**
 * The fault `wall-drift` makes the wall clocks of some nodes run fast or slow. When it is healed, they jump back to the
 * true time. Jepsen has no such fault. The rates are those of the fault `clock`, which changes monotonic clocks.
 */
export const wallDrift: BuiltInFamily = {
  type: 'wall-drift',
  summary: 'makes wall clocks of nodes run fast or slow, from half to twice the true rate',
  parameters: DRIFT,
  plan: (random, target) => ({ type: 'wall-drift', target, parameters: { ratePpm: random.pick(RATES_PPM) } }),
  ...wallClockFault((fault) => ({ ratePpm: readParameter(fault, DRIFT, 'ratePpm') })),
}

/**
 * The fault `wall-strobe` makes the wall clocks of some nodes jump back and forth between the true time and an offset.
 * It follows Jepsen's clock strobe, with offsets from 4 ms to 262 s. Jepsen's periods start at 1 ms and these at 20 ms,
 * because on containers the harness performs each jump, and its timers are not precise enough while it also runs the
 * clients.
 */
export const wallStrobe: BuiltInFamily = {
  type: 'wall-strobe',
  summary: 'makes wall clocks of nodes jump back and forth by 4 ms to 262 s, every 20 ms to 1 s',
  parameters: STROBE,
  plan: (random, target) => ({
    type: 'wall-strobe',
    target,
    parameters: { offsetMs: random.pick(STROBE_OFFSETS_MS), periodMs: random.pick(PERIODS_MS) },
  }),
  ...wallClockFault((fault) => ({
    offsetUs: 1_000 * readParameter(fault, STROBE, 'offsetMs'),
    periodUs: 1_000 * readParameter(fault, STROBE, 'periodMs'),
  })),
}

function wallClockFault(skewOf: (fault: Fault) => Partial<WallSkew>): Omit<BuiltInFamily, 'type' | 'summary' | 'plan'> {
  const verify = (applied: AppliedFault): readonly WallClockCheck[] => {
    const { offsetUs, ratePpm, periodUs } = { ...NO_SKEW, ...skewOf(applied.fault) }
    return sharesOf(applied).map(({ nodes, of }) => {
      const skew = { offsetUs: of(offsetUs), ratePpm: of(ratePpm), periodUs }
      return { port: 'wall-clock', fault: applied.id, nodes, skew }
    })
  }
  return {
    group: 'wall-clock',
    effects: ['skews-clock'],
    sentence: 'The wall clock of {nodes} was wrong',
    needs: ['wall-clock'],
    targets: TARGETS,
    apply: (applied) => verify(applied).map((check) => ({ ...check, do: 'set' })),
    verify,
    heal: ({ id }) => [{ port: 'wall-clock', do: 'reset', fault: id }],
  }
}

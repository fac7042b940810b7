/** The faults on monotonic clocks. */
import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { SPREAD, sharesOf } from './spread.ts'

export const RATES_PPM = [-500_000, -100_000, -10_000, -200, 200, 10_000, 100_000, 1_000_000] as const

export const DRIFT = {
  ratePpm: { min: -500_000, max: 1_000_000, help: 'The clocks run this much too fast, or too slow if negative.' },
  ...SPREAD,
}

/**
 * The fault `clock` makes the monotonic clocks of some nodes run fast or slow, by at most a factor of two. Raft's
 * safety depends on no clock (section 2 of the extended paper), and leases tolerate such drift if they are designed for
 * it (dissertation, 6.4.1). Jepsen's clock nemesis changes wall clocks, whereas this one changes the clocks that timers
 * and leases use.
 */
export const clock: BuiltInFamily = {
  type: 'clock',
  summary: 'makes clocks of nodes run fast or slow, from half to twice the true rate',
  group: 'none',
  effects: ['skews-clock'],
  sentence: 'The clock of {nodes} ran at a wrong rate',
  needs: ['clock'],
  targets: TARGETS,
  parameters: DRIFT,
  plan: (random, target) => ({
    type: 'clock',
    target,
    parameters: { ratePpm: random.pick(RATES_PPM) },
  }),
  planLasting: (random, target) => ({
    type: 'clock',
    target,
    parameters: { ratePpm: random.pick([-500_000, 1_000_000]) },
  }),
  apply: (applied) => ratesOf(applied).map((rate) => ({ port: 'clock', do: 'set', ...rate })),
  verify: (applied) => ratesOf(applied).map((rate) => ({ port: 'clock', ...rate })),
  heal: ({ hit }) => [{ port: 'clock', do: 'reset', nodes: hit }],
}

function ratesOf(applied: AppliedFault): readonly { readonly nodes: readonly string[]; readonly ratePpm: number }[] {
  const ratePpm = readParameter(applied.fault, DRIFT, 'ratePpm')
  return sharesOf(applied).map(({ nodes, of }) => ({ nodes, ratePpm: of(ratePpm) }))
}

const JUMPS_US = [10_000, 150_000, 1_000_000, 10_000_000] as const
const JUMP = { jumpUs: { min: 1, max: 3_600_000_000, help: 'The clocks jump forward by this much.' }, ...SPREAD }

/**
 * The fault `clock-jump` moves the monotonic clocks of some nodes forward, as when a suspended machine resumes. No
 * lease tolerates that. Healing ends the fault, but the offset stays.
 */
export const clockJump: BuiltInFamily = {
  type: 'clock-jump',
  summary: 'makes clocks of nodes jump forward by 10 ms to 10 s',
  group: 'none',
  effects: ['skews-clock'],
  sentence: 'The clock of {nodes} jumped',
  isInstant: true,
  needs: ['clock'],
  targets: TARGETS,
  parameters: JUMP,
  plan: (random, target) => ({ type: 'clock-jump', target, parameters: { jumpUs: random.pick(JUMPS_US) } }),
  apply(applied) {
    const jumpUs = readParameter(applied.fault, JUMP, 'jumpUs')
    const step = { port: 'clock', do: 'jump', fault: applied.id } as const
    return sharesOf(applied).map(({ nodes, of }) => ({ ...step, nodes, jumpUs: Math.abs(of(jumpUs)) }))
  },
  verify: ({ id, hit }) => [{ port: 'clock', nodes: hit, jumpedBy: id }],
  heal: ({ id }) => [{ port: 'clock', do: 'end-jump', fault: id }],
}

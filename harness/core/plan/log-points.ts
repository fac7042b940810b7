/** Describes the plan of `--nemesis log-points`. It aims at moments as `aimed` does, but learns them from the servers' logs. */
import type { Scenario } from '../scenario.ts'
import type { Moment, Moments, Provocation, Strike } from './aimed.ts'
import type { PlanStep } from './step.ts'

export const LOG_POINTS = 'log-points'

export function asksForSweep({ plans = [] }: Pick<Scenario, 'plans'>): boolean {
  return plans.some(({ from }) => from === LOG_POINTS)
}

/** Without `--time`, no further line is tried after this time. */
export const SWEEP_LIMIT_NS = 15 * 60e9

/** A fault that makes the servers log their rare lines. Without `fault`, the clients' load alone does that. */
export type Provoker = {
  readonly cause: Provocation
  readonly fault?: Pick<Strike, 'family' | 'victim'>
  /** How long the fault or the wait lasts, in failover times. */
  readonly failovers: number
  /** Whether the fault is for clusters with a known leader, or for those without. If absent, it is for both. */
  readonly needsLeader?: boolean
}

export type SweepSetting = Moments & {
  /** The mildest comes first. */
  readonly provokers: readonly Provoker[]
  /** False if the system does not claim to survive kills, so that the sweep only holds. */
  readonly mayKill: boolean
}

export type LineFault = 'hold' | 'kill'

/** Returns the step that holds or kills whichever node is the first to reach a line. */
export function stepAtLine({ name, trigger }: Moment, family: LineFault, forNs: number): PlanStep {
  return { when: trigger, moment: name, action: { do: 'fault', family, nodes: 'it', parameters: {}, forNs } }
}

/** Describes the plan of `--nemesis log-points`. It aims at moments as `aimed` does, but learns them from the servers' logs. */
import type { Scenario } from '../scenario.ts'
import type { Moment, Moments, Provocation, Strike } from './aimed.ts'
import type { PlanStep } from './step.ts'

export const LOG_POINTS = 'log-points'
/** This variant holds no thread. It cuts the power of the node that writes the line. */
export const LOG_POINTS_POWER = 'log-points:power'

export function isSweep(nemesis: string | undefined): boolean {
  return nemesis === LOG_POINTS || nemesis === LOG_POINTS_POWER
}

export function asksForSweep({ plans = [] }: Pick<Scenario, 'plans'>): boolean {
  return plans.some(({ from }) => isSweep(from))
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
  /** If set, the sweep has one pass, which cuts the power at each line. */
  readonly cutsPower?: true
}

export type LineFault = 'hold' | 'kill'

/** Returns the step that hits whichever node is the first to reach a line. */
export function stepAtLine({ name, trigger }: Moment, family: LineFault | 'power', forNs: number): PlanStep {
  return { when: trigger, moment: name, action: { do: 'fault', family, nodes: 'it', parameters: {}, forNs } }
}

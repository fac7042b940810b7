/** Generates the plans of `--nemesis aimed` and `log-points` from the events that the cluster can report and the faults that its system tolerates. */
import { aimedPlan } from '../../nemesis/aimed/aimed-plan.ts'
import { withCommonMoments } from '../../nemesis/aimed/common-moments.ts'
import type { AimSetting } from '../../nemesis/aimed/draw-chain.ts'
import { sweepPlan } from '../../nemesis/aimed/sweep-plan.ts'
import { hold } from '../../nemesis/families/hold.ts'
import { UsageError } from '../core/errors.ts'
import { showsOutages } from '../core/outages/requests.ts'
import { AIMED, type Moment, OUTAGES } from '../core/plan/aimed.ts'
import { LOG_POINTS } from '../core/plan/log-points.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import { whyNotWatched } from '../runtime/watchable.ts'
import { promisedFaults } from './all-families.ts'
import type { ResolvedScenario } from './parts.ts'
import { whyNotInjected } from './possible-families.ts'

/** A placeholder for the plan of `--nemesis aimed`, which can be generated only once the scenario is known. */
export const UNDRAWN: FaultPlan = { name: AIMED, isAimed: true, body: [] }
export const UNDRAWN_SWEEP: FaultPlan = { name: LOG_POINTS, isAimed: true, body: [] }

const SIMULATED = [...OUTAGES, 'transfer', 'members', 'disk', 'packet', 'clock']
/** The fault families for real clusters. Others need extra privileges or kernel modules, so a seed's plan would differ between machines. */
const REAL = ['kill', 'pause', 'partition', 'transfer', 'members']

/** Replaces the placeholders by generated plans. Throws UsageError NOTHING_TO_AIM if no fault fits, or NO_LOG_POINTS. */
export function withAimedDrawn(
  run: ResolvedScenario,
  plans: readonly FaultPlan[],
  hasLeader: boolean,
): readonly FaultPlan[] {
  return plans.map((plan) => {
    if (plan.body === UNDRAWN.body) return { ...draw(run, hasLeader), name: plan.name }
    if (plan.body !== UNDRAWN_SWEEP.body) return plan
    checkSweep(run, plans)
    return sweepPlan(settingOf(run, hasLeader))
  })
}

function checkSweep({ scenario, system, workload, refusals }: ResolvedScenario, plans: readonly FaultPlan[]): void {
  const refuse = (why: string, hint: string) => new UsageError('NO_LOG_POINTS', `${LOG_POINTS} ${why}`, { hint })
  const [why] = whyNotInjected(hold, system, { ...scenario, refusals })
  if (why !== undefined)
    throw refuse(`cannot hold the threads of ${system.name} here: ${why}`, `Use --nemesis ${AIMED}, which holds none.`)
  if (plans.length + scenario.nemeses.length > 1)
    throw refuse('runs alone, because other faults would hide what a hold does', 'Give them a run of their own.')
  if (scenario.app !== undefined)
    throw refuse("needs ordeal's own clients, whose writes show when the cluster has recovered", 'Leave out --app.')
  if (!showsOutages(Object.keys(workload.schema)))
    throw refuse(
      `cannot tell when the cluster has recovered, because in '${workload.name}' nodes answer without a leader too`,
      `Choose a workload that writes, or use --nemesis ${AIMED}.`,
    )
}

function draw(run: ResolvedScenario, hasLeader: boolean): FaultPlan {
  const { system, scenario } = run
  const setting = settingOf(run, hasLeader)
  if (setting.families.length > 0) return aimedPlan(setting, scenario.seed, scenario.timeMs)
  throw new UsageError('NOTHING_TO_AIM', `${system.name} tolerates no fault here that --nemesis aimed can inject`, {
    hint: `It draws from ${(system.runtime === 'sim' ? SIMULATED : REAL).join(', ')}. Name the faults instead, or write a plan.`,
  })
}

function settingOf({ scenario, system, families: known }: ResolvedScenario, hasLeader: boolean): AimSetting {
  const { settings, nodes } = scenario
  const usable = system.runtime === 'sim' ? SIMULATED : REAL
  // A system that declares no tolerated faults gets only those that take a node out, such as kills and partitions.
  const tolerated = system.promises.length === 0 ? OUTAGES : promisedFaults(system, settings)
  const families = known.filter(
    (family) =>
      usable.includes(family.type) &&
      tolerated.includes(family.type) &&
      nodes >= (family.minNodes ?? 1) &&
      whyNotInjected(family, system, scenario).length === 0,
  )
  const { paceMs, moments } = withCommonMoments(system.moments?.(settings), hasLeader)
  const isShown = ({ trigger: { on } }: Moment): boolean =>
    on === 'new-leader' || on === 'operation' || whyNotWatched(system, scenario, on) === undefined
  return { paceMs, moments: moments.filter(isShown), families, nodes, hasLeader }
}

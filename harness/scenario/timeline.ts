import { idlePlans, NO_FAULT_HINT } from '../../nemesis/interpreter/step-log.ts'
import { declaredBy } from '../contracts/declared-by.ts'
import { HarnessError } from '../core/errors.ts'
import type { PlannedFault } from '../core/faults/fault.ts'
import { overdueWarnings } from '../core/results/overdue-steps.ts'
import type { RiskWarnings } from '../core/results/risks.ts'
import type { StepRecord } from '../core/results/step-record.ts'
import { riskWarnings } from '../core/risk-warnings.ts'
import type { Scenario } from '../core/scenario.ts'
import { type Rehearsed, rehearsePlans } from './check-plans.ts'
import { drawSchedule } from './check-scenario.ts'
import { possiblePart, requirePossible } from './possible-families.ts'
import type { PreparedRun } from './prepare-run.ts'
import { unrehearsedWarnings } from './unrehearsed-steps.ts'

/** A random fault has no `plan`, and no `nodes` either, because it chooses them only when it begins. */
export type DryStep = Pick<StepRecord, 'did' | 'text' | 'nodes' | 'place'> & {
  readonly atNs: number
  readonly plan?: string
}

export type DryRun = {
  readonly scenario: Scenario
  readonly timeline: readonly DryStep[]
  /** True if a step repeats until the run ends. */
  readonly isEndless: boolean
  readonly leftOut: readonly string[]
  readonly warnings: readonly string[]
  readonly risks?: RiskWarnings
}

export function timelineOf(run: PreparedRun): DryRun {
  const { scenario, faultPlans = [], schedule } = run
  const { families, leftOut } = requirePossible(scenario, run.system, run.families)
  const random = schedule === undefined ? drawSchedule(run, families) : possiblePart(schedule, families)
  const rehearsed = rehearsePlans(run, faultPlans)
  const { isEndless, families: ofPlans, cutShortAt = [] } = rehearsed
  const { steps, leaderless } = leaderlessRehearsal(run) ?? rehearsed
  const idle = cutShortAt.length > 0 ? [] : idlePlans(rehearsed.plans, rehearsed.steps)
  const injected = [...ofPlans, ...random.map(({ fault }) => fault)].map(({ type }) => type)
  const planned = steps.map(({ plannedNs, did, text, nodes, plan, place }) => ({
    atNs: plannedNs,
    ...{ did, text, nodes, plan },
    ...(place && { place }),
  }))
  const timeline = [...planned, ...random.flatMap(momentsOf)].filter(({ atNs }) => atNs <= scenario.timeMs * 1e6)
  return {
    scenario,
    timeline: timeline.sort((a, b) => a.atNs - b.atNs),
    isEndless,
    leftOut: [...leftOut, ...(run.leftOut ?? [])],
    warnings: [
      ...(leaderless === undefined ? [] : [leaderless]),
      ...idle.map(
        (name) =>
          `The plan '${name}' injects no fault here, and asserts nothing. Such a run is unknown. ${NO_FAULT_HINT}.`,
      ),
      ...overdueWarnings(steps, true),
      ...unrehearsedWarnings({ cutShortAt }),
    ],
    ...riskWarnings(scenario, declaredBy(run, scenario), injected),
  }
}

/**
 * Returns a rehearsal in which a step waited in vain for a leader, if the plans have one. The usual rehearsal must elect at once, because it
 * sets the length of a run, and not every system needs a majority.
 */
function leaderlessRehearsal(run: PreparedRun): Rehearsed | undefined {
  try {
    const rehearsed = rehearsePlans(run, run.faultPlans ?? [], { needsMajority: true })
    return rehearsed.leaderless === undefined ? undefined : rehearsed
  } catch (error) {
    // A wait for a majority can make a later step late, which only the run can decide.
    if (error instanceof HarnessError) return undefined
    throw error
  }
}

function momentsOf({ atNs, durationNs, fault: { type, target, role = target }, nodes = [] }: PlannedFault): DryStep[] {
  return [
    { atNs, did: 'inject', text: `${type} ${role}`, nodes },
    { atNs: atNs + durationNs, did: 'heal', text: `heal ${type}`, nodes },
  ]
}

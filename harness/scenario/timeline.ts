import { declaredBy } from '../contracts/declared-by.ts'
import type { PlannedFault } from '../core/faults/fault.ts'
import { overdueWarnings } from '../core/results/overdue-steps.ts'
import type { RiskWarnings } from '../core/results/risks.ts'
import type { StepRecord } from '../core/results/step-record.ts'
import { riskWarnings } from '../core/risk-warnings.ts'
import type { Scenario } from '../core/scenario.ts'
import { rehearsePlans } from './check-plans.ts'
import { drawSchedule } from './check-scenario.ts'
import { possiblePart, requirePossible } from './possible-families.ts'
import type { PreparedRun } from './prepare-run.ts'

/** A random fault has no `plan`, and no `nodes` either, because it chooses them only when it begins. */
import { unrehearsedWarnings } from './unrehearsed-steps.ts'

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
  const { steps, isEndless, families: ofPlans, cutShortAt = [] } = rehearsePlans(run, faultPlans)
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
    warnings: [...overdueWarnings(steps, true), ...unrehearsedWarnings({ cutShortAt })],
    ...riskWarnings(scenario, declaredBy(run, scenario), injected),
  }
}

function momentsOf({ atNs, durationNs, fault: { type, target, role = target }, nodes = [] }: PlannedFault): DryStep[] {
  return [
    { atNs, did: 'inject', text: `${type} ${role}`, nodes },
    { atNs: atNs + durationNs, did: 'heal', text: `heal ${type}`, nodes },
  ]
}

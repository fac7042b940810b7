/**
 * Puts the faults that a written plan remembers from a random schedule (`was`) back into the schedule of a simulated run.
 *
 * A fault often shares its microsecond with a message or a timer, and which comes first changes the rest of the history. For a
 * schedule, that order depends on when the conductor set its timer. Only the same code can therefore repeat it.
 */

import { faultOf, targetNamed } from '../../../nemesis/interpreter/fault-of-step.ts'
import type { ClusterShape } from '../../../nemesis/interpreter/node-choice.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
import type { PlannedFault } from '../../core/faults/fault.ts'
import type { FaultPlan, PlanStep } from '../../core/plan/step.ts'
import { actionText } from '../../core/plan/text.ts'
import { Random } from '../../core/random.ts'
import type { FaultSummary, Schedule } from '../../core/results/record.ts'
import type { StepRecord } from '../../core/results/step-record.ts'

export type Remembered = PlannedFault & { readonly origin: Pick<StepRecord, 'plan' | 'place' | 'text'> }

type Setting = ClusterShape & { readonly families: readonly FaultFamily[]; readonly seed: number }

/** Turns plan steps recorded from random faults back into scheduled faults, for an exact replay. Skips plans that the user restructured. */
export function withRemembered(
  plans: readonly FaultPlan[],
  schedule: Schedule,
  setting: Setting,
): { readonly plans: readonly FaultPlan[]; readonly schedule: Schedule } {
  const remembered: Remembered[] = []
  const others = plans.map((plan) => {
    const branches = branchesOf(plan)
    if (branches === undefined) return plan
    const bodies = branches.flatMap((step) => {
      const fault = rememberedOf(step, plan, setting, remembered.length)
      if (fault !== undefined) remembered.push(fault)
      return fault === undefined ? [[step]] : []
    })
    // The schedule injects the faults that it takes over, so they are not in the log of the plan's steps.
    const needsFault = plan.needsFault === true && bodies.length === branches.length
    return { ...plan, needsFault, body: [{ action: { do: 'steps', bodies } }] } satisfies FaultPlan
  })
  if (remembered.length === 0) return { plans, schedule }
  const merged = [...schedule, ...remembered].sort((a, b) => a.atNs - b.atNs)
  return { plans: others, schedule: merged.map((planned, id) => ({ ...planned, id })) }
}

/** Returns the plan's steps if it consists only of parallel branches with one fault each, and otherwise undefined. */
function branchesOf({ body }: FaultPlan): readonly PlanStep[] | undefined {
  const [only] = typeof body === 'function' || body.length > 1 ? [] : body
  if (only?.action.do !== 'steps' || !hasOnly(only, ['action', 'place'])) return undefined
  const steps = only.action.bodies.flatMap((each) => (typeof each === 'function' || each.length !== 1 ? [] : each))
  const isPlain =
    steps.length === only.action.bodies.length &&
    steps.every(({ action }) => action.do === 'fault' || action.do === 'cut')
  return isPlain ? steps : undefined
}

function rememberedOf(
  step: PlanStep,
  plan: FaultPlan,
  { nodes, roles, families, seed }: Setting,
  id: number,
): Remembered | undefined {
  const { action, atNs, place } = step
  if (action.do !== 'fault' || atNs === undefined || !hasOnly(step, ['action', 'place', 'atNs'])) return undefined
  const { was, forNs, flapNs, parameters } = action
  const named = [action.nodes].flat()
  const hit = nodes.filter((node) => named.includes(node))
  const family = families.find(({ type }) => type === action.family)
  if (
    was === undefined ||
    forNs === undefined ||
    flapNs !== undefined ||
    family === undefined ||
    hit.length < named.length
  )
    return undefined
  const fault = faultOf(family, targetNamed(was, roles), parameters, Random.stream(seed, `remembered ${id}`), place)
  return {
    id,
    atNs,
    durationNs: forNs,
    fault,
    nodes: hit,
    origin: { plan: plan.name, ...(place && { place }), text: actionText(action) },
  }
}

function hasOnly(step: PlanStep, fields: readonly (keyof PlanStep)[]): boolean {
  return Object.entries(step).every(([name, value]) => value === undefined || fields.includes(name as keyof PlanStep))
}

/** Builds the inject and heal records of plan steps that the random-fault scheduler replayed. `scheduled` finds a fault by number. */
export function rememberedSteps(
  faults: readonly FaultSummary[],
  scheduled: (fault: number) => PlannedFault | Remembered | undefined,
): readonly StepRecord[] {
  return faults.flatMap(({ fault, type, nodes, phases: { planned: beganNs, applied, healed } }): StepRecord[] => {
    const planned = scheduled(fault)
    if (planned === undefined || !('origin' in planned) || beganNs === undefined || applied === undefined) return []
    const { origin, atNs, durationNs } = planned
    const inject: StepRecord = { ...origin, did: 'inject', nodes, fault, plannedNs: atNs, beganNs, doneNs: applied }
    if (healed === undefined) return [inject]
    return [
      inject,
      { ...inject, did: 'heal', text: `heal ${type}`, plannedNs: atNs + durationNs, beganNs: healed, doneNs: healed },
    ]
  })
}

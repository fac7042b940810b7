/** Finds the requested faults that a run lacks. The checker `stats` knows only their families, and nothing of plans. */
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { dependsOnLeader } from '../../core/faults/fault.ts'
import type { FaultPlan } from '../../core/plan/step.ts'
import type { FaultSummary } from '../../core/results/record.ts'
import { fulfils, requestText } from '../../core/results/requested-faults.ts'
import type { NemesisRequest, Scenario } from '../../core/scenario.ts'

export type Requested = {
  readonly scenario: Scenario
  readonly plans?: { readonly plans: readonly FaultPlan[] } | undefined
}

/**
 * Returns the kinds of fault that the run injects at random, such as `kill` or `kill:leader`. Such a run has stricter
 * rules for whether it tested enough. Its saved plan keeps this list, so that the same rules apply to a replay.
 */
export function drawnFaults({ scenario, plans }: Requested): readonly string[] {
  // A replay hits the same nodes, which may no longer be followers.
  const keepsTarget = (request: NemesisRequest) => request.target === 'leader' || !dependsOnLeader(request)
  const requested = scenario.nemeses.map((request) => (keepsTarget(request) ? requestText(request) : request.family))
  return [...new Set([...requested, ...drawnBy(plans)])]
}

export function missedFaults({ scenario, plans }: Requested, faults: readonly FaultSummary[]): readonly Doubt[] {
  const confirmed = faults.filter(({ phases }) => phases.verified !== undefined)
  const hasCome = (request: NemesisRequest) => confirmed.some((fault) => fulfils(fault, request))
  const missed = scenario.nemeses.filter((request) => !hasCome(request) && hasCome({ family: request.family }))
  // In a replay, `kill:leader` is fulfilled by a kill of the node that led in the original run.
  const ofPlans = drawnBy(plans)
    .filter(
      (word) => !confirmed.some(({ type, target }) => [type, `${type}:${target}`, `${type}:leader`].includes(word)),
    )
    .map((word) =>
      because('fault-missing', `the ${neverCame(word)}`, 'If the plan need not test it, delete it from `drawn`'),
    )
  const doubts = missed.map((request) => {
    const wasTried = faults.some((fault) => fulfils(fault, request) && fault.phases.applied !== undefined)
    return because(wasTried ? 'fault-unconfirmed' : 'fault-missing', `the ${neverCame(requestText(request))}`)
  })
  return [...ofPlans, ...doubts]
}

function drawnBy(plans: Requested['plans']): readonly string[] {
  return plans?.plans.flatMap(({ drawn = [] }) => drawn) ?? []
}

function neverCame(word: string): string {
  return `fault '${word}' was never in force`
}

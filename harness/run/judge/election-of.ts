/** Looks up what the system of a run declares about its leader election. */
import { SYSTEMS } from '../../../systems/index.ts'
import type { Workload } from '../../contracts/workload.ts'
import { type ElectionFacts, USUAL_ELECTION } from '../../core/election.ts'
import type { Scenario } from '../../core/scenario.ts'

/**
 * Returns what the system promises about its leader election, or undefined if the workload does not ask the nodes who
 * leads.
 */
export function electionOf({ system, settings, election }: Scenario, { schema }: Workload): ElectionFacts | undefined {
  if (!('leads' in schema)) return undefined
  return SYSTEMS.find(({ name }) => name === system)?.election?.(settings) ?? election ?? USUAL_ELECTION
}

/**
 * Returns what fault planning needs to know about the election, such as whether there is a leader to target. A lock
 * holder counts as the leader, even if the system reports none.
 */
export function leaderFactsOf(scenario: Scenario, workload: Workload, reportsLeader: boolean) {
  const { hasHolders = false, faultMs } = electionOf(scenario, workload) ?? {}
  const hasLeader = reportsLeader || hasHolders
  const system = SYSTEMS.find(({ name }) => name === scenario.system)
  const failsOver = hasLeader && (system?.failsOver?.(scenario) ?? scenario.nodes >= 3)
  return { hasLeader, hasHolders, failsOver, faultMs, isReal: system?.runtime === 'containers' }
}

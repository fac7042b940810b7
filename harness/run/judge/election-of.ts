import { type ElectionFacts, USUAL_ELECTION } from '../../core/election.ts'
import { isOwnCode } from '../../core/own-code.ts'
import { serverCount } from '../../core/roles.ts'
import type { Subject } from '../subject.ts'

/**
 * Returns what the system promises about its leader election, or undefined if the workload does not ask the nodes who
 * leads.
 */
export function electionOf({ scenario, workload, system }: Subject): ElectionFacts | undefined {
  if (!('leads' in workload.schema) || isOwnCode(scenario)) return undefined
  return system?.election?.(scenario.settings) ?? scenario.election ?? USUAL_ELECTION
}

/**
 * Returns what fault planning needs to know about the election, such as whether there is a leader to target. A lock
 * holder counts as the leader, even if the system reports none.
 */
export function leaderFactsOf(subject: Subject, reportsLeader: boolean) {
  const election = electionOf(subject)
  const { hasHolders = false, faultMs } = election ?? {}
  const hasLeader = reportsLeader || hasHolders
  const { scenario, system } = subject
  const nodes = serverCount(scenario)
  const failsOver = hasLeader && (system?.failsOver?.({ ...scenario, nodes }) ?? nodes >= 3)
  return {
    hasLeader,
    hasHolders,
    failsOver,
    faultMs,
    isElection: election !== undefined,
  }
}

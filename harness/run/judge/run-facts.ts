import { SYSTEMS } from '../../../systems/index.ts'
import type { RunFacts } from '../../contracts/checker.ts'
import type { Workload } from '../../contracts/workload.ts'
import { EVENTUALLY, effectRulesOf } from '../../core/eventually.ts'
import { TRANSACTION } from '../../core/isolation.ts'
import type { Scenario } from '../../core/scenario.ts'
import { electionOf } from './election-of.ts'

/**
 * Returns what the checkers need to know about a run besides its history, such as the requested faults and the promised
 * isolation level. `notRecovered` is the reason why the system did not recover after the last heal, if it did not.
 */
export function runFacts(scenario: Scenario, workload: Workload, notRecovered?: string): RunFacts {
  // The system is undefined if its plugin is not loaded.
  const system = SYSTEMS.find(({ name }) => name === scenario.system)
  const { check = 'promised' } = scenario.settings
  const promised = () => system?.isolation?.(scenario.settings) ?? scenario.isolation
  const isolation = TRANSACTION in workload.schema ? (check === 'promised' ? promised() : check) : undefined
  const election = electionOf(scenario, workload)
  return {
    schema: workload.schema,
    ...(workload.model === undefined ? {} : { model: workload.model }),
    requestedFaults: [...new Set(scenario.nemeses.map(({ family }) => family))],
    expectsFinalPhase: workload.hasNoReads !== true,
    ...(scenario.settings['reads'] === 'serializable' ? { readsMayBeOld: true } : {}),
    ...(system?.readsMayBeOld?.(scenario.settings) === true ? { readsMayBeOld: true } : {}),
    ...(system?.bindingsMayLag?.(scenario) === true ? { bindingsMayLag: true } : {}),
    ...(isolation === undefined ? {} : { isolation }),
    ...(election && { election }),
    ...(scenario.settings['fencing'] === 'off' && { isUnfenced: true }),
    ...(workload.checkers.includes(EVENTUALLY) && { effects: effectRulesOf(scenario.settings) }),
    ...(notRecovered !== undefined && { isNotRecovered: true }),
  }
}

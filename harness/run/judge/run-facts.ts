import { isShipped, knownSystem } from '../../../systems/lookup.ts'
import { FOR_WEAK_READS, type RunFacts } from '../../contracts/checker.ts'
import { declaredBy } from '../../contracts/declared-by.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { ReadBack } from '../../core/configuration.ts'
import { USUAL_ELECTION } from '../../core/election.ts'
import { EVENTUALLY, effectRulesOf } from '../../core/eventually.ts'
import { TRANSACTION } from '../../core/history/op.ts'
import { nodeNames } from '../../core/node-names.ts'
import { isOwnCode } from '../../core/own-code.ts'
import type { Declared } from '../../core/results/declared.ts'
import { nodesWithClients, serverCount } from '../../core/roles.ts'
import type { Scenario } from '../../core/scenario.ts'
import { READ_LEFTOVERS } from '../../core/service.ts'
import { silenceMsOf } from '../../core/silence.ts'
import { windowsOf } from '../../core/windows.ts'
import type { Subject } from '../subject.ts'

/**
 * Returns what the checkers need besides the history, such as the requested faults and the promised isolation level.
 * `notRecovered` says why the system did not recover after the last heal, if it did not. The system is looked up by
 * name, but for a user's system the guarantees and defaults saved with the run (`stored`) take precedence.
 */
export function runFacts(scenario: Scenario, workload: Workload, notRecovered?: string, stored?: Declared): RunFacts {
  // A built-in system is judged by its current definition, which may correct the one that an earlier release stored.
  if (stored !== undefined && !isShipped(scenario.system)) return factsFrom(stored, scenario, workload, notRecovered)
  return factsOfRun(
    { scenario, workload, system: knownSystem(scenario.system) },
    notRecovered,
    stored?.inForce?.readBack,
  )
}

/** Returns what the checkers need to know about a run, like `runFacts`, but takes the system instead of looking it up by name. */
export function factsOfRun(
  { scenario, workload, system }: Subject,
  notRecovered?: string,
  readBack?: ReadBack,
): RunFacts {
  return factsFrom(declaredBy({ system, workload }, { ...scenario, readBack }), scenario, workload, notRecovered)
}

/** Returns the workload's checkers, with the weaker ones that `check=durability` asks for. */
export function chosenCheckers({ checkers }: Workload, { asksOnlyDurability }: RunFacts): readonly string[] {
  return checkers.flatMap((name) => (asksOnlyDurability && name === 'linearizability' ? FOR_WEAK_READS : name))
}

function factsFrom(declared: Declared, scenario: Scenario, workload: Workload, notRecovered?: string): RunFacts {
  const { check = 'promised' } = scenario.settings
  const promised = declared.isolation ?? scenario.isolation
  const isolation = TRANSACTION in workload.schema ? (check === 'promised' ? promised : check) : undefined
  const election = 'leads' in workload.schema && (declared.election ?? scenario.election ?? USUAL_ELECTION)
  const readsMayBeOld = scenario.settings['reads'] === 'serializable' || declared.readsMayBeOld === true
  const windows = windowsOf(scenario)
  const missesNodes = notRecovered !== undefined || scenario.concurrency < serverCount(scenario)
  return {
    schema: workload.schema,
    ...(workload.model === undefined ? {} : { model: workload.model }),
    requestedFaults: [...new Set(scenario.nemeses.map(({ family }) => family))],
    expectsFinalPhase: workload.hasNoReads !== true,
    ...(isOwnCode(scenario) && { isOwnCode: true }),
    ...(workload.judgesEachNode && { nodesToAsk: nodesWithClients(nodeNames(scenario.nodes), scenario.roles).length }),
    ...(readsMayBeOld && { readsMayBeOld }),
    ...(readsMayBeOld && missesNodes && { finalReadsMayBeOld: true }),
    ...silenceOf(declared, scenario, workload),
    ...(declared.removals && { removals: declared.removals }),
    ...(declared.hasOneLog && { hasOneLog: true }),
    ...(declared.bindingsMayLag === true ? { bindingsMayLag: true } : {}),
    ...(isolation === undefined ? {} : { isolation }),
    ...(election && { election }),
    ...(election && isOwnCode(scenario) && { forbidsOverlap: true }),
    ...(windows && { windows }),
    ...(scenario.keepsClients && { keepsClients: true }),
    ...(scenario.settings['duplicates'] === 'forbidden' && { forbidsDuplicates: true }),
    ...(scenario.settings['reordering'] === 'forbidden' && { forbidsReordering: true }),
    ...(scenario.settings['fencing'] === 'off' && { isUnfenced: true }),
    ...(scenario.settings['overlap'] === 'forbidden' && { forbidsOverlap: true }),
    ...(check === 'durability' && workload.options?.['check'] && { asksOnlyDurability: true }),
    ...(workload.checkers.includes(EVENTUALLY) && {
      effects: effectRulesOf(scenario.settings, READ_LEFTOVERS in workload.schema),
    }),
    ...(scenario.maxOutageMs !== undefined && { maxOutageMs: scenario.maxOutageMs }),
    ...(notRecovered !== undefined && { isNotRecovered: true }),
  }
}

/**
 * Returns how long the final reads must last before they prove a loss. `eventually` has its own rules for that. A shipped system needs no stated
 * bound, because it shows all its writes once its replicas have caught up.
 */
function silenceOf({ defaults }: Declared, scenario: Scenario, workload: Workload): Pick<RunFacts, 'silenceMs'> {
  if (workload.options?.['quiet'] === undefined || workload.checkers.includes(EVENTUALLY)) return {}
  const silenceMs = silenceMsOf({ ...defaults, ...scenario.settings })
  const mayBeLate = scenario.settings['check'] === 'durability' || workload.model === undefined
  return silenceMs === Infinity && (isShipped(scenario.system) || !mayBeLate) ? {} : { silenceMs }
}

/** Decides which random faults a stored run repeats: those of its schedule.json, which a user may have edited. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { familyOn } from '../../nemesis/families/real-files.ts'
import { faultFamily, targetOf } from '../../nemesis/index.ts'
import { isPossibleTarget, resolveTarget } from '../../nemesis/targets.ts'
import { infersLeader } from '../contracts/infers-leader.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { formatDurationMs } from '../core/duration.ts'
import { HarnessError, messageOf, UsageError } from '../core/errors.ts'
import type { PlannedFault } from '../core/faults/fault.ts'
import { parseSchedule, SCHEDULE_HINT } from '../core/faults/schedule-file.ts'
import { unknownName } from '../core/nearest.ts'
import { nodesOfScenario } from '../core/node-names.ts'
import { declaredParameters } from '../core/plan/declaration.ts'
import { parametersOf } from '../core/plan/parameters.ts'
import { Random } from '../core/random.ts'
import type { Schedule } from '../core/results/record.ts'
import { isPlannedFor } from '../core/results/requested-faults.ts'
import { namesIn } from '../core/roles.ts'
import { type Scenario, withoutRandomFaults } from '../core/scenario.ts'
import { inFile, readParsed, readRun } from '../run/store/reader.ts'
import { SCHEDULE_FILE } from '../run/store/store.ts'
import { leaderFactsIn } from './check-plans.ts'
import { drawSchedule } from './check-scenario.ts'
import { partsOfScenario, type ResolvedScenario } from './parts.ts'
import { possibleFamilies } from './possible-families.ts'

/**
 * Returns the stored schedule if it differs from the one that the seed generates, as after an edit or for a run by a
 * release that generated other faults. Throws UsageError SCHEDULE_FORMAT or NOT_JSON.
 */
export function differingSchedule(directory: string, run: ResolvedScenario): Schedule | undefined {
  const { scenario } = run
  const file = join(directory, SCHEDULE_FILE)
  if (!existsSync(file) && scenario.storedSchedule !== true) return undefined
  const stored = readParsed(file, parseSchedule)
  if (scenario.storedSchedule !== true && (isDrawnBy(run, stored) || isOutdated(directory, stored, run)))
    return undefined
  inFile(file, () => {
    for (const planned of stored) checkFault(planned, run)
  })
  return stored.toSorted((a, b) => a.atNs - b.atNs).map((planned, id) => ({ ...planned, id }))
}

/** Makes the scenario request exactly the schedule's kinds of fault. A kind requested but never injected would make the verdict unknown. */
export function scenarioWith(schedule: Schedule, scenario: Scenario): Scenario {
  const types = [...new Set(schedule.map(({ fault }) => fault.type))]
  const kept = scenario.nemeses
    .filter(({ family }) => types.includes(family))
    .map((request) => {
      const { target: _, role: __, ...anywhere } = request
      return schedule.some((planned) => isPlannedFor(planned, request)) ? request : anywhere
    })
  const added = types.filter((type) => !kept.some(({ family }) => family === type)).map((family) => ({ family }))
  const obeyed = types.length === 0 ? withoutRandomFaults(scenario) : { ...scenario, nemeses: [...kept, ...added] }
  return { ...obeyed, storedSchedule: true }
}

/** Returns the ids of the faults that came in a stored run, or none if its record is damaged or its scenario was edited. */
export function faultsThatCame(path: string): readonly number[] {
  try {
    const { scenario, record } = readRun(path)
    return isDeepStrictEqual(record?.scenario, scenario) ? (record?.faults.map(({ fault }) => fault) ?? []) : []
  } catch (error) {
    if (error instanceof HarnessError) return []
    throw error
  }
}

/** Returns the random faults that the run's seed gives, as schedule.json would hold them. */
export function scheduleDrawnBy(run: ResolvedScenario): Schedule {
  const { families } = possibleFamilies(run.scenario, run.system, run.families)
  return JSON.parse(JSON.stringify(drawSchedule(run, families)))
}

function isDrawnBy(run: ResolvedScenario, stored: Schedule): boolean {
  return isDeepStrictEqual(scheduleDrawnBy(run), stored)
}

/** Returns true if the schedule is untouched and scenario.json was edited instead, for example to try another seed. */
function isOutdated(directory: string, stored: Schedule, run: ResolvedScenario): boolean {
  try {
    const original = readRun(directory).record?.scenario
    if (original === undefined || original.storedSchedule === true) return false
    // The user's edit of scenario.json may have changed the system or workload, so the original ones are looked up.
    return isDrawnBy({ ...partsOfScenario(original, [run.system]), families: run.families, scenario: original }, stored)
  } catch (error) {
    if (error instanceof HarnessError) return false
    throw error
  }
}

function checkFault(planned: PlannedFault, run: ResolvedScenario): void {
  try {
    const family = faultFamily(planned.fault.type, run.families)
    checkPlace(planned, family, run)
    checkParameters(planned, familyOn(run.system.runtime, family), nodesOfScenario(run.scenario))
  } catch (error) {
    const hint = (error instanceof UsageError && error.hint) || SCHEDULE_HINT
    throw new UsageError('SCHEDULE_FORMAT', `entry ${planned.id + 1}: ${messageOf(error)}`, { hint })
  }
}

function checkPlace({ atNs, fault, nodes = [] }: PlannedFault, family: FaultFamily, run: ResolvedScenario): void {
  const { scenario } = run
  const { target, role } = fault
  if (atNs >= scenario.timeMs * 1e6)
    throw new Error(`atNs is ${atNs}, but the run ends after ${formatDurationMs(scenario.timeMs)}`)
  // Skip validating the targets in `inTurns`: generated schedules use them, although a user cannot pass them to `--nemesis`.
  if (role !== undefined || family.inTurns?.includes(target) !== true)
    targetOf(family, role ?? target, namesIn(scenario))
  const cluster = {
    nodes: scenario.nodes,
    hasLeader: leaderFactsIn(run).hasLeader || infersLeader(run.system, scenario),
  }
  if (!isPossibleTarget(target, cluster) || cluster.nodes < (family.minNodes ?? 1))
    throw new Error(`${family.type}:${target} cannot hit anything in this cluster`)
  const names = nodesOfScenario(scenario)
  const stranger = nodes.find((node) => !names.includes(node))
  if (stranger !== undefined) throw unknownName('SCHEDULE_FORMAT', 'node', stranger, names)
}

/** A fault family need not declare its parameters, so they are also discovered by generating this many sample faults. */
const DRAWS = 200
/** A parameter counts as an enumeration if sampling gives at most this many different strings for it. */
const CHOICES_MAX = 10

function checkParameters({ id, fault }: PlannedFault, family: FaultFamily, nodes: readonly string[]): void {
  const random = Random.stream(id, 'try')
  const draws = Array.from({ length: DRAWS }, (_, i) => {
    const lasting = i % 2 === 0 ? family.planLasting?.(random, fault.target) : undefined
    return (lasting ?? family.plan(random, fault.target)).parameters
  })
  const undrawn = [...parametersOf(family).keys()].filter((name) => !declaredParameters(family)[name]?.needsRealFiles)
  const names = [...new Set([...draws.flatMap((draw) => Object.keys(draw)), ...undrawn])]
  for (const [name, value] of Object.entries(fault.parameters)) {
    if (!names.includes(name)) throw unknownName('SCHEDULE_FORMAT', `parameter of ${family.type}:`, name, names)
    if ('example' in Object(declaredParameters(family)[name])) continue
    const examples = [
      ...new Set([...draws.map((draw) => draw[name]), ...(parametersOf(family).get(name) ?? [])]),
    ].filter((each) => each !== undefined)
    if (!examples.some((example) => typeof example === typeof value))
      throw new Error(`the parameter ${name} must be a value such as ${JSON.stringify(examples[0])}`)
    if (typeof value === 'string' && examples.length <= CHOICES_MAX && !examples.includes(value))
      throw unknownName('SCHEDULE_FORMAT', name, value, examples.map(String))
  }
  const missing = names.find((name) => !(name in fault.parameters) && draws.every((draw) => name in draw))
  if (missing !== undefined) throw new Error(`the parameter ${missing} of ${family.type} is missing`)
  const applied = { id, fault, hit: resolveTarget(fault.target, nodes, nodes[0], random) ?? nodes, nodes }
  family.apply(applied)
  family.verify(applied)
  family.heal(applied)
}

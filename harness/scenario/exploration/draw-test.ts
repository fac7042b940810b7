/**
 * Draws one whole test from a seed: a workload, a size, a load, settings, thresholds and faults. The result depends only on the seed,
 * the user's options and the release of ordeal.
 */
import { withCommonMoments } from '../../../nemesis/aimed/common-moments.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { power } from '../../../nemesis/families/power.ts'
import { formatDurationMs } from '../../core/duration.ts'
import { AIMED, AIMED_POWER } from '../../core/plan/aimed.ts'
import { isSweep, LOG_POINTS, LOG_POINTS_POWER } from '../../core/plan/log-points.ts'
import { Random } from '../../core/random.ts'
import type { DrawnTest } from '../../core/results/exploration.ts'
import type { ValueChoices } from '../../core/variations.ts'
import { itemsOf } from '../nemesis-items.ts'
import type { ScenarioOptions } from '../scenario-options.ts'
import { type Draft, withDrawn } from './draft.ts'
import { madeSafe, whyNotDrawn, withDiskRules, withFamilies } from './draw-families.ts'
import type { SearchSpace } from './search-space.ts'

export type Drawn = {
  readonly test: DrawnTest
  /** The options of the run, with those of the user. */
  readonly options: ScenarioOptions
}

const RATES = [200, 500, 1_000]
const WINDOWS = [1, 1, 1, 16]
/** These lengths are multiples of the time that the system needs for a failover. */
const LENGTHS = { run: [10, 15, 20], aimed: [20, 30], sweep: 60, longFault: [3, 5] }
export const SHORTEST_TEST_MS = 30_000
export const LONGEST_TEST_MS = 300_000
const SHORTEST_SWEEP_MS = 150_000

/**
 * Consecutive seeds take these plans in turn, so that even a short search has each. The others draw families. The cycle has a prime
 * length, so that a shard, which takes every nth seed, passes through all of it. The first plan of a pair needs disk faults.
 */
const CYCLE = 11
const PLANS: { readonly [turn: number]: readonly string[] } = {
  1: [AIMED_POWER, AIMED],
  3: [LOG_POINTS_POWER, LOG_POINTS],
  6: [AIMED],
  9: [LOG_POINTS],
}

export function drawTest(space: SearchSpace, seed: number): Drawn {
  const random = Random.stream(seed, 'exploration')
  const start = startOf(space, seed)
  const sized = withLoad(start, space, random.stream('load'))
  const configured = withSettings(sized, space, random.stream('settings'))
  const draft = withFaults(configured, space, seed, random.stream('faults'))
  const env = assignmentsDrawn(space.variations.variables, random.stream('variables')).filter(
    (each) => !space.fixed.options.env?.some((given) => given.startsWith(each.replace(/=.*/s, '='))),
  )
  const options = withDrawn(space.fixed.options, { ...draft.drawn, ...(env.length > 0 && { env }) })
  const { workload, nodes, rate, timeMs, upgradeTo, nemeses, plans = [] } = draft.run.scenario
  const faults =
    draft.drawn.nemesis === undefined
      ? [...plans.map(({ name }) => name), ...nemeses.map(({ family }) => family)]
      : itemsOf(draft.drawn.nemesis)
  const settings = [...(draft.drawn.set ?? []), ...env]
  const workloadSettings = start.drawn.set ?? []
  const optional = { ...(workloadSettings.length > 0 && { workloadSettings }), ...(upgradeTo && { upgradeTo }) }
  return { options, test: { workload, nodes, rate, timeMs, faults, settings, ...optional } }
}

/** An hour may have only a dozen runs, so consecutive seeds take the workloads in rounds. A new order in each round varies their plans. */
function startOf({ starts }: SearchSpace, seed: number): Draft {
  const round = Math.floor(seed / starts.length)
  return Random.stream(round, 'workloads').shuffle(starts)[seed - round * starts.length] as Draft
}

function withLoad(start: Draft, { sizes }: SearchSpace, random: Random): Draft {
  const { rate } = start.run.scenario
  // A workload with a low rate of its own does much in each operation.
  const rates = [...RATES.filter((each) => each < rate), rate, 2 * rate].filter(
    (each) => each <= Math.max(rate, ...RATES),
  )
  const inFlight = random.pick(WINDOWS)
  const changes: readonly ScenarioOptions[] = [
    sizes.length === 0 ? {} : { nodes: String(random.pick(sizes)) },
    { rate: String(random.pick(rates)) },
    inFlight === 1 ? {} : { inFlight: String(inFlight) },
  ]
  return changes.reduce((draft, change) => draft.with(change) ?? draft, start)
}

function withSettings(start: Draft, { variations }: SearchSpace, random: Random): Draft {
  const settings = assignmentsDrawn(variations.settings, random).filter(() => random.integer(1, 3) === 1)
  const ofWorkload = (assignment: string) =>
    start.drawn.set?.some((each) => each.startsWith(assignment.replace(/=.*/s, '=')))
  return [...assignmentsDrawn(variations.thresholds, random), ...settings]
    .filter((assignment) => !ofWorkload(assignment) && !isDefault(start, assignment))
    .reduce((draft, assignment) => draft.withSetting(assignment) ?? draft, start)
}

function assignmentsDrawn(choices: ValueChoices | undefined, random: Random): readonly string[] {
  return Object.entries(choices ?? {}).map(([name, values]) => `${name}=${random.pick(values)}`)
}

function isDefault({ run: { scenario } }: Draft, assignment: string): boolean {
  return Object.entries(scenario.settings).some((pair) => pair.join('=') === assignment)
}

function withFaults(start: Draft, space: SearchSpace, seed: number, random: Random): Draft {
  const { system, scenario } = start.run
  // A fault that must outlast a lease takes the time of several failovers.
  const faultMs = scenario.election?.faultMs ?? system.faultMs ?? 0
  const paceMs = Math.max(withCommonMoments(system.moments?.(scenario.settings), false).paceMs, faultMs / 2)
  const time = lengthOf(random.pick(LENGTHS.run) * paceMs)
  const { nemesis } = space.fixed.options
  // The user's plan knows its own length, and a sweep ends by itself.
  if (nemesis !== undefined) return scenario.plans === undefined ? (start.with({ time }) ?? start) : start
  const sweepTime = lengthOf(Math.max(SHORTEST_SWEEP_MS, LENGTHS.sweep * paceMs))
  // One chain of aimed faults can take ten failovers, and a run in which none hits its event has no conclusion.
  const aimedTime = lengthOf(random.stream('aimed').pick(LENGTHS.aimed) * paceMs)
  for (const plan of PLANS[seed % CYCLE] ?? []) {
    const planned = withPlan(start, { nemesis: plan, time: isSweep(plan) ? sweepTime : aimedTime }, space, random)
    if (planned !== undefined) return planned
  }
  return withPace(withFamilies(start.with({ time }) ?? start, space, random), paceMs, random)
}

function withPlan(start: Draft, plan: ScenarioOptions, space: SearchSpace, random: Random): Draft | undefined {
  // Each of these plans kills servers.
  if (whyNotDrawn(kill, start, space) !== undefined || madeSafe(start, kill, space) !== start) return undefined
  if (plan.nemesis !== AIMED_POWER && plan.nemesis !== LOG_POINTS_POWER) return start.with(plan)
  const planned = whyNotDrawn(power, start, space) === undefined ? madeSafe(start, power, space)?.with(plan) : undefined
  return planned && withDiskRules(planned, random)
}

/** Safety is promised however many nodes are out, and for however long. So some tests let faults overlap freely, or outlast timeouts. */
function withPace(draft: Draft, paceMs: number, random: Random): Draft {
  const { intensity, faultTime: given } = draft.options
  if (intensity !== undefined || given !== undefined) return draft
  const faultTime = LENGTHS.longFault.map((times) => formatDurationMs(times * paceMs)).join('..')
  const longer = lengthOf(2 * draft.run.scenario.timeMs)
  const paces: readonly ScenarioOptions[] = [
    {},
    {},
    { intensity: 'harsh' },
    { intensity: 'harsh', beyondPromises: true },
    { faultTime, time: longer },
  ]
  return draft.with(random.pick(paces)) ?? draft
}

function lengthOf(ms: number): string {
  return formatDurationMs(Math.min(Math.max(ms, SHORTEST_TEST_MS), LONGEST_TEST_MS))
}

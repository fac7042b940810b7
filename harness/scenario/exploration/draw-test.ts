/**
 * Draws one whole test from a seed: a workload, a size, a load, settings, thresholds and faults. The result depends only on the seed,
 * the user's options and the release of ordeal.
 */
import { withCommonMoments } from '../../../nemesis/aimed/common-moments.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { power } from '../../../nemesis/families/power.ts'
import { largestMinority } from '../../../nemesis/targets.ts'
import { formatDurationMs } from '../../core/duration.ts'
import { AIMED_POWER } from '../../core/plan/aimed.ts'
import { FILE_POINTS, FILE_POINTS_ERROR, isFileSweep, isSweep, LOG_POINTS_POWER } from '../../core/plan/sweeps.ts'
import { Random } from '../../core/random.ts'
import type { DrawnTest } from '../../core/results/exploration.ts'
import type { ValueChoices } from '../../core/variations.ts'
import { type Draft, withDrawn } from '../draft.ts'
import { rateOfFileSweep } from '../lower-thresholds.ts'
import { itemsOf } from '../nemesis-items.ts'
import type { ResolvedScenario } from '../parts.ts'
import type { ScenarioOptions } from '../scenario-options.ts'
import { madeSafe, whyNotDrawn, withFamilies } from './draw-families.ts'
import type { SearchSpace } from './search-space.ts'
import type { RandomTurn } from './turns.ts'

export type Drawn = {
  readonly test: DrawnTest
  /** The options of the run, with those of the user. */
  readonly options: ScenarioOptions
  readonly run: ResolvedScenario
}

/** Requests cost most of a cluster's processor time, so a storm has few of them, and leaves room for further clusters. */
const RATES = { storm: [50, 50, 100], other: [100, 200, 500] }
const STORMS: readonly ScenarioOptions[] = [{ intensity: 'storm' }, { intensity: 'storm', beyondPromises: true }]
const USUAL_PACES: readonly ScenarioOptions[] = [
  {},
  { intensity: 'harsh' },
  { intensity: 'harsh', beyondPromises: true },
]
/** A test with long faults has the time for this many, so that each of four families gets its turn. */
const LONG_FAULTS = 5
const WINDOWS = [1, 1, 1, 16]
/** These lengths are multiples of the time that the system needs for a failover. */
const LENGTHS = { storm: [12, 18], run: [10, 15, 20], aimed: [20, 30], sweep: 60, longFault: [3, 5] }
export const SHORTEST_TEST_MS = 20_000
export const LONGEST_TEST_MS = 300_000
const SHORTEST_SWEEP_MS = 150_000

const NEEDING_DISKS = [FILE_POINTS, FILE_POINTS_ERROR, AIMED_POWER, LOG_POINTS_POWER]

/** A test that `stops` ends its main phase at its first violation, if a checker of its workload can see one that early. */
export function drawTest(space: SearchSpace, seed: number, turn: RandomTurn, stops = true): Drawn {
  const random = Random.stream(seed, 'exploration')
  const start = startOf(space, seed)
  const sized = withLoad(start, space, turn, random.stream('load'))
  const configured = withSettings(sized, space, turn, random.stream('settings'))
  const faulty = withFaults(configured, space, turn, random.stream('faults'))
  const draft = (stops && faulty.with({ stopOnViolation: true })) || faulty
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
  return { options, run: draft.run, test: { workload, nodes, rate, timeMs, faults, settings, ...optional } }
}

/** An hour may have only a dozen runs, so consecutive seeds take the workloads in rounds. A new order in each round varies their plans. */
function startOf({ starts }: SearchSpace, seed: number): Draft {
  const round = Math.floor(seed / starts.length)
  return Random.stream(round, 'workloads').shuffle(starts)[seed - round * starts.length] as Draft
}

function withLoad(start: Draft, { sizes }: SearchSpace, { pace, plans = [] }: RandomTurn, random: Random): Draft {
  const { rate } = start.run.scenario
  const usual = pace === 'storm' ? RATES.storm : RATES.other
  // A workload with a low rate of its own does much in each operation.
  const rates = [...usual.filter((each) => each < rate), rate, 2 * rate].filter((each) => each <= Math.max(...usual))
  const inFlight = random.pick(WINDOWS)
  const possibleSizes = plans.some(isSweep) ? sizesOfSweep(sizes) : sizes
  const changes: readonly ScenarioOptions[] = [
    sizes.length === 0 ? {} : { nodes: String(random.pick(possibleSizes)) },
    { rate: String(random.pick(rates)) },
    inFlight === 1 ? {} : { inFlight: String(inFlight) },
  ]
  return changes.reduce((draft, change) => draft.with(change) ?? draft, start)
}

/** A sweep takes the smallest cluster that survives the loss of a node. A larger one would cost more processor time, and show nothing new. */
function sizesOfSweep(sizes: readonly number[]): readonly number[] {
  const smallest = Math.min(...sizes.filter((size) => largestMinority(size) > 0))
  return sizes.includes(smallest) ? [smallest] : sizes
}

function withSettings(start: Draft, { variations }: SearchSpace, { pace }: RandomTurn, random: Random): Draft {
  const settings = assignmentsDrawn(variations.settings, random).filter(() => random.integer(1, 3) === 1)
  const ofWorkload = (assignment: string) =>
    start.drawn.set?.some((each) => each.startsWith(assignment.replace(/=.*/s, '=')))
  const timeouts = pace === 'storm' ? assignmentsDrawn(variations.timeouts, random) : []
  return [...assignmentsDrawn(variations.thresholds, random), ...settings, ...timeouts]
    .filter((assignment) => !ofWorkload(assignment) && !start.has(assignment))
    .reduce((draft, assignment) => draft.withSetting(assignment) ?? draft, start)
}

function assignmentsDrawn(choices: ValueChoices | undefined, random: Random): readonly string[] {
  return Object.entries(choices ?? {}).map(([name, values]) => `${name}=${random.pick(values)}`)
}

function withFaults(start: Draft, space: SearchSpace, turn: RandomTurn, random: Random): Draft {
  const { plans = [], pace } = turn
  const { system, scenario } = start.run
  // A fault that must outlast a lease takes the time of several failovers.
  const faultMs = scenario.election?.faultMs ?? system.faultMs ?? 0
  const paceMs = Math.max(withCommonMoments(system.moments?.(scenario.settings), false).paceMs, faultMs / 2)
  const time = lengthOf(random.pick(pace === 'storm' ? LENGTHS.storm : LENGTHS.run) * paceMs)
  const { nemesis } = space.fixed.options
  // The user's plan knows its own length, and a sweep ends by itself.
  if (nemesis !== undefined) return scenario.plans === undefined ? (start.with({ time }) ?? start) : start
  const sweepTime = lengthOf(Math.max(SHORTEST_SWEEP_MS, LENGTHS.sweep * paceMs))
  // One chain of aimed faults can take ten failovers, and a run in which none hits its event has no conclusion.
  const aimedTime = lengthOf(random.stream('aimed').pick(LENGTHS.aimed) * paceMs)
  const rate = rateOfFileSweep(start.run.workload, space.variations)
  const ofFiles = { time: lengthOf(LONGEST_TEST_MS), rate: String(rate) }
  for (const plan of plans) {
    const length = isFileSweep(plan) ? ofFiles : { time: isSweep(plan) ? sweepTime : aimedTime }
    const planned = withPlan(start, { nemesis: plan, ...length }, space)
    if (planned !== undefined) return planned
  }
  const draft = withFamilies(start.with({ time }) ?? start, space, turn, random)
  const { intensity, faultTime } = draft.options
  if (intensity !== undefined || faultTime !== undefined) return draft
  // Safety is promised however many nodes are out, and for however long. So some tests let faults overlap freely, or outlast timeouts.
  if (pace === 'long') return draft.with(longFaults(paceMs, space)) ?? draft
  return draft.with(random.pick(pace === 'storm' ? STORMS : USUAL_PACES)) ?? draft
}

function withPlan(start: Draft, plan: ScenarioOptions, space: SearchSpace): Draft | undefined {
  // Each of these plans kills servers.
  if (whyNotDrawn(kill, start, space) !== undefined || madeSafe(start, kill, space) !== start) return undefined
  if (!NEEDING_DISKS.includes(plan.nemesis ?? '')) return start.with(plan)
  return whyNotDrawn(power, start, space) === undefined ? madeSafe(start, power, space)?.with(plan) : undefined
}

function longFaults(paceMs: number, { variations: { absenceSeconds = 0 } }: SearchSpace): ScenarioOptions {
  const lengthsMs = LENGTHS.longFault.map((times) => Math.max(times * paceMs, 1000 * absenceSeconds))
  return { faultTime: lengthsMs.map(formatDurationMs).join('..'), time: lengthOf(LONG_FAULTS * Math.max(...lengthsMs)) }
}

function lengthOf(ms: number): string {
  return formatDurationMs(Math.min(Math.max(ms, SHORTEST_TEST_MS), LONGEST_TEST_MS))
}

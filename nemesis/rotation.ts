/**
 * Plans a schedule in which random subsets of the families take turns, as for `--nemesis all`. Quiet periods between
 * the windows let the system recover. The same random stream gives the same schedule, and targets are resolved later.
 * jepsen.nemesis.combined mixes its faults at random. Here families are dealt like cards, so each has a turn before any
 * has a second.
 *
 *     kill        ..[=====]........................[====]..
 *     partition   ...[===].........................
 *     packet      .............[=====].............         a window, a quiet period, the next window, ...
 *     clock       ..............[===]..............
 *
 * Two families that use the same port never share a window, because they would spoil each other's measurements: a
 * paused node that is killed is no longer paused. limits.ts decides how many nodes may be out at once.
 */

import type { FaultFamily } from '../harness/contracts/nemesis.ts'
import { isRole, type PlannedFault, type Target } from '../harness/core/faults/fault.ts'
import type { Random } from '../harness/core/random.ts'
import type { Schedule } from '../harness/core/results/record.ts'
import type { Intensity } from '../harness/core/scenario.ts'
import { type RotationStyle, STYLES } from './intensity.ts'
import { type Reach, reachOf, takesOut } from './limits.ts'
import { draw, possibleTargets, type SchedulePlan, type Span } from './schedule.ts'
import { targetsOf } from './targets.ts'

export type RotationPlan = Omit<SchedulePlan, 'pace'> & {
  readonly intensity: Intensity
  /** If true, the limits of limits.ts apply. Otherwise any target may be combined with any other fault. */
  readonly isLimited: boolean
}

/**
 * Durations may shrink to this fraction so that every family gets two turns. If that is not enough, they shrink only as far
 * as one turn requires.
 */
const SHORTEST_FOR_TWO_ROUNDS = 0.5

/** A family with its targets that were requested or are possible in this cluster. */
type Card = { readonly family: FaultFamily; readonly targets: readonly Target[]; readonly reach: Reach }
/**
 * At most this many overlapping faults may disable or cut off nodes, if one of them splits off several nodes. A further
 * fault would find no node to hit.
 */
const MOST_WITH_WIDE = 2

/**
 * Returns the faults sorted by time, with ids from 0. Every family occurs at least once, and at least twice if that
 * fits at half the usual durations. Throws UsageError IMPOSSIBLE_FAULT if a family has nothing to hit.
 */
export function planRotation(plan: RotationPlan): Schedule {
  const { random, requests, cluster, timeNs, intensity } = plan
  const families = [...new Set(requests.map(({ family }) => family))]
  if (families.length === 0) return []
  const cards = families.map((family) => {
    const targets = possibleTargets(family, requests, cluster, family.inTurns ?? targetsOf(family))
    return { family, targets, reach: reachOf(family, targets, cluster.nodes) }
  })
  const style = STYLES[intensity]
  const pace = scaled(style.pace, factorFor(windowsOfRounds(cards, plan), style, timeNs))
  const times = random.stream('times')
  const faults: Omit<PlannedFault, 'id'>[] = []
  const seen = new Set<FaultFamily>()
  let atNs = draw(times, pace.firstQuiet)
  for (const [i, window] of deal(cards, plan)) {
    if (timeNs - atNs < pace.fault.minNs) break
    const lengthNs = Math.min(draw(times, pace.fault), timeNs - atNs)
    faults.push(...faultsOf(window, random.stream(`window ${i}`), { atNs, lengthNs, seen }, plan))
    for (const { family } of window) seen.add(family)
    atNs += lengthNs + draw(times, pace.quiet)
  }
  return faults.sort((a, b) => a.atNs - b.atNs).map((planned, id) => ({ id, ...planned }))
}

/**
 * Yields windows endlessly. Each round shuffles the families, and each window takes compatible families from that deck.
 */
function* deal(cards: readonly Card[], { random, intensity, isLimited }: RotationPlan): Generator<[number, Card[]]> {
  const stream = random.stream('windows')
  for (let i = 0, deck: Card[] = []; ; i++) {
    if (deck.length === 0) deck = stream.shuffle(cards)
    const most = stream.pick(STYLES[intensity].atOnce)
    const window: Card[] = []
    for (const card of deck) if (window.length < most && goesWith(card, window, isLimited)) window.push(card)
    deck = deck.filter((card) => !window.includes(card))
    yield [i, window]
  }
}

function goesWith(card: Card, window: readonly Card[], isLimited: boolean): boolean {
  if (window.some(({ family }) => family.needs.some((port) => card.family.needs.includes(port)))) return false
  const out = [...window, card].filter(({ family }) => takesOut(family))
  if (!isLimited || out.length < 2 || !takesOut(card.family)) return true
  if (out.length > MOST_WITH_WIDE && out.some(({ reach }) => reach.isWide)) return false
  return out.every(({ reach }) => reach.single.length > 0)
}

/** Returns the number of windows after which every family has had one turn, and two turns. */
function windowsOfRounds(cards: readonly Card[], plan: RotationPlan): { readonly one: number; readonly two: number } {
  let turns = 0
  let one = 0
  for (const [i, window] of deal(cards, plan)) {
    turns += window.length
    if (turns === cards.length) one = i + 1
    if (turns === 2 * cards.length) return { one, two: i + 1 }
  }
  return { one, two: one }
}

/**
 * Returns the factor that shortens all durations, so that the rounds fit into the run even if every duration is drawn
 * at its maximum.
 */
function factorFor({ one, two }: { one: number; two: number }, { pace }: RotationStyle, timeNs: number): number {
  const factor = (windows: number) =>
    Math.min(1, timeNs / (pace.firstQuiet.maxNs + windows * (pace.fault.maxNs + pace.quiet.maxNs)))
  return factor(two) >= SHORTEST_FOR_TWO_ROUNDS ? factor(two) : factor(one)
}

function scaled({ firstQuiet, fault, quiet }: RotationStyle['pace'], factor: number): RotationStyle['pace'] {
  const scale = ({ minNs, maxNs }: Span): Span => ({
    minNs: Math.floor(minNs * factor),
    maxNs: Math.floor(maxNs * factor),
  })
  return { firstQuiet: scale(firstQuiet), fault: scale(fault), quiet: scale(quiet) }
}

type Place = {
  readonly atNs: number
  readonly lengthNs: number
  /** The families that have already had a turn. */
  readonly seen: ReadonlySet<FaultFamily>
}

/**
 * Plans the faults of one window. Each begins in the window's first quarter and ends in its last. On its first turn a
 * family avoids the targets 'leader' and 'follower' if it can, because the leader may be unknown just then and a short
 * run has no second turn.
 */
function faultsOf(
  window: readonly Card[],
  random: Random,
  { atNs, lengthNs, seen }: Place,
  { intensity, isLimited }: RotationPlan,
): Omit<PlannedFault, 'id'>[] {
  const { outagePercent, isTolerable } = STYLES[intensity]
  const quarterNs = Math.floor(lengthNs / 4)
  const out = window.filter(({ family }) => takesOut(family)).length
  return window.map((card) => {
    const { family, targets } = card
    const stream = random.stream(family.type)
    const lateNs = stream.integer(0, quarterNs)
    const earlyNs = stream.integer(0, quarterNs)
    const isOutage = stream.integer(1, 100) <= outagePercent
    const valid = isLimited && takesOut(family) ? allowed(card, out, isOutage) : targets
    const leaderless = valid.filter((target) => !isRole(target))
    const target = stream.pick(seen.has(family) || leaderless.length === 0 ? valid : leaderless)
    const plan = (isTolerable ? family.planLasting : undefined) ?? family.plan
    const fault = plan.call(family, stream.stream('fault'), target)
    return { atNs: atNs + lateNs, durationNs: lengthNs - lateNs - earlyNs, fault }
  })
}

/**
 * Returns the targets that a family may draw when `out` overlapping faults disable or cut off nodes. A family that can
 * only hit many nodes never overlaps with such faults.
 */
function allowed({ targets, reach }: Card, out: number, isOutage: boolean): readonly Target[] {
  const beyond = targets.filter((target) => !reach.within.includes(target))
  const kinds = out > 1 ? [reach.single] : isOutage ? [beyond] : []
  return [...kinds, reach.within, targets].find((some) => some.length > 0) ?? targets
}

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

import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { takesOut } from '../../harness/contracts/takes-out.ts'
import { isRole, type PlannedFault, type Target } from '../../harness/core/faults/fault.ts'
import type { Random } from '../../harness/core/random.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import type { Intensity } from '../../harness/core/scenario.ts'
import { targetsOf } from '../targets.ts'
import { isLeadersTurn, mayAimAtLeader } from './failovers.ts'
import { STYLES } from './intensity.ts'
import { type Reach, reachOf } from './limits.ts'
import { draw, fitted, type Rounds } from './pace.ts'
import { possibleTargets, type ScheduleInput } from './schedule.ts'

export type RotationInput = ScheduleInput & {
  readonly intensity: Intensity
  /** If true, the limits of limits.ts apply. Otherwise any target may be combined with any other fault. */
  readonly isLimited: boolean
  /** If true, no partition shares a window with a fault that stops nodes, because the limits could leave it only dead nodes. */
  readonly keepsKillsApart?: boolean
  /** If true, faults that nodes live through get the longest usual duration, and are shortened only so that every family has one turn. */
  readonly prefersLongFaults?: boolean
}

/** A family with its targets that were requested or are possible in this cluster. */
type Card = {
  readonly family: FaultFamily
  readonly targets: readonly Target[]
  readonly reach: Reach
  /** True if some of the family's faults target the leader to force a failover. */
  readonly mayAim: boolean
}

/** The families that are in force together. `aimed` is the one among them that hits the leader to force a failover. */
type Window = { readonly cards: readonly Card[]; readonly aimed: Card | undefined }

/**
 * At most this many overlapping faults may disable or cut off nodes, if one of them splits off several nodes. A further
 * fault would find no node to hit.
 */
const MOST_WITH_WIDE = 2

/**
 * Returns the faults sorted by time, with ids from 0. Every family occurs at least once, and at least twice if that
 * fits at half the usual durations and not all families aim at failovers. Throws UsageError IMPOSSIBLE_FAULT if a family has nothing to hit.
 */
export function planRotation(input: RotationInput): Schedule {
  const {
    random,
    requests,
    cluster,
    timeNs,
    intensity,
    chosen = {},
    aimsAtFailovers = false,
    prefersLongFaults,
  } = input
  const families = [...new Set(requests.map(({ family }) => family))]
  if (families.length === 0) return []
  const cards = families.map((family) => {
    const targets = possibleTargets(family, requests, cluster, family.inTurns ?? targetsOf(family))
    const mayAim = aimsAtFailovers && mayAimAtLeader(family, targets, requests)
    return { family, targets, reach: reachOf(family, targets, cluster.nodes), mayAim }
  })
  // If all fault types force failovers, plan for one of each, not two: elections cannot be shortened, so little uptime would remain.
  const rounds = roundsOf(cards, input).slice(prefersLongFaults || cards.every(({ mayAim }) => mayAim) ? -1 : 0)
  const pace = fitted({ usual: STYLES[intensity].pace, chosen, timeNs }, rounds)
  const times = random.stream('times')
  const faults: Omit<PlannedFault, 'id'>[] = []
  const seen = new Set<FaultFamily>()
  let atNs = draw(times, pace.firstQuiet)
  for (const [i, window] of deal(cards, input)) {
    if (timeNs - atNs < pace.fault.minNs) break
    // A killed process remembers no lease, so a kill leaves its time to the other faults.
    const preferredNs = window.cards.every(stopsNodes) ? pace.fault.minNs : pace.fault.maxNs
    const lengthNs = Math.min(prefersLongFaults ? preferredNs : draw(times, pace.fault), timeNs - atNs)
    faults.push(...faultsOf(window, random.stream(`window ${i}`), { atNs, lengthNs, seen }, input))
    for (const { family } of window.cards) seen.add(family)
    atNs += lengthNs + draw(times, pace.quiet)
  }
  return faults.sort((a, b) => a.atNs - b.atNs).map((planned, id) => ({ id, ...planned }))
}

/**
 * Endlessly yields groups of compatible fault families to inject together, reshuffling once all have been used. A fault that targets the
 * leader is never grouped with one that disables or isolates nodes, so that the remaining nodes can elect a new leader.
 */
function* deal(cards: readonly Card[], input: RotationInput): Generator<[number, Window]> {
  const { random, intensity } = input
  const stream = random.stream('windows')
  for (let i = 0, turn = 0, deck: Card[] = []; ; i++) {
    if (deck.length === 0) deck = stream.shuffle(cards)
    // Put the faults that can target the leader first, so that the run has enough time left for the failover.
    if (i === 0) deck.sort((a, b) => Number(b.mayAim) - Number(a.mayAim))
    const most = stream.pick(STYLES[intensity].atOnce)
    const dealt: Card[] = []
    for (const card of deck) if (dealt.length < most && goesWith(card, dealt, input)) dealt.push(card)
    const able = dealt.find(({ mayAim }) => mayAim)
    const aimed =
      able !== undefined && (isLeadersTurn(turn++, cards.length) || able.targets.length === 1) ? able : undefined
    const kept = dealt.filter((card) => aimed === undefined || card === aimed || !takesOut(card.family))
    deck = deck.filter((card) => !kept.includes(card))
    yield [i, { cards: kept, aimed }]
  }
}

function stopsNodes({ family }: Card): boolean {
  return family.effects?.includes('stops-node') === true
}

/** Ordeal asks for the leader as a client does. If no node can answer clients, a fault on the leader would wait in vain for its successor. */
function hidesFailover({ family, targets }: Card, other: Card): boolean {
  return (
    other.targets.includes('leader') &&
    family.needs.includes('connections') &&
    targets.every((target) => target === 'all')
  )
}

function goesWith(card: Card, window: readonly Card[], { isLimited, keepsKillsApart }: RotationInput): boolean {
  if (window.some(({ family }) => family.needs.some((port) => card.family.needs.includes(port)))) return false
  if (window.some((other) => hidesFailover(card, other) || hidesFailover(other, card))) return false
  const out = [...window, card].filter(({ family }) => takesOut(family))
  if (!isLimited || out.length < 2 || !takesOut(card.family)) return true
  if (keepsKillsApart && out.some(stopsNodes) && out.some(({ family }) => family.needs.includes('links'))) return false
  if (out.length > MOST_WITH_WIDE && out.some(({ reach }) => reach.isWide)) return false
  return out.every(({ reach }) => reach.single.length > 0)
}

/** Returns how many fault windows it takes for every family to run twice, and how many for once. */
function roundsOf(cards: readonly Card[], input: RotationInput): readonly Rounds[] {
  const rounds: Rounds[] = []
  let turns = 0
  for (const [i, window] of deal(cards, input)) {
    turns += window.cards.length
    if (turns % cards.length === 0) rounds.unshift({ faults: i + 1, quiets: i + 1 })
    if (rounds.length === 2) break
  }
  return rounds
}

type Place = {
  readonly atNs: number
  readonly lengthNs: number
  /** The families that have already had a turn. */
  readonly seen: ReadonlySet<FaultFamily>
}

/**
 * Plans faults that overlap in one time window. Each begins in its first quarter and ends in its last, unless the user
 * chose the times. Two kinds of fault avoid targeting 'leader' or 'follower' if they can. One is the first fault of
 * each type, since the leader may still be unknown and a short run gives no second chance. The other is overlapping
 * faults that disable nodes, since they may be limited to one node, which need not have that role.
 */
function faultsOf(
  { cards, aimed }: Window,
  random: Random,
  { atNs, lengthNs, seen }: Place,
  { intensity, isLimited, chosen, aimsAtFailovers, prefersLongFaults }: RotationInput,
): Omit<PlannedFault, 'id'>[] {
  const { outagePercent, isTolerable } = STYLES[intensity]
  const quarterNs = (chosen?.fault ?? chosen?.quiet) === undefined && !prefersLongFaults ? Math.floor(lengthNs / 4) : 0
  const out = cards.filter(({ family }) => takesOut(family)).length
  return cards.map((card) => {
    const { family, targets } = card
    const stream = random.stream(family.type)
    const lateNs = stream.integer(0, quarterNs)
    const earlyNs = stream.integer(0, quarterNs)
    const isOutage = stream.integer(1, 100) <= outagePercent
    const valid = isLimited && takesOut(family) ? allowed(card, out, isOutage) : targets
    const leaderless = valid.filter((target) => !isRole(target))
    const avoidsRoles = !seen.has(family) || (aimsAtFailovers === true && out > 1 && takesOut(family))
    const target = card === aimed ? 'leader' : stream.pick(avoidsRoles && leaderless.length > 0 ? leaderless : valid)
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

/**
 * Draws the faults of a case in one of five styles, because no single style finds every bug:
 * - swarm: each fault family is enabled with probability 1/2, with its own pace and targets. Omitting features finds
 *   more bugs than enabling all of them (Groce et al., ISSTA 2012).
 * - demotions: a few faults at random times, mostly on the leader and long enough to replace it. The chance of finding
 *   a bug that needs d such events in order then does not vanish as runs get longer. This follows PCT (Burckhardt et
 *   al., ASPLOS 2010), which demotes the thread of highest priority at d random steps.
 * - relay: each leader fails soon after its election, while an earlier one comes back, so terms end with partly
 *   replicated entries. Times drawn in advance would not hit these moments.
 * - storm: leaders fail one after another, with quick restarts and small partitions, as in Figure 8 of the Raft paper.
 * - ambushes: the leader fails within milliseconds of the start of a write, between two of its messages. Sometimes
 *   disks are slow, links are bad or clocks are skewed too, so that the effects last long enough to be observed.
 */

import { isPossibleTarget } from '../../../../nemesis/targets.ts'
import type { FaultFamily } from '../../../contracts/nemesis.ts'
import type { PlannedFault, Target } from '../../../core/faults/fault.ts'
import type { Random } from '../../../core/random.ts'
import { chance, someOf, weighted } from './chances.ts'

const FAULT_STYLES = ['swarm', 'demotions', 'relay', 'storm', 'ambushes'] as const
export type FaultStyle = (typeof FAULT_STYLES)[number]

export type FaultsInput = {
  readonly style: FaultStyle
  /**
   * Faults begin within this time. A fault may be planned to last longer, but everything is healed at the end anyway.
   */
  readonly timeNs: number
  /** `hasLeader` is true if the system can report its leader. */
  readonly cluster: { readonly nodes: number; readonly hasLeader: boolean }
  readonly families: readonly FaultFamily[]
  /** The start times of the operations that change a register. */
  readonly changesAtNs: readonly number[]
}

const MS = 1_000_000
/**
 * The choices for the longest duration of a fault, and for the longest pause between two faults of the same kind. An
 * actual time is drawn between a tenth of the chosen value and that value.
 */
const LENGTHS_MS = [100, 500, 2_000, 6_000]
const QUIETS_MS = [500, 2_000, 5_000, 10_000]
/** The maximum number of faults in the relay style, which hits one leader after another. */
const RELAY_MAX = 10
/** The fault families that can depose a leader. */
const ENDING = ['kill', 'power', 'partition', 'pause']

/** Returns the faults in order of time, with ids counted from 0. */
export function drawFaults(input: FaultsInput, random: Random): readonly PlannedFault[] {
  const possible = input.families.flatMap((family) => possibleTargets(family, input))
  const faults = { swarm, demotions, relay, storm, ambushes }[input.style](possible, input, random)
  return faults.sort((a, b) => a.atNs - b.atNs).map((fault, id) => ({ id, ...fault }))
}

type Possible = { readonly family: FaultFamily; readonly targets: readonly Target[] }
type Unnumbered = Omit<PlannedFault, 'id'>

function possibleTargets(family: FaultFamily, { cluster }: FaultsInput): readonly Possible[] {
  const targets = family.targets.filter((target) => isPossibleTarget(target, cluster))
  return cluster.nodes < (family.minNodes ?? 1) || targets.length === 0 ? [] : [{ family, targets }]
}

function swarm(possible: readonly Possible[], { timeNs }: FaultsInput, random: Random): Unnumbered[] {
  // Each family has its own random stream, so adding a family does not change the draws for the others.
  return possible.flatMap(({ family, targets }) => {
    const stream = random.stream(family.type)
    if (!chance(stream, 50)) return []
    const lengthNs = stream.pick(LENGTHS_MS) * MS
    const quietNs = stream.pick(QUIETS_MS) * MS
    const chosen = someOf(stream, targets)
    const faults: Unnumbered[] = []
    for (let atNs = between(stream, quietNs); atNs < timeNs; ) {
      const durationNs = between(stream, lengthNs)
      faults.push({ atNs, durationNs, fault: family.plan(stream, stream.pick(chosen)) })
      atNs += durationNs + between(stream, quietNs)
    }
    return faults
  })
}

function demotions(possible: readonly Possible[], { timeNs }: FaultsInput, random: Random): Unnumbered[] {
  const faults = chance(random, 50) ? backgroundFaults(possible, timeNs, random) : []
  const chosen = fewBeside(faults, possible, random)
  if (chosen.length === 0) return faults
  for (let left = random.integer(2, 8); left > 0; left--) {
    const atNs = random.integer(0, timeNs - 1)
    faults.push({ atNs, durationNs: random.integer(500 * MS, 8_000 * MS), fault: leaderFault(random, chosen, 70) })
  }
  return faults
}

function storm(possible: readonly Possible[], { timeNs }: FaultsInput, random: Random): Unnumbered[] {
  const faults = chance(random, 60) ? backgroundFaults(possible, timeNs, random) : []
  const chosen = fewBeside(faults, possible, random)
  if (chosen.length === 0) return faults
  const gapNs = random.pick([500, 1_500, 3_000]) * MS
  const lengthNs = random.pick([500, 2_000, 4_000]) * MS
  for (let atNs = between(random, gapNs); atNs < timeNs; atNs += between(random, gapNs)) {
    faults.push({ atNs, durationNs: between(random, lengthNs), fault: leaderFault(random, chosen, 60) })
  }
  return faults
}

/**
 * Hits one leader after another. The delay after each election ranges from a message latency to the length of an
 * election. At that point the fault on the previous leader, or on the one before that, is healed.
 */
function relay(possible: readonly Possible[], { timeNs }: FaultsInput, random: Random): Unnumbered[] {
  const ending = possible.filter(({ family }) => ENDING.includes(family.type))
  if (ending.length === 0) return []
  const chosen = chance(random, 70) ? [random.pick(ending)] : ending
  const gapNs = random.pick([100, 1_000]) * MS
  const delayNs = random.pick([3, 5, 20, 200, 1_000]) * MS
  const overlap = chance(random, 80) ? 1 : 2
  const faults = chance(random, 70) ? backgroundFaults(possible, timeNs, random) : []
  let atNs = between(random, 1_000 * MS)
  // The first leader already exists, so the first fault does not wait for an election.
  faults.push({ atNs, durationNs: gapNs + 1, fault: random.pick(chosen).family.plan(random, 'leader') })
  for (atNs += gapNs; atNs < timeNs && faults.length < RELAY_MAX; atNs += gapNs) {
    const fault = random.pick(chosen).family.plan(random, 'leader')
    faults.push({ atNs, durationNs: overlap * gapNs + 1, fault, afterElectionNs: random.integer(0, delayNs) })
  }
  return faults
}

/**
 * Draws background faults on links, disks or clocks that last for the whole case. When messages and syncs are slow,
 * other faults are likely to interrupt them, so that an entry reaches only a few nodes before its leader fails.
 */
function backgroundFaults(possible: readonly Possible[], timeNs: number, random: Random): Unnumbered[] {
  const first = weighted(random, BACKGROUND_FAMILIES)
  const second = chance(random, 40) ? weighted(random, BACKGROUND_FAMILIES) : first
  return possible
    .filter(({ family }) => family.type === first || family.type === second)
    .map(({ family, targets }) => {
      // Apply the fault to all nodes if possible, except for clock skew, which matters only relative to the other
      // nodes' clocks.
      const wide = targets.filter((target) => (family.type === 'clock' ? target !== 'all' : target === 'all'))
      const target = random.pick(wide.length > 0 ? wide : targets)
      return { atNs: 0, durationNs: timeNs, fault: (family.planLasting ?? family.plan)(random, target) }
    })
}

const BACKGROUND_FAMILIES = [
  [4, 'packet'],
  [3, 'disk'],
  [3, 'clock'],
] as const

/**
 * Picks one to three kinds of fault for the short faults of a case. It avoids the kinds that already last for the whole
 * case, because healing a short fault would also end the lasting one.
 */
function fewBeside(lasting: readonly Unnumbered[], possible: readonly Possible[], random: Random): readonly Possible[] {
  const others = possible.filter(({ family }) => !lasting.some(({ fault }) => fault.type === family.type))
  return random.shuffle(others).slice(0, random.pick([1, 1, 2, 2, 3]))
}

/**
 * Hits the leader just after a write begins, repeatedly. Each fault lasts long enough for an election, and a quiet
 * period follows.
 */
function ambushes(possible: readonly Possible[], { changesAtNs, timeNs }: FaultsInput, random: Random): Unnumbered[] {
  const ending = possible.filter(({ family }) => ENDING.includes(family.type))
  if (ending.length === 0) return []
  const faults = chance(random, 40) ? backgroundFaults(possible, timeNs, random) : []
  // Partitions get extra weight: an isolated leader still answers its clients, which exposes writes that it
  // acknowledged but did not replicate.
  const cutting = ending.filter(({ family }) => family.type === 'partition')
  const chosen = chance(random, 70) ? [random.pick([...ending, ...cutting])] : ending
  const disks = faults.length > 0 ? undefined : possible.find(({ family }) => family.type === 'disk')
  const delayNs = random.pick([5, 10, 300]) * MS
  for (let fromNs = random.integer(0, QUIET_NS); fromNs < timeNs; ) {
    const beginsNs = changesAtNs.find((each) => each >= fromNs)
    const atNs = beginsNs === undefined ? timeNs : beginsNs + random.integer(0, delayNs)
    if (atNs >= timeNs) break
    const durationNs = random.integer(AMBUSH_NS / 2, AMBUSH_NS)
    faults.push({ atNs, durationNs, fault: random.pick(chosen).family.plan(random, 'leader') })
    if (disks !== undefined && chance(random, 80))
      faults.push({ atNs, durationNs: AMBUSH_NS, fault: slow(disks, random) })
    fromNs = atNs + durationNs + random.integer(0, QUIET_NS)
  }
  return faults
}

/** Slows down all disks if possible, so that writes after a fault take long enough for their effects to be observed. */
function slow({ family, targets }: Possible, random: Random): PlannedFault['fault'] {
  const target = targets.includes('all') ? 'all' : random.pick(targets)
  return (family.planLasting ?? family.plan)(random, target)
}

const AMBUSH_NS = 4_000 * MS
const QUIET_NS = 3_000 * MS

/**
 * Draws a fault from one of the families. It targets the leader with a probability of `percent` percent if the family
 * can, and otherwise preferably one node or a minority.
 */
function leaderFault(random: Random, possible: readonly Possible[], percent: number): PlannedFault['fault'] {
  const { family, targets } = random.pick(possible)
  const isLeader = targets.includes('leader') && chance(random, percent)
  const others = targets.filter((target) => target === 'one' || target === 'minority')
  const target = isLeader ? 'leader' : random.pick(others.length > 0 ? others : targets)
  return family.plan(random, target)
}

/**
 * Draws a fault style by weight. The swarm style finds the most bugs, and covers the blind spots of the targeted
 * styles.
 */
export function drawStyle(random: Random): FaultStyle {
  return weighted(random, [
    [30, 'swarm'],
    [10, 'demotions'],
    [20, 'relay'],
    [15, 'storm'],
    [25, 'ambushes'],
  ] as const)
}

function between(random: Random, maxNs: number): number {
  return random.integer(Math.floor(maxNs / 10), maxNs)
}

/**
 * Draws a chain of event-triggered faults, without knowledge of any bug or system. Each trigger is picked among the events
 * that the faults so far make likely. The next fault, its victim and its delay are then drawn independently of that trigger.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import {
  type Moment,
  type Moments,
  OUTAGES,
  type Provocation,
  type Strike,
  type Victim,
} from '../../harness/core/plan/aimed.ts'
import type { Random } from '../../harness/core/random.ts'

export type AimSetting = Moments & {
  /** The kinds of fault that the system claims to tolerate and that can be injected where it runs. */
  readonly families: readonly FaultFamily[]
  readonly nodes: number
  readonly hasLeader: boolean
}

const MS = 1_000_000

/** The choices for the longest delay from an event to its fault: none, about one message or sync, a few round trips, and a heartbeat or more. */
const DELAYS_MS = [0, 0, 0, 1, 1, 3, 10, 50, 300]

/** A choice that is listed twice is drawn twice as often. */
const STRIKING = [...OUTAGES, 'power', 'partition', 'partition', 'transfer', 'members', 'disk', 'packet', 'clock']
const AT_A_MOMENT: readonly Victim[] = ['it', 'it', 'it', 'it', 'it', 'it and a partner', 'partner', 'others', 'all']

/** For each kind of event, the fault families and the targets that provoke it. */
const PROVOKING: { readonly [cause in Provocation]: readonly [readonly string[], readonly Victim[]] } = {
  election: [OUTAGES, ['leader', 'leader', 'leader', 'leader and a follower', 'majority']],
  restart: [
    ['kill', 'power'],
    ['leader', 'one', 'one', 'minority', 'majority', 'all'],
  ],
  return: [
    [...OUTAGES, 'partition', 'partition', 'partition'],
    ['leader', 'leader', 'leader', 'leader and a follower', 'follower', 'one', 'minority'],
  ],
  members: [['members'], ['leader', 'one', 'leader and a follower', 'two followers']],
  transfer: [['transfer'], ['follower']],
  load: [
    ['disk', 'disk', 'packet', 'clock'],
    ['leader', 'one', 'all'],
  ],
}

/** Returns the kinds of event with which a chain can begin: those that the system reports and that an available fault can provoke. */
export function possibleCauses(setting: AimSetting): readonly Provocation[] {
  const causes = [...new Set(setting.moments.map(({ cause }) => cause))]
  return causes.filter((cause) => cause === 'load' || optionsOf(...PROVOKING[cause], setting).length > 0)
}

/** Returns a fault that provokes `cause`, followed by one to three faults that the resulting events trigger. */
export function drawChain(cause: Provocation, setting: AimSetting, random: Random): readonly Strike[] {
  const paceNs = setting.paceMs * MS
  const first = drawFault(...PROVOKING[cause], setting, random)
  // These faults must last long enough for another node to take over, or for the other logs to get ahead.
  const isLong = cause === 'election' || cause === 'return' || cause === 'load'
  const forNs = isLong ? random.integer(setting.paceMs, 3 * setting.paceMs) * MS : drawLength(paceNs, random)
  const strikes: Strike[] = first === undefined ? [] : [{ afterNs: 0, withinNs: 2 * paceNs, ...first, forNs }]
  let causes: readonly Provocation[] = [cause]
  for (let left = random.pick([1, 2, 2, 3, 3]); left > 0; left--) {
    const moment = drawMoment(causes, setting, random)
    const strike = moment && drawStrike(moment, strikes, setting, random)
    if (strike === undefined) break
    strikes.push(strike)
    causes = [cause, ...causesOf(strike)]
  }
  return strikes
}

function drawMoment(causes: readonly Provocation[], { moments }: AimSetting, random: Random): Moment | undefined {
  const shown = causes.filter((cause) => moments.some((moment) => moment.cause === cause))
  if (shown.length === 0) return undefined
  const cause = random.pick(shown)
  return random.pick(moments.filter((moment) => moment.cause === cause))
}

function drawStrike(
  moment: Moment,
  before: readonly Strike[],
  setting: AimSetting,
  random: Random,
): Strike | undefined {
  const paceNs = setting.paceMs * MS
  // A fault during an election cannot target the leader, because there is none.
  const victims: readonly Victim[] = moment.cause === 'election' ? AT_A_MOMENT : [...AT_A_MOMENT, 'leader', 'leader']
  // A disk fault leaves much unsynced data. Only a power loss destroys such data, so it is the likeliest next fault.
  const isUnsynced = before.at(-1)?.family === 'disk' && random.integer(0, 2) > 0
  const fault = drawFault(isUnsynced ? ['power'] : STRIKING, victims, setting, random)
  if (fault === undefined) return undefined
  const releases = before.some(({ family }) => OUTAGES.includes(family)) && random.integer(0, 1) === 0
  return {
    moment: moment.name,
    afterNs: random.integer(0, random.pick(DELAYS_MS) * 1000) * 1000,
    // The trigger's timeout exceeds the earlier faults, as it may fire only after a heal. A new member gets extra time to catch up.
    withinNs: Math.max(0, ...before.map(({ forNs }) => forNs)) + (moment.cause === 'members' ? 5 : 2) * paceNs,
    ...(releases && { releases }),
    ...fault,
    forNs: drawLength(paceNs, random),
  }
}

/** Draws a fault's duration: too short to be noticed, about as long as a failover, or clearly longer than one. */
function drawLength(paceNs: number, random: Random): number {
  const longestMs = Math.ceil((random.pick([1, 10, 40, 100, 250, 250]) * paceNs) / 100 / MS)
  return random.integer(Math.ceil(longestMs / 3), longestMs) * MS
}

function causesOf({ family }: Strike): readonly Provocation[] {
  if (family === 'members') return ['members', 'members', 'election']
  if (family === 'transfer') return ['transfer', 'election']
  if (!OUTAGES.includes(family)) return ['load']
  return family === 'kill' || family === 'power' ? ['restart', 'election', 'return'] : ['election', 'return']
}

type Option = { readonly family: FaultFamily; readonly victims: readonly Victim[] }

function drawFault(
  types: readonly string[],
  victims: readonly Victim[],
  setting: AimSetting,
  random: Random,
): Pick<Strike, 'family' | 'victim' | 'parameters'> | undefined {
  const options = optionsOf(types, victims, setting)
  if (options.length === 0) return undefined
  const { family, victims: possible } = random.pick(options)
  const victim = random.pick(possible)
  const { parameters } = family.plan(random, victim === 'all' ? 'all' : 'one')
  return { family: family.type, victim, parameters }
}

function optionsOf(types: readonly string[], victims: readonly Victim[], setting: AimSetting): readonly Option[] {
  return types.flatMap((type) => {
    const family = setting.families.find((each) => each.type === type)
    if (family === undefined || setting.nodes < (family.minNodes ?? 1)) return []
    const possible = victims.filter((victim) => canHit(family, victim, setting))
    return possible.length === 0 ? [] : [{ family, victims: possible }]
  })
}

/** Returns true if the cluster has the nodes that `victim` describes, and the fault family can hit that many nodes. */
function canHit({ targets }: FaultFamily, victim: Victim, { nodes, hasLeader }: AimSetting): boolean {
  if (!hasLeader && /leader|follower/.test(victim)) return false
  switch (victim) {
    case 'it':
    case 'one':
    case 'leader':
      return targets.includes('one')
    case 'partner':
    case 'follower':
      return nodes > 1 && targets.includes('one')
    case 'it and a partner':
    case 'leader and a follower':
    case 'two followers':
      return nodes > 2 && targets.includes(nodes > 4 ? 'minority' : 'majority')
    case 'others':
    case 'majority':
      return nodes > 2 && targets.includes('majority')
    case 'minority':
      return nodes > 2 && targets.includes('minority')
    case 'all':
      return targets.includes('all')
  }
}

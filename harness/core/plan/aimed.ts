/**
 * Describes event-triggered faults as plain data, so that they can be stored and shrunk. They come in chains: the first
 * fault provokes rare events, such as an election, and each later fault is injected when such an event occurs.
 */
import type { Json } from '../json.ts'
import type { FaultPlan, NodeChoice, PlanStep, Trigger } from './step.ts'

/** The name that `--nemesis aimed`, its plan and its check result share. */
export const AIMED = 'aimed'
/** On real clusters, only this variant also cuts the power, because that needs a helper with more rights. */
export const AIMED_POWER = 'aimed:power'

/**
 * What provokes a rare event at which a fault can be aimed. `restart` means that a killed node starts, and `return`
 * that a node catches up after an absence. `load` means client traffic alone, with no earlier fault.
 */
export type Provocation = 'election' | 'restart' | 'return' | 'members' | 'transfer' | 'load'

export type Moment = {
  /** The event's name in reports and stored cases, such as 'snapshot installed'. */
  readonly name: string
  readonly cause: Provocation
  readonly trigger: Trigger
}

/** The events of a system at which faults can be aimed, for the nemesis `aimed` and for campaigns. */
export type Moments = {
  /** The usual time that a failover or a restart takes. The lengths of faults and waits are multiples of it. */
  readonly paceMs: number
  readonly moments: readonly Moment[]
}

/** The nodes that an aimed fault can hit. `it` is the node of the triggering event, `partner` a random other node, and `others` all the rest. */
export const VICTIMS = {
  it: 'it',
  'it and a partner': ['it', 'one'],
  partner: { role: 'one', not: 'it' },
  others: { role: 'all', not: 'it' },
  leader: 'leader',
  'leader and a follower': ['leader', 'follower'],
  follower: 'follower',
  'two followers': { role: 'follower', count: 2 },
  one: 'one',
  minority: 'minority',
  majority: 'majority',
  all: 'all',
} as const satisfies { readonly [name: string]: NodeChoice }

export type Victim = keyof typeof VICTIMS

export type Strike = {
  /** The name of the event that triggers this fault. Without one, the delay counts from the chain's previous fault. */
  readonly moment?: string
  readonly afterNs: number
  /** How long to wait for the triggering event, or for a leader if there is no trigger. A missing event ends the sequence of faults. */
  readonly withinNs: number
  /** If set, the earlier kills, power losses, partitions and pauses in this sequence of faults are healed at this point. */
  readonly releases?: true
  readonly family: string
  readonly victim: Victim
  readonly parameters: { readonly [name: string]: Json }
  readonly forNs: number
}

export type Chain = { readonly atNs: number; readonly strikes: readonly Strike[] }

/** The fault types that make a node unavailable until they are healed. */
export const OUTAGES: readonly string[] = ['kill', 'power', 'partition', 'pause']

/** Returns a plan that starts each chain of faults at its time. `momentOf` looks up a triggering event by its name. */
export function planOfChains(chains: readonly Chain[], momentOf: (name: string) => Moment): FaultPlan {
  const bodies = chains.map(({ atNs, strikes }) => [{ atNs, ...together([stepsOfChain(strikes, momentOf)]) }])
  return { name: AIMED, isAimed: true, body: [together(bodies)] }
}

/**
 * Turns a sequence of event-triggered faults into plan steps. While one fault is in force, the next already waits for its event.
 * The step ends when all faults are healed. `outages` lists the types of the earlier faults that made nodes unavailable.
 */
export function stepsOfChain(
  [strike, ...rest]: readonly Strike[],
  momentOf: (name: string) => Moment,
  outages: readonly string[] = [],
): readonly PlanStep[] {
  if (strike === undefined) return []
  const { moment, afterNs, withinNs, releases, family, victim, parameters, forNs } = strike
  const fault: PlanStep = {
    action: { do: 'fault', family, nodes: VICTIMS[victim], parameters, forNs },
    // A fault that is triggered by an event does not wait for a leader, because it would then come too late.
    ...(moment === undefined ? { withinNs } : { withinNs: 0, moment }),
  }
  const release: readonly PlanStep[] = releases === true ? [{ action: { do: 'heal', what: outages } }] : []
  const later = stepsOfChain(rest, momentOf, OUTAGES.includes(family) ? [...outages, family] : outages)
  const wait = moment !== undefined && { when: momentOf(moment).trigger, withinNs }
  return [{ ...wait, afterNs, ...together([release, [fault], later]) }]
}

function together(bodies: readonly (readonly PlanStep[])[]): PlanStep {
  return { action: { do: 'steps', bodies: bodies.filter((body) => body.length > 0) } }
}

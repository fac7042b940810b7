/**
 * Describes faults as plain data, independent of any runtime: what goes wrong, on which nodes and when. The schedule is
 * planned before the run, but a target such as 'leader' is resolved only when the fault is applied.
 */
import type { Json } from '../json.ts'

/**
 * The phases of a fault:
 * - `planned`: the fault is due, but its target is not yet resolved.
 * - `applied`: the runtime has injected the fault.
 * - `verified`: a measurement confirmed that the fault is in force as requested, and nowhere else.
 * - `impugned`: the fault was applied, but the measurement did not confirm it, so it does not count as in force.
 * - `healed`: the fault was undone.
 * - `skipped`: nothing was done, for instance because there was no leader to hit.
 */
export type FaultPhase = 'planned' | 'applied' | 'verified' | 'impugned' | 'healed' | 'skipped'

/**
 * The nodes that a fault can hit: one at random, a random minority or majority, the current leader, or all. Each fault
 * family lists the targets that it supports.
 */
export const TARGETS = ['one', 'minority', 'majority', 'leader', 'all'] as const

/**
 * The fault targets that select a node by its current role in consensus. A fault family that supports 'leader' can be
 * asked to hit any of them, but draws its own targets only from those that it lists. Add a new one here and resolve it
 * in nemesis/targets.ts.
 */
const ROLES = ['leader', 'follower'] as const

export const EVERY_TARGET = [...TARGETS, 'follower'] as const
export type Target = (typeof EVERY_TARGET)[number]

/**
 * Returns true for a target such as 'leader' or 'follower', which can be resolved only by asking for the current
 * leader.
 */
export function isRole(target: Target): boolean {
  return ROLES.some((role) => role === target)
}

type Aim = { readonly target?: Target | undefined; readonly role?: string | undefined }

/** The target "all followers" is encoded as a special case of `majority`, so any fault that can hit a majority supports it. */
export const FOLLOWERS = { target: 'majority', role: 'followers' } as const

export function hitsFollowers({ target, role }: Aim): boolean {
  return target === FOLLOWERS.target && role === FOLLOWERS.role
}

/** Returns true if the fault's nodes can be chosen only while a leader is known. */
export function dependsOnLeader(fault: Aim): boolean {
  return (fault.target !== undefined && isRole(fault.target)) || hitsFollowers(fault)
}

/** A fault as planned. Only the fault family named in `type` interprets the `parameters`. */
export type Fault = {
  readonly type: string
  readonly target: Target
  /**
   * If set, the fault hits only nodes of this kind, such as 'worker' in a cluster of stores and workers, or the node of
   * this name. Otherwise the target is chosen among all nodes.
   */
  readonly role?: string
  readonly parameters: { readonly [name: string]: Json }
}

/**
 * One line of schedule.json: the fault is in force from `atNs` to `atNs + durationNs`, both since the run's start. If a
 * fault waits for a recovery or a failover, all later times are postponed.
 */
export type PlannedFault = {
  /** The fault's number within the run, counted from 0 in order of `atNs`. */
  readonly id: number
  readonly atNs: number
  readonly durationNs: number
  readonly fault: Fault
  /**
   * If set, the fault is applied this long after the first election that follows `atNs`, provided that the runtime can
   * observe elections. It still ends at the planned time, or at once if that has passed. Later faults wait for it.
   */
  readonly afterElectionNs?: number
  /** If set, the fault is delayed by up to this many nanoseconds, until the system has recovered from the previous one. */
  readonly awaitsRecoveryNs?: number
  /** If set, the fault lasts until an unaffected node becomes leader, but at most this many nanoseconds longer than planned. */
  readonly awaitsFailoverNs?: number
  /** If set, the fault hits these nodes instead of drawing them, and it is skipped if there are none. */
  readonly nodes?: readonly string[]
}

/** A network partition: for each node, the nodes whose packets it drops on arrival. A two-way cut needs two entries. */
export type Grudge = { readonly [node: string]: readonly string[] }

/** In the history, a fault that a scripted scenario injected has this as its `target`, in place of a word such as 'leader'. */
export const SCRIPT_TARGET = 'script'

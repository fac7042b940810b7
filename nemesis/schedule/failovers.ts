/**
 * Aims a schedule at failovers, since that is where replicated systems lose writes. A fault on a follower rarely shows anything, and
 * a fault on the leader shows nothing either if it ends before the others have elected a new one.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { takesOut } from '../../harness/contracts/takes-out.ts'
import type { Fault, Target } from '../../harness/core/faults/fault.ts'
import { nodeNames } from '../../harness/core/node-names.ts'
import type { Random } from '../../harness/core/random.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import { silencesLeader } from '../silences.ts'
import type { FaultRequest } from './schedule.ts'

/** A fault on the leader may last this much longer than planned. MongoDB elects after 10 s, and Patroni after 30 s. */
const FAILOVER_WAIT_NS = 30_000_000_000
/** A fault waits at most this long for the system to recover. A broker needs about half of that to start on a small machine. */
export const RECOVERY_WAIT_NS = 20_000_000_000

/** The shortest run that forces failovers. A shorter one would spend all its time on one election, and no operation would succeed after it. */
export const SHORTEST_AIMED_RUN_MS = 5_000

/** Returns the family of a fault that should last until another node leads. */
export type FailoverFamily = (fault: Fault) => FaultFamily | undefined

/** Any fault that disables the leader lasts until a failover. */
export function failoverFamilies(requests: readonly FaultRequest[], nodeCount: number): FailoverFamily {
  const nodes = nodeNames(nodeCount)
  return (fault) => {
    const family = requests.find((request) => request.family.type === fault.type)?.family
    if (family === undefined || fault.target !== 'leader') return undefined
    const waits = family.awaitsFailover || silencesLeader(family, fault, nodes[0] as string, nodes)
    return waits ? family : undefined
  }
}

/** Returns true if the family can force a failover, and the user has left its target open or asked only for the leader. */
export function mayAimAtLeader(
  family: FaultFamily,
  targets: readonly Target[],
  requests: readonly FaultRequest[],
): boolean {
  const isOpen = requests.some((request) => request.family === family && request.target === undefined)
  return family.awaitsFailover === true && targets.includes('leader') && (isOpen || targets.length === 1)
}

/**
 * Faults alternate between the leader, which comes first, and other targets, which reveal bugs such as a minority that follows
 * an old leader. With several families, the first two faults both hit the leader, so that a short run has two kinds of failover.
 */
export function isLeadersTurn(turn: number, families: number): boolean {
  return turn === 0 || turn % 2 === (families > 1 ? 1 : 0)
}

/** Says whether faults wait for failovers and for recovery. Durations that the user chose are never extended by such waits. */
export type FaultWaits = { readonly forFailover?: FailoverFamily | undefined; readonly forRecovery: boolean }

/** Marks the faults that last until another node leads, and those that wait until the system works again. */
export function withWaits(schedule: Schedule, { forFailover, forRecovery }: FaultWaits): Schedule {
  let healedNs = Number.NaN
  return schedule.map((planned, i) => {
    const followsQuiet = planned.atNs >= healedNs
    healedNs = Math.max(i === 0 ? 0 : healedNs, planned.atNs + planned.durationNs)
    return {
      ...planned,
      ...(forRecovery && followsQuiet && { awaitsRecoveryNs: RECOVERY_WAIT_NS }),
      ...(forFailover?.(planned.fault) && { awaitsFailoverNs: FAILOVER_WAIT_NS }),
    }
  })
}

/** Makes the first partition of the leader cut both directions, because a leader that is cut off one way may never be replaced. */
export function withFirstCutBothWays(schedule: Schedule, familyOf: FailoverFamily): Schedule {
  const defaultsOf = (fault: Fault): Fault['parameters'] | undefined => {
    const family = familyOf(fault)
    return family?.needs.includes('links') === true ? family.planDefaults?.({}) : undefined
  }
  const first = schedule.find(({ fault }) => defaultsOf(fault) !== undefined)
  const bothWays = (fault: Fault): Fault => ({ ...fault, parameters: { ...fault.parameters, ...defaultsOf(fault) } })
  return schedule.map((planned) => (planned === first ? { ...planned, fault: bothWays(planned.fault) } : planned))
}

/**
 * Moves the first faults of a run that is too short for an election to a follower, where the user has left the target open. Operations
 * then succeed under faults with every seed, and not only with those that happen to spare the leader.
 */
export function withFollowerFirst(schedule: Schedule, requests: readonly FaultRequest[], random: Random): Schedule {
  const firstHealNs = schedule.reduce((first, { atNs, durationNs }) => Math.min(first, atNs + durationNs), Infinity)
  return schedule.map((planned) => {
    const open = requests.find(({ family, target }) => family.type === planned.fault.type && target === undefined)
    if (planned.atNs >= firstHealNs || open === undefined || !open.family.targets.includes('leader')) return planned
    return takesOut(open.family) ? { ...planned, fault: open.family.plan(random, 'follower') } : planned
  })
}

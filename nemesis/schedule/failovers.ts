/**
 * Aims a schedule at failovers, since that is where replicated systems lose writes. A fault on a follower rarely shows anything, and
 * a fault on the leader shows nothing either if it ends before the others have elected a new one.
 */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { takesOut } from '../../harness/contracts/takes-out.ts'
import type { Fault, Target } from '../../harness/core/faults/fault.ts'
import type { Random } from '../../harness/core/random.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import type { FaultRequest } from './schedule.ts'

/** These families silence a node for as long as they last. Under the others, a leader may rightly remain the leader. */
const FAMILIES: readonly string[] = ['kill', 'pause', 'partition', 'graceful-stop']

/** A fault on the leader may last this much longer than planned. MongoDB elects after 10 s, and Patroni after 30 s. */
const FAILOVER_WAIT_NS = 30_000_000_000
/** A fault may begin this much later than planned. A broker needs about half of it to start on a small machine. */
const RECOVERY_WAIT_NS = 20_000_000_000

/** A shorter run would spend all its time on one election, and no operation would succeed after it. */
export const SHORTEST_AIMED_RUN_MS = 5_000

export function forcesFailover({ type, target }: { readonly type: string; readonly target: string }): boolean {
  return target === 'leader' && FAMILIES.includes(type)
}

/** Returns true if the family can force a failover, and the user has left its target open or asked only for the leader. */
export function mayAimAtLeader(
  family: FaultFamily,
  targets: readonly Target[],
  requests: readonly FaultRequest[],
): boolean {
  const isOpen = requests.some((request) => request.family === family && request.target === undefined)
  return targets.some((target) => forcesFailover({ type: family.type, target })) && (isOpen || targets.length === 1)
}

/**
 * Every second turn hits the leader, beginning with the first. The others find what the leader alone cannot show, such as a minority
 * that follows an old leader. Among several families, the second turn hits the leader too, so that a short run has two kinds of failover.
 */
export function isLeadersTurn(turn: number, families: number): boolean {
  return turn === 0 || turn % 2 === (families > 1 ? 1 : 0)
}

/** Says which waits a schedule gets. A time that the user chose is kept, and so gets none. */
export type Waits = { readonly forFailover: boolean; readonly forRecovery: boolean }

/** Marks the faults that last until another node leads, and those that wait until the system works again. */
export function withWaits(schedule: Schedule, { forFailover, forRecovery }: Waits): Schedule {
  let healedNs = Number.NaN
  return schedule.map((planned, i) => {
    const followsQuiet = planned.atNs >= healedNs
    healedNs = Math.max(i === 0 ? 0 : healedNs, planned.atNs + planned.durationNs)
    return {
      ...planned,
      ...(forRecovery && followsQuiet && { awaitsRecoveryNs: RECOVERY_WAIT_NS }),
      ...(forFailover && forcesFailover(planned.fault) && { awaitsFailoverNs: FAILOVER_WAIT_NS }),
    }
  })
}

/** Cuts the first partition of the leader in both directions. A leader that is cut off one way may never be replaced. */
export function withFirstCutBothWays(schedule: Schedule): Schedule {
  const first = schedule.find(({ fault }) => fault.type === 'partition' && forcesFailover(fault))
  const bothWays = (fault: Fault): Fault => ({ ...fault, parameters: { ...fault.parameters, direction: 'both' } })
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

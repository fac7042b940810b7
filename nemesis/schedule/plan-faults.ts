/**
 * Plans the fault schedule of a scenario. Each family runs at its own pace (schedule.ts), unless the scenario has an
 * intensity, which makes random subsets of the families take turns (rotation.ts).
 */
import { Random } from '../../harness/core/random.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import { roleNames, testedCount } from '../../harness/core/roles.ts'
import type { Scenario, TimeRange } from '../../harness/core/scenario.ts'
import { largestMinority } from '../targets.ts'
import { withClocksApart } from './clock-skew.ts'
import {
  failoverFamilies,
  SHORTEST_AIMED_RUN_MS,
  withFirstCutBothWays,
  withFollowerFirst,
  withWaits,
} from './failovers.ts'
import { planLongFaults } from './long-faults.ts'
import type { Span } from './pace.ts'
import { planRotation } from './rotation.ts'
import { type FaultRequest, planSchedule } from './schedule.ts'
import { withTurnsOfAll } from './whole-cluster.ts'

export type LeaderFacts = {
  /** True if the system can report its leader. */
  readonly hasLeader: boolean
  /** True if another node takes over when the leader fails. */
  readonly failsOver?: boolean
  /** True if the workload tests an election. */
  readonly isElection?: boolean
  /** How long a fault must last for the system's leases to expire (see long-faults.ts). */
  readonly faultMs?: number | undefined
}

/** Draws the schedule. Throws UsageError IMPOSSIBLE_FAULT if a family has nothing to hit, or RUN_TOO_SHORT if it gets no time. */
export function planFaults(scenario: Scenario, requests: readonly FaultRequest[], leader: LeaderFacts): Schedule {
  const { timeMs, seed, intensity, beyondPromises, pace, faultTime, quietTime } = scenario
  // Bystanders count only if a fault is impossible without them, as a partition is with a single server.
  const tested = testedCount(scenario)
  const nodes = requests.some(({ family }) => tested < (family.minNodes ?? 1)) ? scenario.nodes : tested
  const roles = scenario.roles?.filter(({ kind }) => kind !== 'bystander')
  const { hasLeader, failsOver = false, isElection = false, faultMs } = leader
  const awaitsFailovers = pace === 'adaptive' && failsOver
  const plan = {
    random: Random.stream(seed, 'schedule'),
    requests,
    cluster: { nodes, hasLeader },
    timeNs: timeMs * 1e6,
    chosen: { ...(faultTime && { fault: spanOf(faultTime) }), ...(quietTime && { quiet: spanOf(quietTime) }) },
    aimsAtFailovers: awaitsFailovers && timeMs >= SHORTEST_AIMED_RUN_MS,
  }
  // Only a cluster that tolerates two failures has a living node to spare beside a dead one. Each role needs its own majority.
  const keepsKillsApart = largestMinority(nodes) < 2 || roleNames(roles).length > 1
  // A fault tests an election only if it outlasts a lease. Without a known leader, it cannot wait for that to happen.
  const prefersLongFaults = isElection && !hasLeader && faultTime === undefined
  const drawn =
    faultMs !== undefined
      ? planLongFaults(plan, faultMs * 1e6)
      : intensity === undefined
        ? planSchedule(plan)
        : planRotation({ ...plan, intensity, isLimited: beyondPromises !== true, keepsKillsApart, prefersLongFaults })
  const isShort = awaitsFailovers && !plan.aimsAtFailovers
  const begun = isShort ? withFollowerFirst(drawn, requests, plan.random.stream('follower')) : drawn
  const familyOf = failoverFamilies(requests, nodes)
  const schedule = withRoles(awaitsFailovers ? withFirstCutBothWays(begun, familyOf) : begun, requests)
  return withWaits(withClocksApart(withTurnsOfAll(schedule, plan), plan), {
    forFailover: awaitsFailovers && faultTime === undefined && faultMs === undefined ? familyOf : undefined,
    forRecovery: pace === 'adaptive' && quietTime === undefined,
  })
}

function spanOf({ minMs, maxMs }: TimeRange): Span {
  return { minNs: minMs * 1e6, maxNs: maxMs * 1e6 }
}

/**
 * Restricts each planned fault to the kind of node that the user requested, such as the role `worker` in `kill:worker`.
 * Times and random draws do not change. If several requests match a fault's family and target, they take turns.
 */
function withRoles(schedule: Schedule, requests: readonly FaultRequest[]): Schedule {
  const turns = new Map<string, number>()
  return schedule.map((planned) => {
    const { type, target } = planned.fault
    const fitting = requests.filter(({ family, target: wanted = target }) => family.type === type && wanted === target)
    const turn = turns.get(`${type} ${target}`) ?? 0
    turns.set(`${type} ${target}`, turn + 1)
    const role = fitting[turn % fitting.length]?.role
    return role === undefined ? planned : { ...planned, fault: { ...planned.fault, role } }
  })
}

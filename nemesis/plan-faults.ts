/**
 * The schedule of a scenario: each family at a pace of its own (schedule.ts) or, with an intensity, random subsets of them
 * in turn (rotation.ts).
 * Pure.
 */
import { Random } from '../harness/core/random.ts'
import type { Schedule } from '../harness/core/results/record.ts'
import type { Scenario } from '../harness/core/scenario.ts'
import { planLongFaults } from './long-faults.ts'
import { planRotation } from './rotation.ts'
import { type FaultRequest, planSchedule } from './schedule.ts'

/** `hasLeader`: the system can be asked for its leader. `faultMs`: see long-faults.ts. Throws UsageError IMPOSSIBLE_FAULT. */
export function planFaults(
  { nodes, timeMs, seed, intensity, beyondPromises }: Scenario,
  requests: readonly FaultRequest[],
  hasLeader: boolean,
  faultMs?: number,
): Schedule {
  const random = Random.stream(seed, 'schedule')
  const plan = { random, requests, cluster: { nodes, hasLeader }, timeNs: timeMs * 1e6 }
  if (faultMs !== undefined) return withRoles(planLongFaults(plan, faultMs * 1e6), requests)
  const schedule =
    intensity === undefined
      ? planSchedule(plan)
      : planRotation({ ...plan, intensity, isLimited: beyondPromises !== true })
  return withRoles(schedule, requests)
}

/** A role changes neither times nor draws: of the faults of a family at one target, the requests for that take turns. */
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

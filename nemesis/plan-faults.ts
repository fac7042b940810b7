/**
 * Plans the fault schedule of a scenario. Each family runs at its own pace (schedule.ts), unless the scenario has an
 * intensity, which makes random subsets of the families take turns (rotation.ts).
 */
import { Random } from '../harness/core/random.ts'
import type { Schedule } from '../harness/core/results/record.ts'
import type { Scenario } from '../harness/core/scenario.ts'
import { planLongFaults } from './long-faults.ts'
import { planRotation } from './rotation.ts'
import { type FaultRequest, planSchedule } from './schedule.ts'

/**
 * `hasLeader` says whether the system can report its leader. `faultMs` fixes the length of each fault (see
 * long-faults.ts). Throws UsageError IMPOSSIBLE_FAULT if a family has nothing to hit.
 */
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

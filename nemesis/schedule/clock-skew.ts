/** Adjusts random clock faults so that clocks disagree, and hits the leader, whose clock drives leases and timestamps. */
import { parametersOf } from '../../harness/core/plan/parameters.ts'
import type { Schedule } from '../../harness/core/results/record.ts'
import type { ScheduleInput } from './schedule.ts'

/**
 * Aims the 2nd, 4th, ... clock fault of each type at the leader, unless the user chose targets. The 1st may come before a leader
 * is known, and be a short run's only one. A fault on several nodes gives each a different clock error (families/spread.ts).
 */
export function withClocksApart(schedule: Schedule, { requests, cluster }: ScheduleInput): Schedule {
  const turns = new Map<string, number>()
  return schedule.map((planned) => {
    const { fault } = planned
    const own = requests.filter(({ family }) => family.type === fault.type)
    const family = own[0]?.family
    if (family?.effects?.includes('skews-clock') !== true || !parametersOf(family).has('spread')) return planned
    const turn = turns.get(fault.type) ?? 0
    turns.set(fault.type, turn + 1)
    const mayAim = cluster.hasLeader && family.targets.includes('leader') && own.every(({ target }) => !target)
    if (mayAim && turn % 2 === 1) return { ...planned, fault: { ...fault, target: 'leader' } }
    if (!['minority', 'majority', 'all'].includes(fault.target)) return planned
    return { ...planned, fault: { ...fault, parameters: { spread: true, ...fault.parameters } } }
  })
}

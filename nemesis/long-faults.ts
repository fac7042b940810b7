/**
 * Plans long faults, one at a time, for systems with long leases. A lease of 20 s would outlast every fault of the
 * usual schedules.
 */
import { UsageError } from '../harness/core/errors.ts'
import type { PlannedFault } from '../harness/core/faults/fault.ts'
import type { Schedule } from '../harness/core/results/record.ts'
import { DEFAULT_PACE, draw, possibleTargets, type SchedulePlan } from './schedule.ts'

/**
 * The families take turns, with half a fault's length between two faults. Clients still work for a while after the last one, so that
 * they see what a resumed node does. Throws UsageError RUN_TOO_SHORT unless each family has a turn.
 */
export function planLongFaults({ random, requests, cluster, timeNs }: SchedulePlan, durationNs: number): Schedule {
  const families = [...new Set(requests.map(({ family }) => family))]
  const schedule: PlannedFault[] = []
  let atNs = draw(random.stream('first'), DEFAULT_PACE.firstQuiet)
  for (let id = 0; atNs + durationNs + DEFAULT_PACE.quiet.minNs <= timeNs; id++) {
    const family = families[id % families.length]
    if (family === undefined) break
    const stream = random.stream(`fault ${id}`)
    const target = stream.pick(possibleTargets(family, requests, cluster))
    schedule.push({ id, atNs, durationNs, fault: family.plan(stream, target) })
    atNs += Math.round(1.5 * durationNs)
  }
  if (schedule.length >= families.length) return schedule
  const neededNs = DEFAULT_PACE.firstQuiet.maxNs + (1.5 * families.length - 0.5) * durationNs + DEFAULT_PACE.quiet.minNs
  throw new UsageError(
    'RUN_TOO_SHORT',
    `the run is too short: each fault must last ${durationNs / 1e9} s to end a lease of this system`,
    {
      hint: `Use at least --time ${Math.ceil(neededNs / 1e9)}s, or fewer fault families.`,
    },
  )
}

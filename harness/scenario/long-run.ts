/** Decides whether a run is long enough to retire its queues or to log less, and warns of what a long run cannot do. */
import type { FaultFamily } from '../contracts/nemesis.ts'
import { formatDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { EVENTS_MAX } from '../core/raft/evidence.ts'
import type { Retirement } from '../core/retirement.ts'
import { FINAL_READS } from '../workloads/retiring.ts'
import type { Rehearsed } from './check-plans.ts'
import type { ResolvedScenario } from './parts.ts'

const OPERATIONS_PER_GENERATION = 200_000
/** A queue should live through many faults, and each further queue slows down a broker's restart. */
const SHORTEST_MS = 120_000
/** With windows, two minutes have more messages than a check can hold at once. */
const SHORTEST_MS_WITH_WINDOWS = 15_000
const GENERATIONS_MAX = 500
const FULL_LOGS_MS_MAX = 30 * 60_000

/** A plan may wait for any line of a log, so its servers must print them all. */
export function allowsBriefLogs(timeMs: number, triggers: Rehearsed['triggers']): boolean {
  return timeMs > FULL_LOGS_MS_MAX && !triggers.some(({ on }) => on === 'log')
}

/** `faults` are the families that the run injects. Throws UsageError NOT_TOGETHER if the run cannot obey `--retire-after`. */
export function retirementOf(run: ResolvedScenario, faults: readonly FaultFamily[]): Retirement | undefined {
  const obstacle = obstacleOf(run, faults)
  if (obstacle === undefined) return wantedBy(run)
  if (run.scenario.retireAfterMs === undefined) return undefined
  throw new UsageError('NOT_TOGETHER', `this run cannot retire queues or logs, because ${obstacle}`, {
    hint: 'Leave out --retire-after.',
  })
}

export function longRunWarnings(run: ResolvedScenario, faults: readonly FaultFamily[]): readonly string[] {
  const { scenario, system, workload } = run
  const warnings: string[] = []
  const obstacle = obstacleOf(run, faults)
  if (obstacle !== undefined && workload.queues !== undefined && wantedBy(run) !== undefined)
    warnings.push(
      `warning: the check will need memory for all messages at once. No queue or log is retired, because ${obstacle}`,
    )
  const fullMs = 1000 * Math.ceil(EVENTS_MAX / scenario.nodes / scenario.rate)
  if (system.runtime === 'containers' && system.raftLog !== undefined && scenario.timeMs > fullMs)
    warnings.push(
      `warning: the nodes' own logs are checked only up to ${EVENTS_MAX} events, which this rate may reach after about ` +
        `${formatDurationMs(fullMs)}. All that the clients saw is still checked`,
    )
  return warnings
}

function wantedBy({ scenario, workload }: ResolvedScenario): Retirement | undefined {
  const { timeMs, rate, retireAfterMs, inFlight = 1 } = scenario
  const shortestMs = inFlight > 1 ? SHORTEST_MS_WITH_WINDOWS : SHORTEST_MS
  const leastMs = retireAfterMs ?? Math.max(shortestMs, (1000 * OPERATIONS_PER_GENERATION) / rate)
  const generations = Math.min(GENERATIONS_MAX, Math.floor(timeMs / leastMs))
  if (generations < 2) return undefined
  return { afterMs: Math.ceil(timeMs / generations), atOnce: workload.queues?.length ?? 1, generations }
}

function obstacleOf(
  { scenario, system, workload }: ResolvedScenario,
  faults: readonly FaultFamily[],
): string | undefined {
  if (!FINAL_READS.has(workload)) return `the workload '${workload.name}' does not support that`
  if (system.runtime === 'sim') return 'the system is simulated'
  if ('declare' in workload.schema && system.storesQueuesWithinMs === undefined)
    return 'the system does not declare its queues before the run'
  if (scenario.retireAfterMs === undefined && !system.acceptsAnyQueue)
    return 'your system may know only the first ones. If it accepts any name, add --retire-after'
  const bound = faults.find(({ needs }) => needs.includes('admin'))
  return bound && `the fault '${bound.type}' acts on the first one`
}

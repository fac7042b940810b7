/**
 * Starts a simulated run of `--nemesis all` again if it is unknown only because a family never took effect. Only the finished run shows whether
 * that is needed. A retry inside the run would also change the histories of seeds that find a violation without that family.
 */
import { rmSync } from 'node:fs'
import { stats } from '../../checkers/stats.ts'
import { withMissedFirst } from '../../nemesis/schedule/missed-first.ts'
import { DEFAULT_BUDGET } from '../contracts/checker.ts'
import { workloadFor } from '../contracts/workload.ts'
import type { RunRecord, Schedule } from '../core/results/record.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import { drawSchedule } from '../scenario/check-scenario.ts'
import { possibleFamilies } from '../scenario/possible-families.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import type { FinishedRun } from './finished-run.ts'
import type { Observer } from './observer.ts'

/**
 * Each retry moves at least one more missed fault family to the front of the schedule, so the retries end. The last run
 * is judged like any other, and stays unknown if a family still never took effect.
 */
export async function retryingMissed(
  prepared: PreparedRun,
  observer: Observer,
  execute: (prepared: PreparedRun) => Promise<FinishedRun>,
): Promise<FinishedRun> {
  let finished = await execute(prepared)
  if (!mayRetry(prepared)) return finished
  const { scenario, system, families } = prepared
  const first: string[] = []
  while (lacksOnlyFaults(prepared, finished)) {
    const drawn = drawSchedule(prepared, possibleFamilies(scenario, system, families).families)
    const missed = missedIn(drawn, finished.record).filter((type) => !first.includes(type))
    first.push(...missed)
    const schedule = missed.length === 0 ? undefined : withMissedFirst(drawn, first, scenario.timeMs * 1e6)
    if (schedule === undefined) break
    const which = missed.length === 1 ? 'that fault' : 'those faults'
    const what = `with seed ${scenario.seed}, ${missed.join(', ')} never took effect`
    observer.onMessage?.(`note: ${what}, so the run starts again with ${which} first`)
    rmSync(finished.directory, { recursive: true, force: true })
    finished = await execute({ ...prepared, scenario: { ...scenario, storedSchedule: true }, schedule })
  }
  return finished
}

/** Retries only simulated runs with default fault timing: a retry must not shorten chosen times, and would double a real run's length. */
function mayRetry({ scenario, system, retriesMissed }: PreparedRun): boolean {
  const { pace, faultTime, quietTime, election } = scenario
  const hasOwnTimes = pace !== 'adaptive' || (faultTime ?? quietTime ?? election?.faultMs) !== undefined
  return retriesMissed === true && !hasOwnTimes && system.runtime === 'sim'
}

/** Any other reason for the verdict unknown, such as a system that did not recover, is a finding that a retry must not erase. */
function lacksOnlyFaults(prepared: PreparedRun, { record, history }: FinishedRun): boolean {
  if (record.verdict !== 'unknown' || record.expectationMet === true) return false
  if (record.results.some(({ checker, verdict }) => verdict === 'unknown' && checker !== stats.name)) return false
  const facts = factsOfRun({ ...prepared, workload: workloadFor(prepared.workload, prepared.system) })
  return stats.check(history, { ...facts, requestedFaults: [] }, DEFAULT_BUDGET).verdict === 'valid'
}

function missedIn(drawn: Schedule, { faults }: RunRecord): readonly string[] {
  const inForce = new Set(faults.filter(({ phases }) => phases.verified !== undefined).map(({ type }) => type))
  return [...new Set(drawn.map(({ fault }) => fault.type))].filter((type) => !inForce.has(type))
}

/** Decides whether a run must start again: with other faults for `--nemesis all`, or with probes for `--max-outage`. */

import { availability } from '../../checkers/availability/availability.ts'
import { stats } from '../../checkers/stats.ts'
import { withMissedFirst } from '../../nemesis/schedule/missed-first.ts'
import { DEFAULT_BUDGET } from '../contracts/checker.ts'
import { workloadFor } from '../contracts/workload.ts'
import { HarnessError, messageOf } from '../core/errors.ts'
import { kindsOf } from '../core/results/expectation.ts'
import type { RunRecord, Schedule } from '../core/results/record.ts'
import { whyNotRecovered } from '../run/judge/judge.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import { drawSchedule } from '../scenario/check-scenario.ts'
import { possibleFamilies, type Refusals, refusedByEngine } from '../scenario/possible-families.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import type { FinishedRun } from './finished-run.ts'

/** `first` names the families that this and earlier retries have moved to the front of the schedule. */
export type Retry = { readonly prepared: PreparedRun; readonly note: string; readonly first?: readonly string[] }

/**
 * Leaves out the faults that the engine or the servers refused, unless the user named one. The refusal comes before any op, so no
 * history is lost. No trial can foresee that of clocks, because only a running server shows its kind of program.
 */
export function retryWithoutRefused(prepared: PreparedRun, error: unknown): Retry | undefined {
  const { clocks, refused } = error instanceof HarnessError ? error.facts : {}
  const refusals = typeof clocks === 'string' ? { clocks } : (refused as Refusals | undefined)
  const again = refusals && prepared.prepareWithout?.(refusals)
  if (again === undefined || refusedByEngine(again, refusals).length > 0) return undefined
  const types = new Set(refusedByEngine(prepared, refusals).map((why) => why.split(':')[0]))
  const note = `${clocks ?? messageOf(error)}, so the run starts again without ${[...types].join(', ')}`
  return types.size === 0 ? undefined : { prepared: again, note }
}

/** A simulated seed keeps its history if that decides the limit on outages. Otherwise it runs again with probes. */
export function retryWithProbes(prepared: PreparedRun, { record }: FinishedRun): Retry | undefined {
  const { scenario, system, workload } = prepared
  if (system.runtime !== 'sim' || scenario.probes || workload.probes === undefined) return undefined
  if (!record.results.some(({ checker, verdict }) => checker === availability.name && verdict === 'unknown'))
    return undefined
  const note = `the history of seed ${scenario.seed} does not decide --max-outage, so the run starts again with --probes`
  return { prepared: { ...prepared, scenario: { ...scenario, probes: true } }, note }
}

/** Probes change the history, and must not make a violation or a failed recovery disappear. */
export function losesFinding(first: RunRecord, probed: RunRecord): boolean {
  if (whyNotRecovered(first) !== undefined && probed.verdict === 'valid') return true
  return kindsOf(first).some((kind) => !kindsOf(probed).includes(kind))
}

/**
 * If a simulated run is unknown only because some families never took effect, moves them to the front of the schedule. Each
 * retry moves at least one more, so the retries end. A retry inside the run would change the histories of seeds that find a
 * violation without that family.
 */
export function retryMissed(prepared: PreparedRun, finished: FinishedRun, last?: Retry): Retry | undefined {
  if (!mayRetry(prepared) || !lacksOnlyFaults(prepared, finished)) return undefined
  const { scenario, system, families } = prepared
  const drawn = drawSchedule(prepared, possibleFamilies(scenario, system, families).families)
  const missed = missedIn(drawn, finished.record).filter((type) => !last?.first?.includes(type))
  const first = [...(last?.first ?? []), ...missed]
  const schedule = missed.length === 0 ? undefined : withMissedFirst(drawn, first, scenario.timeMs * 1e6)
  if (schedule === undefined) return undefined
  const which = missed.length === 1 ? 'that fault' : 'those faults'
  const note = `with seed ${scenario.seed}, ${missed.join(', ')} never took effect, so the run starts again with ${which} first`
  return { prepared: { ...prepared, scenario: { ...scenario, storedSchedule: true }, schedule }, note, first }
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

/** Guesses which faults a finding needs, in the order in which reports suspect them. */

import { needsTrap } from '../../../nemesis/interpreter/traps.ts'
import { operationsOf } from '../../../reports/operation-view.ts'
import { closestPoint } from '../../../reports/suspects/closest-point.ts'
import { periodOfAnomaly, periodOfDoubt } from '../../../reports/suspects/finding-period.ts'
import { type FindingPeriod, faultsUntil, suspectFaults } from '../../../reports/suspects/suspect-faults.ts'
import { phaseMarks } from '../../core/history/before-closing.ts'
import type { History } from '../../core/history/history.ts'
import type { RunFinding } from '../../core/results/finding.ts'
import { leadAnomaly } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { namesOf } from '../../core/verdict.ts'
import { GAP_NS, tightened } from './edits.ts'
import { endOf, inOrder, type TimedFault, type Timeline } from './timeline.ts'

/** A fault that begins this long after an operation can still lose its effect, as a kill loses a write. */
const AFTERMATH_NS = 2e9
/** `--nemesis log-points` sets its trap at most this long before the provoking fault begins, or before it ends. */
const PROVOKING_NS = 0.5e9
const REPEATS_MAX = 5
const SINGLES_MAX = 3
const OPERATIONS_MAX = 40

type GuessLimits = {
  readonly faultsMax: number
  /** If only a few clusters can be started, a hit is worth more than a small plan, so the likeliest fault of any kind is repeated. */
  readonly isHurried?: boolean
}

/** Returns the time that chooses the first tries. It need not prove anything, since the tries do that. */
export function periodOf(record: RunRecord, history: History, { kind, name }: RunFinding): FindingPeriod {
  const anomalies = record.results.flatMap(({ anomalies }) => anomalies)
  const anomaly = leadAnomaly(anomalies.filter((each) => kind === 'anomaly' && namesOf(each).includes(name)))
  if (anomaly) return periodOfAnomaly(record, anomaly, operationsOf(history, anomaly.ops, OPERATIONS_MAX).operations)
  // A system that does not work at the end has often begun to fail at an exit, even at one that a fault excuses.
  const [exit] = kind === 'failure' && name !== 'unexpected-exit' ? (record.exits ?? []) : []
  return exit
    ? { fromNs: exit.timeNs, toNs: exit.timeNs, nodes: [exit.node] }
    : periodOfDoubt(record, { code: name, name })
}

/** Returns true if the period had ended before the nodes began to lead in turn. */
export function endedBeforeTurns(history: History, { toNs }: FindingPeriod): boolean {
  return !phaseMarks(history).some(({ value, time }) => value.phase === 'epilogue' && time <= toNs)
}

/** Returns the numbers of the faults that began before the finding: its suspects, and then the others, the latest first. */
export function suspectOrder(record: RunRecord, period: FindingPeriod): readonly number[] {
  const views = [
    closestPoint(record, period) ?? [],
    suspectFaults(record, period),
    faultsUntil(record, period.toNs).toReversed(),
  ].flat()
  return [...new Set(views.map(({ summary }) => summary.fault))]
}

export function mostSuspectFirst(faults: readonly TimedFault[]): readonly TimedFault[] {
  return faults.toSorted((a, b) => b.suspicion - a.suspicion)
}

/** Ends the run soon after the finding, or after the faults that had begun by then. */
export function untilFinding(timeline: Timeline, { fromNs, toNs }: FindingPeriod): Timeline {
  // What comes after the main phase only reveals earlier damage.
  const untilNs = (toNs <= timeline.timeNs || fromNs === 0 ? toNs : fromNs) + AFTERMATH_NS
  const faults = timeline.faults.filter(({ atNs }) => atNs <= untilNs)
  const lastNs = Math.max(untilNs, ...faults.map(endOf))
  return { ...timeline, faults, timeNs: Math.min(timeline.timeNs, Math.ceil(lastNs / 1e9 + 1) * 1e9) }
}

/**
 * Returns short fault schedules that may reproduce the finding: the likeliest faults alone, and then more and more of them together.
 * A race does damage only now and then, so a fault at a log line or at a call on a file is repeated within one run.
 */
export function guesses(timeline: Timeline, { faultsMax, isHurried }: GuessLimits): readonly Timeline[] {
  const suspects = mostSuspectFirst(timeline.faults)
  const { atLines = [], others = [] } = Object.groupBy(suspects, (fault) => (isHeld(fault) ? 'atLines' : 'others'))
  const repeatedOf = (fault: TimedFault) => repeated(withNeighbours(fault, others), faultsMax)
  const provoked = atLines.slice(0, SINGLES_MAX).map(repeatedOf)
  const raced = isHurried && provoked.length === 0 ? others.slice(0, 1).map(repeatedOf) : []
  const [first = [], ...next] = suspects.slice(0, SINGLES_MAX).map(onLeader)
  const group = (size: number) => inOrder(suspects.slice(0, size))
  const all = [...provoked, group(1), ...raced, group(2), ...first, group(3), ...next.flat(), group(5)]
  return all.map((faults) => tightened({ ...timeline, faults }))
}

/** Adds the faults around the start of `fault`. A rare line of the log, for one, comes only if something provokes it. */
function withNeighbours(fault: TimedFault, others: readonly TimedFault[]): readonly TimedFault[] {
  const isBeside = (other: TimedFault) =>
    other !== fault && other.atNs <= fault.atNs + PROVOKING_NS && endOf(other) >= fault.atNs - PROVOKING_NS
  return inOrder([fault, ...others.filter(isBeside)])
}

function repeated(trial: readonly TimedFault[], faultsMax: number): readonly TimedFault[] {
  const periodNs = Math.max(...trial.map(endOf)) - Math.min(...trial.map(({ atNs }) => atNs)) + GAP_NS
  const length = Math.max(1, Math.min(REPEATS_MAX, Math.floor(faultsMax / trial.length)))
  return Array.from({ length }, (_, i) => trial.map((each) => ({ ...each, atNs: each.atNs + i * periodNs }))).flat()
}

function isHeld({ waits }: TimedFault): boolean {
  return waits !== undefined && needsTrap(waits.when)
}

/**
 * Retargets a fault at the leader. In a sharded system, the follower that was hit may have led another shard. A rerun
 * cannot reliably find that shard's leader again, only the one leader that ordeal tracks.
 */
function onLeader(fault: TimedFault): readonly (readonly TimedFault[])[] {
  const { action, led } = fault
  if (action.do !== 'fault' || led === undefined || fault.waits !== undefined) return []
  const { was: _, ...rest } = action
  return [[{ ...fault, action: { ...rest, nodes: led.leader } }]]
}

/** Guesses which faults a finding needs, in the order in which reports suspect them. */

import { operationsOf } from '../../../reports/operation-view.ts'
import { periodOfAnomaly, periodOfDoubt } from '../../../reports/suspects/finding-period.ts'
import { type FindingPeriod, faultsUntil, suspectFaults } from '../../../reports/suspects/suspect-faults.ts'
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

/** Returns the numbers of the faults that began before the finding: its suspects, and then the others, the latest first. */
export function suspectOrder(record: RunRecord, period: FindingPeriod): readonly number[] {
  const views = [...suspectFaults(record, period), ...faultsUntil(record, period.toNs).toReversed()]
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

/** Returns short fault schedules that may reproduce the finding: the likeliest faults alone, and then more and more of them together. */
export function guesses(timeline: Timeline): readonly Timeline[] {
  const suspects = mostSuspectFirst(timeline.faults)
  const [first = [], ...next] = suspects.slice(0, SINGLES_MAX).map(onLeader)
  const group = (size: number) => inOrder(suspects.slice(0, size))
  const all = [...provoked(suspects), group(1), group(2), ...first, group(3), ...next.flat(), group(5)]
  return all.map((faults) => tightened({ ...timeline, faults }))
}

/**
 * Returns the likeliest faults at log lines, each with the faults around its start, since a rare line comes only if something provokes
 * it. A race does visible damage only now and then, so each is repeated, as long as that leaves fewer faults than there were.
 */
function provoked(suspects: readonly TimedFault[]): readonly (readonly TimedFault[])[] {
  const { atLines = [], others = [] } = Object.groupBy(suspects, (fault) => (isHeld(fault) ? 'atLines' : 'others'))
  return atLines.slice(0, SINGLES_MAX).map((fault) => {
    const isBeside = (other: TimedFault) =>
      other.atNs <= fault.atNs + PROVOKING_NS && endOf(other) >= fault.atNs - PROVOKING_NS
    const trial = inOrder([fault, ...others.filter(isBeside)])
    const periodNs = Math.max(...trial.map(endOf)) - Math.min(...trial.map(({ atNs }) => atNs)) + GAP_NS
    const length = Math.max(1, Math.min(REPEATS_MAX, Math.floor((suspects.length - 1) / trial.length)))
    return Array.from({ length }, (_, i) => trial.map((each) => ({ ...each, atNs: each.atNs + i * periodNs }))).flat()
  })
}

function isHeld({ waits }: TimedFault): boolean {
  return waits?.when.on === 'log' && waits.when.isExact === true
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

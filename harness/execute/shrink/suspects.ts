/** Guesses which faults a finding needs, in the order in which reports suspect them. */
import { faultsUntil, suspectFaults } from '../../../reports/diagnosis/suspect-faults.ts'
import type { FindingMoment } from '../../../reports/finding-moments.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { GAP_NS, tightened } from './edits.ts'
import { endOf, inOrder, type TimedFault, type Timeline } from './timeline.ts'

/** Each witness lists the moments of one occurrence of the finding. */
export type Witnesses = readonly (readonly FindingMoment[])[]

/** A fault that begins this long after an operation can still lose its effect, as a kill loses a write. */
const AFTERMATH_NS = 2e9
/** `--nemesis log-points` sets its trap at most this long before the provoking fault begins, or before it ends. */
const PROVOKING_NS = 0.5e9
const REPEATS_MAX = 5
const SINGLES_MAX = 3

/** Returns the numbers of the faults that began before the finding: its suspects, and then the others, the latest first. */
export function suspectOrder(record: RunRecord, [moments = []]: Witnesses): readonly number[] {
  const times = moments.length === 0 ? [record.durationNs] : moments.map(({ timeNs }) => timeNs)
  const nodes = moments.flatMap(({ node }) => node ?? [])
  const period = { fromNs: Math.min(...times), toNs: Math.max(...times), nodes }
  const views = [...suspectFaults(record, period), ...faultsUntil(record, period.toNs).toReversed()]
  return [...new Set(views.map(({ summary }) => summary.fault))]
}

/** Moments after the main phase are ignored, because they only reveal earlier damage. */
function inMainPhase({ timeNs }: Timeline, witnesses: Witnesses): Witnesses {
  return witnesses.map((moments) => moments.filter((each) => each.timeNs <= timeNs)).filter(({ length }) => length > 0)
}

export function mostSuspectFirst(faults: readonly TimedFault[]): readonly TimedFault[] {
  return faults.toSorted((a, b) => b.suspicion - a.suspicion)
}

/** Ends the run soon after the first occurrence of the finding, or after the faults that had begun by then. */
export function untilFinding(timeline: Timeline, witnesses: Witnesses): Timeline {
  const ends = inMainPhase(timeline, witnesses).map((moments) => Math.max(...moments.map(({ timeNs }) => timeNs)))
  const untilNs = Math.min(...ends) + AFTERMATH_NS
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

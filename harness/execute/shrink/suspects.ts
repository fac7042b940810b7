/** Guesses which faults caused an anomaly, from the times and nodes of the operations in its witnesses. */
import { GAP_NS, tightened } from './edits.ts'
import { endOf, inOrder, nodesOf, type TimedFault, type Timeline } from './timeline.ts'

/** The time and node of one operation that shows the anomaly. */
export type Symptom = { readonly timeNs: number; readonly node?: string }

/** Each witness lists the operations of one occurrence of the anomaly. */
export type Witnesses = readonly (readonly Symptom[])[]

/** A fault that is this far from an operation is half as suspect as one that was in force during it. */
const NEAR_NS = 1e9
/** A fault that begins this long after an operation can still lose its effect, as a kill loses a write. */
const AFTERMATH_NS = 2e9
/** `--nemesis log-points` sets its trap at most this long before the provoking fault begins, or before it ends. */
const PROVOKING_NS = 0.5e9
const REPEATS_MAX = 5
const SINGLES_MAX = 3
const GROUP_SIZES = [2, 3, 5]

/** Scores how likely each fault caused the anomaly. Operations after the main phase are ignored: they only reveal earlier losses. */
export function withSuspicion(timeline: Timeline, witnesses: Witnesses): Timeline {
  const inMain = inMainPhase(timeline, witnesses)
  const suspicionOf = (fault: TimedFault) => {
    const nodes = nodesOf(fault.action)
    const hitsLeader = nodes.includes(fault.led?.leader ?? '')
    const nearness = ({ timeNs, node = '' }: Symptom) => {
      const distanceNs = Math.max(0, fault.atNs - timeNs, timeNs - endOf(fault))
      return (hitsLeader || nodes.includes(node) ? 2 : 1) / (1 + distanceNs / NEAR_NS)
    }
    const scores = inMain.flatMap((moments) => moments.map((each) => nearness(each) / moments.length))
    // If no operation points to a fault, the faults on the leader are the most suspect.
    return scores.reduce((sum, score) => sum + score, hitsLeader ? 0.01 : 0)
  }
  return { ...timeline, faults: timeline.faults.map((fault) => ({ ...fault, suspicion: suspicionOf(fault) })) }
}

function inMainPhase({ timeNs }: Timeline, witnesses: Witnesses): Witnesses {
  return witnesses.map((moments) => moments.filter((each) => each.timeNs <= timeNs)).filter(({ length }) => length > 0)
}

export function mostSuspectFirst(faults: readonly TimedFault[]): readonly TimedFault[] {
  return faults.toSorted((a, b) => b.suspicion - a.suspicion)
}

/** Ends the run soon after the first occurrence of the anomaly, or after the faults that had begun by then. */
export function untilAnomaly(timeline: Timeline, witnesses: Witnesses): Timeline {
  const ends = inMainPhase(timeline, witnesses).map((moments) => Math.max(...moments.map(({ timeNs }) => timeNs)))
  const untilNs = Math.min(...ends) + AFTERMATH_NS
  const faults = timeline.faults.filter(({ atNs }) => atNs <= untilNs)
  const lastNs = Math.max(untilNs, ...faults.map(endOf))
  return { ...timeline, faults, timeNs: Math.min(timeline.timeNs, Math.ceil(lastNs / 1e9 + 1) * 1e9) }
}

/** Returns short fault schedules that may reproduce the anomaly, smallest first: no fault, single likely causes, then groups of them. */
export function guesses(timeline: Timeline): readonly Timeline[] {
  const suspects = mostSuspectFirst(timeline.faults)
  const singles = suspects.slice(0, SINGLES_MAX).flatMap((fault) => [[fault], ...onLeader(fault)])
  const groups = GROUP_SIZES.map((size) => inOrder(suspects.slice(0, size)))
  return [...provoked(suspects), [], ...singles, ...groups].map((faults) => tightened({ ...timeline, faults }))
}

/**
 * Returns the likeliest faults at log lines, each with the faults around its start, since a rare line comes only if something provokes
 * it. A race does visible damage only now and then, so each is repeated, as long as that leaves fewer faults than there were.
 */
function provoked(suspects: readonly TimedFault[]): readonly (readonly TimedFault[])[] {
  const { atLines = [], others = [] } = Object.groupBy(suspects, ({ waits }) => (waits ? 'atLines' : 'others'))
  return atLines.slice(0, SINGLES_MAX).map((fault) => {
    const isBeside = (other: TimedFault) =>
      other.atNs <= fault.atNs + PROVOKING_NS && endOf(other) >= fault.atNs - PROVOKING_NS
    const trial = inOrder([fault, ...others.filter(isBeside)])
    const periodNs = Math.max(...trial.map(endOf)) - Math.min(...trial.map(({ atNs }) => atNs)) + GAP_NS
    const length = Math.max(1, Math.min(REPEATS_MAX, Math.floor((suspects.length - 1) / trial.length)))
    return Array.from({ length }, (_, i) => trial.map((each) => ({ ...each, atNs: each.atNs + i * periodNs }))).flat()
  })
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

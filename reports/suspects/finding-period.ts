/** Says when a finding showed. If nothing says when, it may have been at any time. */
import { type Doubt, doubtsOf } from '../../harness/core/doubts/doubt.ts'
import { HELD_NS } from '../../harness/core/outages/requests.ts'
import { rivalClaims } from '../../harness/core/raft/terms.ts'
import type { ExitRecord } from '../../harness/core/results/exits.ts'
import type { CopyChange } from '../../harness/core/results/inside-record.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import type { OperationView } from '../operation-view.ts'
import { isOfLostData } from './dropped-data.ts'
import type { FindingPeriod } from './suspect-faults.ts'

/** Returns the moment at which the simulator's trace shows a node going wrong. */
export function tracedMoment({ inside }: RunRecord, lost: CopyChange | undefined): FindingPeriod | undefined {
  const wrong = inside?.events.filter(({ wrong, kind }) => wrong && kind !== 'operation') ?? []
  const loss = lost && { timeNs: lost.timeNs, nodes: [lost.node] }
  const event = loss ?? wrong.find(({ sentence }) => sentence === inside?.gist) ?? wrong[0]
  return event && { fromNs: event.timeNs, toNs: event.timeNs, nodes: event.nodes }
}

/** `sinceNs` is the time of other evidence for the anomaly, which may precede its `witness`. */
export function periodOfAnomaly(
  { inside, terms, durationNs }: RunRecord,
  { name }: Anomaly,
  witness: readonly OperationView[],
  sinceNs = Infinity,
): FindingPeriod {
  if (witness.length === 0) {
    const timeNs = inside?.violationNs ?? rivalClaims(terms)?.[1].fromNs ?? durationNs
    return { fromNs: timeNs < durationNs ? Math.min(sinceNs, timeNs) : 0, toNs: timeNs }
  }
  // A write that is its own witness may have been lost at any later time.
  const isOpen = isOfLostData(name) && witness.length === 1
  return {
    fromNs: Math.min(sinceNs, ...witness.map(({ startNs }) => startNs)),
    toNs: isOpen ? durationNs : Math.max(...witness.map(({ startNs, endNs }) => endNs ?? startNs)),
    nodes: witness.flatMap(({ node }) => node ?? []),
  }
}

/** Returns the period of a finding that leaves the verdict unknown, such as an exit or a system that did not recover. */
export function periodOfDoubt(
  record: RunRecord,
  { code, name }: Pick<Doubt, 'name'> & { readonly code: string },
): FindingPeriod {
  const { exits, crashes, service, durationNs } = record
  const exit = code === 'unexpected-exit' ? exits?.find(({ excuse }) => excuse === undefined) : undefined
  const crash = crashes?.found.find((each) => each.name === name)?.first
  const { timeNs, node = '' } = exit === undefined ? (crash ?? {}) : { ...exit, timeNs: latestTimeOf(exit, record) }
  if (timeNs !== undefined) return { fromNs: timeNs, toNs: timeNs, nodes: [node] }
  const { period } = doubtsOf(record).find((doubt) => doubt.code === code) ?? {}
  if (period !== undefined) return period
  const unended = (service?.outages ?? [])
    .filter(({ mostNs }) => mostNs === undefined)
    .sort((a, b) => a.fromNs - b.fromNs)
  const ofCluster = unended.find((outage) => (outage.node ?? outage.key) === undefined)
  // An outage begins when its first request is sent, and a fault may catch that request in flight.
  const stoppedNs = (ofCluster?.fromNs ?? durationNs) + HELD_NS
  const stop = { fromNs: stoppedNs, toNs: stoppedNs }
  // A cluster that stopped for good before the first fault needed none. Otherwise any later fault may have kept it down.
  if (code === 'not-recovered' && isBeforeFaults(record, stop)) return stop
  return { fromNs: unended[0]?.fromNs ?? 0, toNs: durationNs }
}

/** A kill first checks whether its server still runs. An exit that it finds in this way came before the kill. */
function latestTimeOf({ timeNs, isFoundLate }: ExitRecord, { faults }: RunRecord): number {
  const finder = faults.find(
    ({ phases: { planned = Infinity, applied = 0 } }) => planned <= timeNs && timeNs <= applied,
  )
  return isFoundLate && finder?.phases.planned !== undefined ? finder.phases.planned - 1 : timeNs
}

/** Returns true if the run has faults, but the finding had shown before the first one began. */
export function isBeforeFaults({ faults }: RunRecord, { toNs }: FindingPeriod): boolean {
  return faults.length > 0 && faults.every(({ phases }) => (phases.planned ?? 0) > toNs)
}

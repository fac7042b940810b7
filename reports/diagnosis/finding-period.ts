/** Says when a finding showed. If nothing says when, it may have been at any time. */
import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import { rivalClaims } from '../../harness/core/raft/terms.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import type { OperationView } from '../operation-view.ts'
import { isLoss } from './dropped-data.ts'
import type { FindingPeriod } from './suspect-faults.ts'

/** `sinceNs` is the time of other evidence for the anomaly, which may precede its `witness`. */
export function periodOfAnomaly(
  record: RunRecord,
  { name, sentence }: Anomaly,
  witness: readonly OperationView[],
  sinceNs: number | undefined,
): FindingPeriod {
  const { inside, terms, durationNs } = record
  if (witness.length === 0) {
    const event = inside?.events.find((each) => each.wrong && each.sentence.includes(sentence))
    const timeNs = event?.timeNs ?? inside?.violationNs ?? rivalClaims(terms)?.[1].fromNs
    const isTimed = timeNs !== undefined && timeNs < durationNs
    return isTimed ? { fromNs: timeNs, toNs: timeNs, nodes: event?.nodes ?? [] } : { fromNs: 0, toNs: durationNs }
  }
  // A write that is its own witness may have been lost at any later time.
  const isOpen = isLoss(name) && witness.length === 1
  return {
    fromNs: Math.min(sinceNs ?? Infinity, ...witness.map(({ startNs }) => startNs)),
    toNs: isOpen ? durationNs : Math.max(...witness.map(({ startNs, endNs }) => endNs ?? startNs)),
    nodes: witness.flatMap(({ node }) => node ?? []),
  }
}

/** Returns the period of a finding that leaves the verdict unknown, such as an exit or a system that did not recover. */
export function periodOfDoubt(
  { exits, crashes, service, durationNs }: RunRecord,
  { code, name }: Doubt,
): FindingPeriod {
  const exit = code === 'unexpected-exit' ? exits?.find(({ excuse }) => excuse === undefined) : undefined
  const { timeNs, node = '' } = exit ?? crashes?.found.find((crash) => crash.name === name)?.first ?? {}
  if (timeNs !== undefined) return { fromNs: timeNs, toNs: timeNs, nodes: [node] }
  const unended = service?.outages.filter(({ mostNs }) => mostNs === undefined).map(({ fromNs }) => fromNs) ?? []
  return { fromNs: unended.length === 0 ? 0 : Math.min(...unended), toNs: durationNs }
}

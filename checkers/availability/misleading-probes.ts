/**
 * Probes have their own clients, and often their own keys, so they may fare better or worse than the workload. These functions compare
 * them with `own`, the outages that the workload's requests show without the probes.
 */
import type { History } from '../../harness/core/history/history.ts'
import { type Conditions, type Outage, overlapNs } from '../../harness/core/outages/outage.ts'
import { isSuccess, outageKindAsked } from '../../harness/core/outages/requests.ts'
import { isProbe } from '../../harness/core/probes.ts'
import { seriesOf } from '../../harness/core/retirement.ts'

export type Comparison = {
  readonly history: History
  readonly conditions: Conditions
  readonly own: readonly Outage[]
  readonly limitNs: number
}

/** Returns true if only probes show the outage, and none of its kind ever succeeded. The client may then be unable to send them. */
export function restsOnFailingProbes(outage: Outage, { history, conditions, own, limitNs }: Comparison): boolean {
  if (own.some((each) => each.of === outage.of && overlapNs(each, outage) > limitNs)) return false
  return !history.columns.process.some(
    (process, index) =>
      isProbe(process) && isSuccess(history, index) && outageKindAsked(history, index, conditions.rules) === outage.of,
  )
}

/**
 * Returns an outage of the workload that went on beyond the limit on a node that was serving probes. Failures on other nodes mean nothing,
 * because followers may refuse requests while the leader's clients are blocked.
 */
export function hiddenByProbes({ history, conditions, own, limitNs }: Comparison): Outage | undefined {
  const { process, node, time, pair, key, keys } = history.columns
  return own.find(({ of, key: queue, fromNs, majorityNs = 0, ops: [first = 0, last = 0] }) => {
    if (majorityNs <= limitNs) return false
    const servesProbes = new Map<unknown, boolean>()
    for (let index = first; index <= last; index++) {
      if (outageKindAsked(history, index, conditions.rules) !== of) continue
      if (queue !== undefined && seriesOf(keys[key[index] as number] ?? '', conditions.rules?.retirement) !== queue)
        continue
      const isInvocation = (pair[index] as number) > index
      const isLate = (time[index] as number) > fromNs + limitNs
      if (isProbe(process[index] as number)) {
        if (!isInvocation) servesProbes.set(node[index], isSuccess(history, index))
      } else if (isInvocation && isLate && servesProbes.get(node[index])) return true
    }
    return false
  })
}

import type { History } from '../../harness/core/history/history.ts'
import { findOutages } from '../../harness/core/outages/find-outages.ts'
import { LONG_OUTAGE } from '../../harness/core/outages/outage.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { seconds } from '../format.ts'
import { exitNotes } from '../outage-sentences.ts'
import type { Cause } from '../suspects/circumstances.ts'

/** The leader is sampled twice a second, and a sample may wait for a silent node. So an election is seen up to this much later. */
const SEEN_WITHIN_NS = 2e9

/** Says whether another node took over during an outage that exceeded its limit. */
export function outageCause(record: RunRecord, history: History, { name, key, ops }: Anomaly): Cause | undefined {
  if (name !== LONG_OUTAGE) return undefined
  const outage = findOutages(history, record.conditions, record.conditions?.startingUntilNs).find(
    (each) => each.node === undefined && each.key === key && each.ops[0] === ops[0],
  )
  if (outage === undefined) return undefined
  const [first, ...later] = record.leaders ?? []
  const next = later.find(({ timeNs }) => timeNs > outage.fromNs && timeNs <= outage.toNs + SEEN_WITHIN_NS)
  const election = next
    ? `${next.leader} was first seen as the new leader at ${seconds(next.timeNs)}.`
    : 'No new leader was seen during the outage.'
  // Elections are not mentioned for a topic's outage, since its leader may differ from the leader that the run tracks.
  const isLed = first !== undefined && key === undefined && !record.isLeaderInferred
  const { pair, error } = history.columns
  const code = error.get(pair[ops.at(-1) as number] as number)?.code
  return {
    sentences: [
      ...exitNotes(record, outage.toNs).map((note) => `${note}.`),
      ...(isLed ? [election] : []),
      ...(code === undefined ? [] : [`Its last request ended with the error '${code}'.`]),
    ],
  }
}

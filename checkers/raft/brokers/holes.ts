/** Finds a replica that lacks acknowledged messages in the middle of its log. Clients notice that only once it leads and they read there. */
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import { finalLog } from '../log-view.ts'
import type { Writer } from '../oracle/durability.ts'
import { whiteBox } from '../oracle/member-promises.ts'

/** Returns at most one anomaly for each node. Files that were copied while the broker wrote may seem to have holes. */
export function holesIn({ members, atRest }: RaftEvidence, sends: readonly Writer[]): readonly KnownAnomaly[] {
  const holed = atRest ? members.filter(({ events }) => events.some((each) => 'skipsFrom' in each)) : []
  if (holed.length === 0) return []
  const acknowledged = new Map(sends.flatMap((send) => (send.outcome === 'ok' ? [[send.write.value, send]] : [])))
  const stored = members.flatMap((member) =>
    finalLog(member).entries.flatMap(({ index, request }) => {
      const send = acknowledged.get(request?.writes[0]?.value ?? null)
      return send === undefined ? [] : { node: member.node, index, send }
    }),
  )
  const firstHoleOf = (member: MemberLog): readonly KnownAnomaly[] => {
    for (const { skipsFrom, index, place } of finalLog(member).entries) {
      const lacked =
        skipsFrom === undefined ? undefined : stored.find((each) => each.index >= skipsFrom && each.index < index)
      if (lacked === undefined) continue
      const hole = `${member.node} lacks the offsets ${skipsFrom} to ${index - 1}, before ${place.file}`
      const other = `${lacked.node} has the acknowledged write of ${lacked.send.write.value} at ${lacked.index}`
      return [whiteBox('states-differ', `${hole}, although ${other}`)]
    }
    return []
  }
  return holed.flatMap(firstHoleOf)
}

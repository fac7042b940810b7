/**
 * Assertions (facts) for scripted fault scenarios about which members had an entry in their Raft logs, in which term
 * they got it, and whether it holds the client's write.
 */
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LoggedWrite } from '../../../harness/core/raft/log.ts'
import { type EntryId, idText } from '../../../harness/core/raft/message.ts'
import { entryWritten, firstStateAfterTerm } from '../log-view.ts'
import { holdingInTerm } from './holding.ts'
import { isWrite } from './is-write.ts'
import { all, fromLogs, inLog, proved, type Ruling, refuted, unknown } from './sentences.ts'

/**
 * Checks that each of these members held the entry during the entry's own term, and that it is the client's write. An
 * internal entry of the system may have taken that index instead.
 */
export function heldBy(
  evidence: RaftEvidence,
  nodes: readonly string[],
  id: EntryId,
  write: LoggedWrite | undefined,
): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `${nodes.join(', ')} held the entry ${idText(id)}`,
      logs.map((log) => {
        const { held, entry } = holdingInTerm(evidence, log, id)
        if (entry === undefined) return refuted(`${log.node} had no entry ${idText(id)}`)
        const proofs = [inLog(log.node, entry.place, `${log.node} writes ${idText(id)}`)]
        if (!isWrite(entry, write))
          return refuted(`the entry ${idText(id)} of ${log.node} is not the client's write`, proofs)
        if (held === 'unclear')
          return unknown(`whether ${log.node} had ${idText(id)} before a later term is unknown`, proofs)
        return held === 'yes'
          ? proved('', proofs)
          : refuted(`${log.node} had no entry ${idText(id)} in term ${id.term}`, proofs)
      }),
    ),
  )
}

/** Checks that each of these members wrote the entry at some time, in whatever term it was by then. */
export function receivedBy(evidence: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `${nodes.join(', ')} received the entry ${idText(id)}`,
      logs.map((log) => {
        const entry = entryWritten(log, id)
        return entry === undefined
          ? refuted(`${log.node} never received the entry ${idText(id)}`)
          : proved('', [inLog(log.node, entry.place, `${log.node} writes ${idText(id)}`)])
      }),
    ),
  )
}

/**
 * Checks that each of these members reached a later term without having held the entry in the entry's own term.
 * `cutOff` says whether a member dropped all packets from the entry's holders throughout, which settles cases that its
 * log leaves open.
 */
export function lackedBy(
  evidence: RaftEvidence,
  nodes: readonly string[],
  id: EntryId,
  cutOff: (node: string) => boolean = () => false,
): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `${nodes.join(', ')} lacked the entry ${idText(id)} when term ${id.term} ended for them`,
      logs.map((log) => {
        const later = firstStateAfterTerm(log, id.term)
        if (later === undefined) return unknown(`${log.node} never reached a term after ${id.term}`)
        const { held, entry } = holdingInTerm(evidence, log, id)
        const place = entry?.place ?? later.place
        const proofs = [
          inLog(log.node, place, entry === undefined ? `enters term ${later.term} without it` : `writes ${idText(id)}`),
        ]
        if (held === 'no' || (held === 'unclear' && cutOff(log.node))) return proved('', proofs)
        return held === 'yes'
          ? refuted(`${log.node} had the entry ${idText(id)} in term ${id.term}`, proofs)
          : unknown(`whether ${log.node} had ${idText(id)} before a later term is unknown`, proofs)
      }),
    ),
  )
}

/** Checks that none of these members ever wrote the entry. */
export function neverHeldBy(evidence: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromLogs(evidence, nodes, (logs) => {
    for (const log of logs) {
      const entry = entryWritten(log, id)
      if (entry !== undefined)
        return refuted(`${log.node} had the entry ${idText(id)}`, [
          inLog(log.node, entry.place, `${log.node} writes ${idText(id)}`),
        ])
    }
    return proved(`${nodes.join(', ')} never had the entry ${idText(id)}`)
  })
}

/**
 * Facts about copies of the members' logs that a script took while it ran. Kafka and RabbitMQ store no sequence of hard
 * states from which the past could be replayed, and Kafka cuts overwritten records out of its files. So only such a copy
 * shows who held an entry at a given moment.
 */
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry, LoggedWrite, RaftLogEvent } from '../../../harness/core/raft/log.ts'
import { type EntryId, idText } from '../../../harness/core/raft/message.ts'
import { finalLog, whyUnreadable } from '../log-view.ts'
import { isWrite } from './is-write.ts'
import { all, fromCopy, fromLogs, inLog, proved, type Ruling, refuted, unknown } from './sentences.ts'

export { whyUnreadable }

/** Returns the first entry of the member's present log that holds this write. */
export function entryWith(log: MemberLog, write: LoggedWrite | undefined): LogEntry | undefined {
  return finalLog(log).entries.find((entry) => isWrite(entry, write))
}

/** Returns the last value that the member's present log gives to this key, with its entry. */
export function lastWrite(
  log: MemberLog,
  key: string,
): { readonly value: string; readonly entry: LogEntry } | undefined {
  for (const entry of finalLog(log).entries.toReversed()) {
    const write = entry.request?.writes.findLast((each) => each.key === key)
    if (write !== undefined) return { value: write.value ?? '', entry }
  }
  return undefined
}

/** Checks that each of these members held the entry when the logs were copied, and that the entry is the client's write. */
export function inCopy(
  copy: RaftEvidence,
  nodes: readonly string[],
  id: EntryId,
  write: LoggedWrite | undefined,
): Ruling {
  return fromCopy(copy, nodes, (logs) =>
    all(
      `${nodes.join(', ')} held the entry ${idText(id)}`,
      logs.map((log) => {
        const entry = finalLog(log).entryAt(id.index)
        if (entry?.term !== id.term) return refuted(`${log.node} had no entry ${idText(id)}`)
        const proofs = [inLog(log.node, entry.place, `${log.node} holds ${idText(id)}`)]
        return isWrite(entry, write)
          ? proved('', proofs)
          : refuted(`the entry ${idText(id)} of ${log.node} is not the client's write`, proofs)
      }),
    ),
  )
}

/** Checks that none of these members held the entry when the logs were copied. */
export function notInCopy(copy: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromCopy(copy, nodes, (logs) =>
    all(
      `${nodes.join(', ')} lacked the entry ${idText(id)}`,
      logs.map((log) => {
        const entry = finalLog(log).entryAt(id.index)
        if (entry === undefined) {
          const end = log.events.at(-1) as RaftLogEvent
          return proved('', [inLog(log.node, end.place, `the log of ${log.node} ends without index ${id.index}`)])
        }
        const proofs = [inLog(log.node, entry.place, `${log.node} holds ${idText(entry)}`)]
        return entry.term === id.term ? refuted(`${log.node} had the entry ${idText(id)}`, proofs) : proved('', proofs)
      }),
    ),
  )
}

/** Checks that no copied log has the entry as committed. A member may know of a commit a little before storing it. */
export function commitNotStored(copy: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromCopy(copy, nodes, (logs) =>
    all(
      `index ${id.index} was not stored as committed on ${nodes.join(' or ')}`,
      logs.map((log) => {
        const state = finalLog(log).hardState
        if (state === undefined) return unknown(`${log.node} had stored no commit index`)
        const proofs = [inLog(log.node, state.place, `${log.node}: committed up to index ${state.commit}`)]
        return state.commit < id.index
          ? proved('', proofs)
          : refuted(`${log.node} had stored commit ${state.commit}`, proofs)
      }),
    ),
  )
}

/** Checks that each of these members ends with an entry of a later term at or after this index, so another leader wrote to its log. */
export function laterTermFollows(evidence: RaftEvidence, nodes: readonly string[], id: EntryId): Ruling {
  return fromLogs(evidence, nodes, (logs) =>
    all(
      `a leader of a term after ${id.term} wrote to the logs of ${nodes.join(', ')}`,
      logs.map((log) => {
        const entry = finalLog(log).entries.find(({ term, index }) => term > id.term && index >= id.index)
        return entry === undefined
          ? refuted(`${log.node} has no entry of a term after ${id.term}`)
          : proved('', [inLog(log.node, entry.place, `${log.node} writes ${idText(entry)}`)])
      }),
    ),
  )
}

/**
 * Merges each member's log as copied during the run with its final log, keeping overwritten entries as etcd's WAL does. The same
 * checks of overwrites and commits then work on the result. A member whose log was not copied keeps its final log.
 */
export function sinceCopy(copy: RaftEvidence, final: RaftEvidence): RaftEvidence {
  const members = final.members.map((after): MemberLog => {
    const before = copy.members.find(({ node }) => node === after.node)
    if (before === undefined || whyUnreadable(after) !== undefined) return after
    if (whyUnreadable(before) !== undefined) return before
    return { node: after.node, events: [...before.events.slice(0, -1), ...overwriting(before, after), ...after.events] }
  })
  return { ...final, members }
}

/** Finds the first index at which the two copies differ in term, and returns a truncation for each old entry from there on. */
function overwriting(before: MemberLog, after: MemberLog): readonly RaftLogEvent[] {
  const old = finalLog(before)
  const first = finalLog(after).entries.find(({ index, term }) => (old.entryAt(index)?.term ?? term) !== term)
  if (first === undefined) return []
  return old.entries
    .filter(({ index }) => index >= first.index)
    .map(({ index, term, request, place }) => ({
      type: 'truncation',
      index,
      oldTerm: term,
      newTerm: first.term,
      from: first.index,
      ...(request && { oldRequest: request }),
      oldPlace: place,
      place: first.place,
    }))
}

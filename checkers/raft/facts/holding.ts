/**
 * Determines whether a member held an entry during the entry's own term, or got it only from a later leader.
 *
 * Its log alone may not show that. One save writes entries before the hard state (etcd: server/storage/wal, Save), so
 * an entry just before the first hard state of a later term may have arrived with that term. Any of these shows that
 * the member held it earlier:
 * - It sent the entry in the old term, or acknowledged it then, which it does only after saving it.
 * - It led the old term, and so created the entry: it voted for itself, and no other member did (Raft paper, 5.2).
 * - A hard state of the old term follows the entry, or the entry was overwritten before the later term's hard state. No
 *   single save does that.
 * - It voted in the later term, so it learned of that term from a candidate, before any leader of that term.
 * - No candidate of a later term ever had the entry, so no later leader can have sent it.
 */
import type { MemberLog, RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry, RaftLogEvent } from '../../../harness/core/raft/log.ts'
import { arrived, type EntryId, isSameId, type TraceRecord } from '../../../harness/core/raft/message.ts'

export type EntryHolding =
  | { readonly held: 'yes' | 'unclear'; readonly entry: LogEntry }
  | { readonly held: 'no'; readonly entry?: LogEntry }

export function holdingInTerm(evidence: RaftEvidence, log: MemberLog, id: EntryId): EntryHolding {
  const { events, node } = log
  const at = events.findIndex((event) => event.type === 'entry' && isSameId(event, id))
  const entry = events[at]
  if (entry?.type !== 'entry') return { held: 'no' }
  const later = events.findIndex((event) => event.type === 'hard-state' && event.term > id.term)
  if (later >= 0 && at > later) return { held: 'no', entry }
  if (sentOrAcknowledged(evidence, node, id) || ledTerm(evidence, log, id.term)) return { held: 'yes', entry }
  if (later < 0 || !someCandidateHadIt(evidence, id)) return { held: 'yes', entry }
  const between = events.slice(at + 1, later)
  if (between.some((event) => event.type === 'hard-state' || isOverwriting(event, id))) return { held: 'yes', entry }
  if (
    cameFromLaterLeader(evidence, node, id) ||
    between.some((event) => event.type === 'entry' && event.term > id.term)
  )
    return { held: 'no', entry }
  const state = events[later]
  return { held: state?.type === 'hard-state' && state.vote !== undefined ? 'yes' : 'unclear', entry }
}

/**
 * Returns true if, in the entry's own term, the node sent the entry or acknowledged a log that reaches it. The message
 * need not have arrived.
 */
function sentOrAcknowledged({ trace }: RaftEvidence, node: string, id: EntryId): boolean {
  return (
    trace?.records.some(({ message }) => {
      if (message.from !== node || message.term !== id.term) return false
      if (message.type === 'append') return message.entries.some((entry) => isSameId(entry, id))
      return message.type === 'append-reply' && !message.reject && message.index >= id.index
    }) === true
  )
}

/** Returns true if the entry reached the node only in messages of later terms. Only a complete trace can show that. */
function cameFromLaterLeader({ trace }: RaftEvidence, node: string, id: EntryId): boolean {
  if (trace === undefined || trace.notKept > 0 || trace.unknownFrames > 0) return false
  const carriers = trace.records.filter(
    (record) => arrived(record) && record.message.to === node && carries(record, id),
  )
  return carriers.length > 0 && carriers.every(({ message }) => message.term > id.term)
}

function carries({ message, delivered }: TraceRecord, id: EntryId): boolean {
  return message.type === 'append' && (delivered ?? message.entries).some((entry) => isSameId(entry, id))
}

/**
 * Returns true if this member alone voted for itself in the term. Every leader saved its own vote before it asked for
 * votes (Raft paper, 5.2).
 */
function ledTerm({ members }: RaftEvidence, { node }: MemberLog, term: number): boolean {
  const ownVotes = members.filter(({ events }) => {
    const self = events.find(({ type }) => type === 'identity')
    return events.some(
      (event) =>
        event.type === 'hard-state' && event.term === term && self?.type === 'identity' && event.vote === self.member,
    )
  })
  return ownVotes.length === 1 && ownVotes[0]?.node === node
}

function someCandidateHadIt({ members }: RaftEvidence, id: EntryId): boolean {
  return members.some(({ events }) => {
    const self = events.find((event) => event.type === 'identity')?.member
    // A member stood for election if it voted for itself in a later term. If its log does not record its own id, assume
    // that it stood.
    const stood = events.some(
      (event) =>
        event.type === 'hard-state' &&
        event.term > id.term &&
        event.vote !== undefined &&
        (self === undefined || event.vote === self),
    )
    return (stood || self === undefined) && events.some((event) => event.type === 'entry' && isSameId(event, id))
  })
}

function isOverwriting(event: RaftLogEvent, { term, index }: EntryId): boolean {
  return event.type === 'truncation' && event.index === index && event.oldTerm === term
}

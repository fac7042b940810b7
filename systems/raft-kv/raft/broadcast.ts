/**
 * Sends AppendEntries and snapshots from the leader to the followers that are behind (Raft paper, section 5.3).
 * Pipelining follows section 10.2.1 of the dissertation, and the flow states follow etcd's Progress.
 */
import type { RaftState, Replication } from './state.ts'
import { send, type Turn } from './turn.ts'

/** Returns the leader's initial record for a follower about which it knows nothing yet. */
export function newProgress(nextIndex: number, { context: { nowUs } }: Turn): Replication {
  return {
    flow: 'probe',
    nextIndex,
    matchIndex: 0,
    isProbing: false,
    ackedRound: 0,
    ackedSentUs: Number.NEGATIVE_INFINITY,
    lastReplyUs: nowUs,
  }
}

/** Sends every follower the entries that it lacks, unless a probe or snapshot for it is still pending. */
export function broadcast(state: RaftState, turn: Turn): RaftState {
  const { role } = state
  if (role.type !== 'leader') return state
  const progress = role.progress.map((known, peer) =>
    known.nextIndex > state.log.lastIndex && known.flow === 'pipeline' ? known : sendTo(state, turn, peer, known),
  )
  return { ...state, role: { ...role, progress } }
}

/**
 * Sends one follower the entries that it lacks, or an empty AppendEntries if there are none. Pipelined entries are
 * assumed to arrive, and a rejection corrects that assumption.
 */
export function sendTo(state: RaftState, turn: Turn, peer: string, known: Replication): Replication {
  if (known.isProbing || known.flow === 'snapshot') return known
  const { log, term, commitIndex, snapshot } = state
  const prevIndex = known.nextIndex - 1
  const prevTerm = log.termAt(prevIndex)
  if (prevTerm === undefined) {
    send(turn, peer, { type: 'install-snapshot', term, snapshot })
    return { ...known, flow: 'snapshot', isProbing: true, nextIndex: snapshot.index + 1 }
  }
  const entries = log.entriesFrom(known.nextIndex, turn.features.entriesMax)
  const leaderCommit = commitIndex
  send(turn, peer, { type: 'append-entries', term, prevIndex, prevTerm, entries, leaderCommit, wantsReply: true })
  if (known.flow === 'probe') return { ...known, isProbing: true }
  return entries.length === 0 ? known : { ...known, nextIndex: known.nextIndex + entries.length }
}

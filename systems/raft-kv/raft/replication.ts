/**
 * Implements log replication (Raft paper, section 5.3): how a follower answers AppendEntries and heartbeats, and how
 * the leader handles the replies.
 */
import { applyCommitted } from './apply.ts'
import { sendTo } from './broadcast.ts'
import { advanceCommit } from './commit.ts'
import type { Log } from './log.ts'
import type {
  AppendAccepted,
  AppendEntries,
  AppendRejected,
  AppendReply,
  Heartbeat,
  HeartbeatReply,
} from './messages.ts'
import { confirmReads } from './reads.ts'
import { onLeaderContact } from './roles.ts'
import { type LeaderRole, type RaftState, type Replication, withLog } from './state.ts'
import { mark, send, type Turn } from './turn.ts'

/**
 * Handles AppendEntries (Raft paper, Figure 2, receiver steps 1 to 5). A candidate that receives one from the leader of
 * its term becomes a follower (section 5.2).
 */
export function onAppendEntries(state: RaftState, turn: Turn, from: string, message: AppendEntries): RaftState {
  const { rules } = turn
  const { prevIndex, prevTerm, entries, leaderCommit } = message
  if (!rules.appendIsCurrent(message.term, state.term)) {
    send(turn, from, rejection(state, message))
    return state
  }
  const follower = onLeaderContact(state, turn, from)
  // Compacted entries are committed, so they always match the leader's log.
  if (prevIndex >= follower.log.snapshot.index && !rules.matchesAt(follower.log, prevIndex, prevTerm)) {
    mark(turn, 'append refused')
    send(turn, from, rejection(follower, message))
    return follower
  }
  const lastNewIndex = prevIndex + entries.length
  const log = rules.withEntries(follower.log, prevIndex, entries)
  if (message.wantsReply) send(turn, from, { type: 'append-accepted', term: follower.term, matchIndex: lastNewIndex })
  if (log !== follower.log && log.termAt(follower.log.lastIndex) !== follower.log.lastTerm)
    mark(turn, 'conflicting suffix truncated')
  const commitIndex = rules.followerCommit(follower.commitIndex, leaderCommit, lastNewIndex)
  return applyCommitted(withCommitIndex(withLog(follower, log, rules), commitIndex), turn)
}

/**
 * Handles a heartbeat like an empty AppendEntries without the consistency check. That is safe because the leader caps
 * the commit index at the follower's match index.
 */
export function onHeartbeat(state: RaftState, turn: Turn, from: string, message: Heartbeat): RaftState {
  const { term, commit, round, sentUs } = message
  if (!turn.rules.appendIsCurrent(term, state.term)) {
    // The reply to a stale heartbeat acknowledges no round, because the sender may have become leader of this node's
    // term by the time the reply arrives.
    send(turn, from, { type: 'heartbeat-reply', term: state.term, round: 0, sentUs: 0 })
    return state
  }
  const follower = onLeaderContact(state, turn, from)
  send(turn, from, { type: 'heartbeat-reply', term: follower.term, round, sentUs })
  const commitIndex = turn.rules.followerCommit(follower.commitIndex, commit, follower.log.lastIndex)
  return applyCommitted(withCommitIndex(follower, commitIndex), turn)
}

function withCommitIndex(state: RaftState, commitIndex: number): RaftState {
  return commitIndex === state.commitIndex ? state : { ...state, commitIndex }
}

function rejection({ term, log }: RaftState, { prevIndex }: AppendEntries): AppendRejected {
  const conflictTerm = log.termAt(prevIndex) ?? 0
  const conflictIndex = conflictTerm === 0 ? log.lastIndex + 1 : log.firstIndexOfTerm(conflictTerm)
  return { type: 'append-rejected', term, prevIndex, conflictTerm, conflictIndex }
}

/**
 * Updates a follower's nextIndex and matchIndex from its reply in the current term, which may advance the commit index
 * (Raft paper, Figure 2, Leaders).
 */
export function onAppendReply(state: RaftState, turn: Turn, from: string, reply: AppendReply): RaftState {
  const { role, log } = state
  const known = role.type === 'leader' ? role.progress.get(from) : undefined
  if (role.type !== 'leader' || known === undefined || !turn.rules.replyCounts(reply.term, state.term)) return state
  const contacted = { ...known, lastReplyUs: turn.context.nowUs }
  const updated = reply.type === 'append-accepted' ? accepted(contacted, reply) : rejected(contacted, reply, log)
  const isLate = reply.type === 'append-rejected' && updated === contacted
  // A follower that has lost acknowledged entries rejects every retry, so each heartbeat would start one more endless exchange.
  const isFutile = reply.type === 'append-rejected' && reply.prevIndex <= known.matchIndex
  const mustSend = !isLate && !isFutile && updated.nextIndex <= log.lastIndex
  const next = withProgress(state, role, from, mustSend ? sendTo(state, turn, from, updated) : updated)
  return updated.matchIndex > state.commitIndex ? advanceCommit(next, turn) : next
}

/**
 * Records that the follower is alive. If it is behind, the leader sends again, because a lost append causes no
 * rejection.
 */
export function onHeartbeatReply(state: RaftState, turn: Turn, from: string, reply: HeartbeatReply): RaftState {
  const { role, log } = state
  const known = role.type === 'leader' ? role.progress.get(from) : undefined
  if (role.type !== 'leader' || known === undefined || !turn.rules.replyCounts(reply.term, state.term)) return state
  const contacted: Replication = {
    ...known,
    lastReplyUs: turn.context.nowUs,
    ackedRound: Math.max(known.ackedRound, reply.round),
    ackedSentUs: Math.max(known.ackedSentUs, turn.rules.leaseStartUs(reply.sentUs, turn.context.nowUs)),
    isProbing: false,
    // A snapshot may also have been lost, so the leader probes at the index where it would have left the follower.
    flow: known.flow === 'snapshot' && turn.rules.retriesSnapshot() ? 'probe' : known.flow,
  }
  const sent = contacted.matchIndex < log.lastIndex ? sendTo(state, turn, from, contacted) : contacted
  return confirmReads(withProgress(state, role, from, sent), turn)
}

function withProgress(state: RaftState, role: LeaderRole, peer: string, progress: Replication): RaftState {
  return { ...state, role: { ...role, progress: role.progress.with(peer, progress) } }
}

function accepted(known: Replication, { matchIndex }: AppendAccepted): Replication {
  const matched = Math.max(known.matchIndex, matchIndex)
  const isPipeline = known.flow === 'pipeline'
  const nextIndex = isPipeline ? Math.max(known.nextIndex, matched + 1) : matched + 1
  return { ...known, flow: 'pipeline', isProbing: false, matchIndex: matched, nextIndex }
}

/**
 * Moves nextIndex back after a rejected append, so that the leader can retry (Raft paper, Figure 2, Leaders). It
 * ignores a late rejection whose mismatch has already been corrected.
 */
function rejected(
  known: Replication,
  { prevIndex, conflictTerm, conflictIndex }: AppendRejected,
  log: Log,
): Replication {
  const isLate = known.flow === 'pipeline' ? prevIndex <= known.matchIndex : prevIndex !== known.nextIndex - 1
  if (isLate) return known
  if (known.flow === 'pipeline') return { ...known, flow: 'probe', isProbing: false, nextIndex: known.matchIndex + 1 }
  const afterTerm = conflictTerm === 0 ? 0 : log.firstIndexOfTerm(conflictTerm + 1)
  const hint = afterTerm > 0 && log.termAt(afterTerm - 1) === conflictTerm ? afterTerm : conflictIndex
  return { ...known, isProbing: false, nextIndex: Math.max(known.matchIndex + 1, Math.min(prevIndex, hint)) }
}

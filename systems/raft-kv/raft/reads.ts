/**
 * Implements linearizable reads without log entries, using ReadIndex (Raft dissertation, section 6.4, and paper,
 * section 8). The leader notes its commit index and confirms with a round of heartbeats that it is still leader. The
 * node that received the read replies once it has applied that index. With a lease (6.4.1), the clock replaces the
 * heartbeats as proof that no other leader exists yet.
 */
import { serveReads } from './apply.ts'
import { isQuorum, quorumValue } from './configuration.ts'
import { heartbeatRound } from './heartbeats.ts'
import type { ReadIndexReply } from './messages.ts'
import { configurationOf, type LeaderRole, type RaftState, type ReadOrigin } from './state.ts'
import { mark, send, type Turn } from './turn.ts'

/**
 * Runs steps 1 to 3 of ReadIndex at the leader. The read waits until an entry of the leader's own term is committed,
 * and then triggers a round of heartbeats.
 */
export function beginRead(state: RaftState, role: LeaderRole, turn: Turn, origin: ReadOrigin): RaftState {
  const { log, term, commitIndex } = state
  if (!turn.rules.mayBeginRead(log.termAt(commitIndex) ?? 0, term)) {
    mark(turn, 'read postponed until a commit of the own term')
    return { ...state, role: { ...role, postponedReads: [...role.postponedReads, origin] } }
  }
  if (turn.features.reads === 'lease' && hasLease(state, role, turn)) {
    mark(turn, 'lease read served')
    return confirmed(state, turn, [{ ...origin, index: commitIndex }])
  }
  const reads = [...role.reads, { ...origin, index: commitIndex, round: role.round + 1 }]
  return confirmReads(heartbeatRound({ ...state, role: { ...role, reads } }, turn), turn)
}

/** Starts the postponed reads once the leader has committed an entry of its own term. */
export function beginPostponedReads(state: RaftState, turn: Turn): RaftState {
  const { role, log, commitIndex, term } = state
  if (role.type !== 'leader' || role.postponedReads.length === 0) return state
  if (!turn.rules.mayBeginRead(log.termAt(commitIndex) ?? 0, term)) return state
  const { postponedReads } = role
  let next: RaftState = { ...state, role: { ...role, postponedReads: [] } }
  for (const origin of postponedReads) if (next.role.type === 'leader') next = beginRead(next, next.role, turn, origin)
  return next
}

/** Releases the reads whose heartbeat round a quorum has acknowledged. The leader counts as part of that quorum. */
export function confirmReads(state: RaftState, turn: Turn): RaftState {
  const { role } = state
  if (role.type !== 'leader' || role.reads.length === 0) return state
  const { rules, context } = turn
  const isConfirmed = (round: number) =>
    isQuorum(
      configurationOf(state),
      rules.isMajority,
      (node) => node === context.node || rules.confirmsRead(round, role.progress.get(node)?.ackedRound ?? 0),
    )
  const done = role.reads.filter(({ round }) => isConfirmed(round))
  if (done.length === 0) return state
  const reads = role.reads.filter((read) => !done.includes(read))
  return confirmed({ ...state, role: { ...role, reads } }, turn, done)
}

/**
 * Handles the leader's read index at the node that received the read. The reply is ignored if the read has already been
 * given up.
 */
export function onReadIndexReply(state: RaftState, turn: Turn, { request, index }: ReadIndexReply): RaftState {
  if (state.waits.get(request)?.type !== 'read') return state
  return serveReads({ ...state, confirmedReads: [...state.confirmedReads, { request, index }] }, turn)
}

type Confirmed = ReadOrigin & { readonly index: number }

function confirmed(state: RaftState, turn: Turn, reads: readonly Confirmed[]): RaftState {
  const own: { readonly request: number; readonly index: number }[] = []
  for (const { node, request, index } of reads)
    if (node === turn.context.node) own.push({ request, index })
    else send(turn, node, { type: 'read-index-reply', request, index })
  if (own.length === 0) return state
  return serveReads({ ...state, confirmedReads: [...state.confirmedReads, ...own] }, turn)
}

/**
 * Returns true if a quorum has acknowledged a heartbeat round so recent that none of its members can vote for another
 * candidate yet (Raft dissertation 6.4.1).
 */
function hasLease(state: RaftState, role: LeaderRole, { rules, features, context }: Turn): boolean {
  // A lease relies on followers refusing to vote while their leader is alive, which they do only with check-quorum.
  if (!features.checkQuorum) return false
  if ((role.transfer !== undefined || role.hasSentTimeoutNow) && !rules.keepsLeaseInTransfer()) return false
  const begun = quorumValue(configurationOf(state), rules.isMajority, (node) =>
    node === context.node ? context.nowUs : (role.progress.get(node)?.ackedSentUs ?? Number.NEGATIVE_INFINITY),
  )
  return context.nowUs < begun + rules.leaseUs(features.electionTimeoutUs)
}

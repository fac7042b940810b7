/**
 * Implements changes of role and term (Raft paper, sections 5.1 and 5.2, and Figure 2, "Rules for Servers"), and their
 * effect on pending reads.
 */
import { type ClientWait, knownLeader, type RaftState, type Role } from './state.ts'
import { replyError, type Turn } from './turn.ts'

/**
 * Switches to a new role. If the node loses its leader, its unconfirmed reads fail definitely, because they have
 * observed nothing and never will (etcd's ErrLeaderChanged).
 */
export function withRole(state: RaftState, turn: Turn, role: Role): RaftState {
  const { node } = turn.context
  const before = knownLeader(state, node)
  const next = { ...state, role }
  return before === undefined || before === knownLeader(next, node) ? next : withoutUnconfirmedReads(next, turn)
}

/** Enters a higher term as a follower that knows no leader yet (Raft paper, Figure 2, All Servers). */
export function enterTerm(state: RaftState, turn: Turn, term: number): RaftState {
  return becomeFollower({ ...state, term, vote: undefined }, turn, undefined)
}

/**
 * Makes the node a follower. Its election timer restarts only if it has a new leader or was the leader itself, since a
 * leader has no such timer.
 */
export function becomeFollower(state: RaftState, turn: Turn, leader: string | undefined): RaftState {
  const { role } = state
  if (role.type === 'follower' && role.leader === leader) return state
  if (role.type === 'leader') turn.effects.push({ type: 'cancel-timer', timer: 'heartbeat' })
  const known = role.type === 'follower' ? role.timeoutUs : 0
  const isBegun = leader !== undefined || role.type === 'leader'
  const timeoutUs = isBegun ? restartElectionTimer(turn) : known
  return withRole(state, turn, { type: 'follower', leader, timeoutUs })
}

/**
 * Restarts the election timer with a random timeout, so that elections rarely collide (Raft paper, section 5.2). As in
 * etcd, a new timeout is drawn for each leader and each election. Returns it in microseconds of the node's clock.
 */
export function restartElectionTimer({ context, effects, features }: Turn): number {
  const { electionTimeoutUs } = features
  const delayUs = context.random.integer(electionTimeoutUs, 2 * electionTimeoutUs - 1)
  effects.push({ type: 'set-timer', timer: 'election', delayUs })
  return delayUs
}

/**
 * Records contact with the leader, which suppresses elections and votes for a while (Raft dissertation 4.2.3). The
 * election timer is not reset for every message. When it fires, it checks the time of the last contact instead.
 */
export function onLeaderContact(state: RaftState, turn: Turn, leader: string): RaftState {
  return { ...becomeFollower(state, turn, leader), leaderContactUs: turn.context.nowUs }
}

/** Returns the time until a follower's election timeout. The result is 0 or less if the timeout has passed. */
export function leftUs({ role, leaderContactUs }: RaftState, { context }: Turn): number {
  return role.type === 'follower' ? leaderContactUs + role.timeoutUs - context.nowUs : 0
}

/**
 * Returns true if the node is the leader or had contact with it so recently that it refuses to vote. This is always
 * false without check-quorum.
 */
export function isLeaderProtected(state: RaftState, turn: Turn): boolean {
  const { rules, features, context } = turn
  if (!features.checkQuorum) return false
  if (state.role.type === 'leader') return true
  return rules.protectsLeader(context.nowUs - state.leaderContactUs, features.electionTimeoutUs)
}

function withoutUnconfirmedReads(state: RaftState, turn: Turn): RaftState {
  const confirmed = new Set(state.confirmedReads.map(({ request }) => request))
  const lost = [...state.waits].filter(([request, wait]) => wait.type === 'read' && !confirmed.has(request))
  if (lost.length === 0) return state
  const waits = new Map<number, ClientWait>(state.waits)
  for (const [request, { value }] of lost) {
    const message = 'the leader changed before the read was confirmed'
    replyError(turn, request, 'fail', value, { code: 'leader-changed', message })
    waits.delete(request)
  }
  return { ...state, waits }
}

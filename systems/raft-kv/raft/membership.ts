/**
 * Implements membership changes, either of one server at a time (Raft dissertation 4.1) or of any number with a joint
 * configuration (paper, section 6, and dissertation 4.3). New servers first catch up as learners (4.2.1) and only then
 * become voters.
 */
import { newProgress } from './broadcast.ts'
import { appendAsLeader } from './commit.ts'
import { membersOf, type RaftConfig } from './configuration.ts'
import { becomeFollower } from './roles.ts'
import { configurationIndex, configurationOf, type LeaderRole, type RaftState } from './state.ts'
import { mark, type Turn } from './turn.ts'

/**
 * The leader's response to a membership change. 'refused' means that nothing was done, because another change is in
 * progress or the leader has not yet committed an entry of its own term.
 */
export type ChangeAnswer = { readonly state: RaftState; readonly type: 'begun' | 'refused' | 'unchanged' }

/**
 * Starts changing the set of voters. Adding or removing a single server takes one step, and any larger change uses a
 * joint configuration.
 */
export function changeVoters(state: RaftState, turn: Turn, voters: readonly string[]): ChangeAnswer {
  const now = configurationOf(state)
  if (!mayChange(state, turn)) return { state, type: 'refused' }
  const added = voters.filter((node) => !now.voters.includes(node))
  const removed = now.voters.filter((node) => !voters.includes(node))
  if (added.length + removed.length === 0 && now.learners.length === 0) return { state, type: 'unchanged' }
  if (now.next !== undefined && differenceOf(now.next, voters).length === 0) return { state, type: 'begun' }
  // New servers join as learners first. The voters do not change until all learners have caught up.
  const next: RaftConfig =
    added.length > 0 ? { voters: now.voters, learners: added, next: voters } : changed(now.voters, voters)
  return { state: enter(state, turn, next), type: 'begun' }
}

function changed(before: readonly string[], voters: readonly string[]): RaftConfig {
  const isOneStep = differenceOf(before, voters).length <= 1
  return isOneStep ? { voters, learners: [] } : { voters, outgoing: before, learners: [] }
}

function differenceOf(before: readonly string[], voters: readonly string[]): readonly string[] {
  return [...before, ...voters].filter((node) => !before.includes(node) || !voters.includes(node))
}

function enter(state: RaftState, turn: Turn, configuration: RaftConfig): RaftState {
  if (configuration.outgoing !== undefined) mark(turn, 'joint configuration entered')
  const known = withMembers(state, turn, configuration)
  return appendAsLeader(known, turn, [{ type: 'configuration', term: state.term, configuration }])
}

/**
 * Makes the leader replicate to the members of a new configuration. It keeps replicating to removed members until that
 * configuration is committed, so that they learn of their removal.
 */
function withMembers(state: RaftState, turn: Turn, configuration: RaftConfig): RaftState {
  if (state.role.type !== 'leader') return state
  let { progress } = state.role
  for (const peer of membersOf(configuration))
    if (peer !== turn.context.node && !progress.has(peer))
      progress = progress.with(peer, newProgress(state.log.lastIndex + 1, turn))
  return { ...state, role: { ...state.role, progress, learning: undefined } }
}

/** Stops replicating to removed members, once the configuration that removes them is committed. */
function withoutRemoved(state: RaftState, role: LeaderRole): RaftState {
  const members = membersOf(configurationOf(state))
  // The size check is a shortcut, since this runs after every step. `progress` holds every member except the leader, so
  // if it is smaller than the membership, it holds no removed node.
  if (role.progress.size < members.length || role.progress.names.every((peer) => members.includes(peer))) return state
  return { ...state, role: { ...role, progress: role.progress.only(members) } }
}

/**
 * Advances a membership change after every step of the leader. A committed joint configuration is replaced by the new
 * configuration (Raft paper, section 6), a leader that is no longer a voter steps down (dissertation 4.2.2), and
 * learners that have caught up become voters (4.2.1).
 */
export function advanceMembership(state: RaftState, turn: Turn): RaftState {
  const { role, commitIndex } = state
  const { voters, outgoing, learners, next } = configurationOf(state)
  const index = configurationIndex(state)
  if (role.type !== 'leader') return state
  if (outgoing !== undefined && turn.rules.mayLeaveJoint(index, commitIndex))
    return enter(state, turn, { voters, learners })
  if (index > commitIndex) return state
  if (!voters.includes(turn.context.node)) return becomeFollower(state, turn, undefined)
  const alone = withoutRemoved(state, role)
  return next === undefined ? alone : promoteLearners(alone, turn, voters, learners, next)
}

/**
 * Promotes the learners to voters after a catch-up round that took less than an election timeout (Raft dissertation
 * 4.2.1).
 */
function promoteLearners(
  state: RaftState,
  turn: Turn,
  voters: readonly string[],
  learners: readonly string[],
  next: readonly string[],
): RaftState {
  const { role, log } = state
  if (role.type !== 'leader') return state
  const { nowUs } = turn.context
  const learning = role.learning ?? { goal: log.lastIndex, sinceUs: nowUs }
  const haveLog = learners.every((node) => (role.progress.get(node)?.matchIndex ?? 0) >= learning.goal)
  const isFast = nowUs - learning.sinceUs < turn.features.electionTimeoutUs
  if (haveLog && isFast && mayChange(state, turn)) {
    mark(turn, 'membership changed')
    return enter(state, turn, changed(voters, next))
  }
  if (role.learning !== undefined && !haveLog) return state
  return { ...state, role: { ...role, learning: haveLog ? { goal: log.lastIndex, sinceUs: nowUs } : learning } }
}

function mayChange(state: RaftState, { rules }: Turn): boolean {
  const { log, commitIndex, term } = state
  return rules.mayChangeMembers(configurationIndex(state), commitIndex, log.termAt(commitIndex) ?? 0, term)
}

/**
 * Implements leadership transfer (Raft dissertation 3.10). The leader stops accepting commands, brings the target up to
 * date, and sends it TimeoutNow to start an election at once. The leader abandons the transfer after an election
 * timeout.
 */
import { isVoter } from './configuration.ts'
import { startElection } from './election.ts'
import type { TimeoutNow } from './messages.ts'
import { configurationOf, type LeaderRole, type RaftState } from './state.ts'
import { mark, send, type Turn } from './turn.ts'

/** Returns true if the target is a voter other than the leader itself. */
export function mayTransfer(state: RaftState, turn: Turn, to: string): boolean {
  return to !== turn.context.node && isVoter(configurationOf(state), to)
}

export function beginTransfer(state: RaftState, role: LeaderRole, turn: Turn, to: string): RaftState {
  const untilUs = turn.context.nowUs + turn.features.electionTimeoutUs
  return { ...state, role: { ...role, transfer: { to, untilUs, isTimeoutNowSent: false } } }
}

/**
 * Sends TimeoutNow once the target has the whole log, or abandons the transfer at its deadline. This runs after every
 * step of a leader.
 */
export function advanceTransfer(state: RaftState, turn: Turn): RaftState {
  const { role, log, term } = state
  if (role.type !== 'leader' || role.transfer === undefined) return state
  const { transfer } = role
  if (transfer.untilUs <= turn.context.nowUs) return { ...state, role: { ...role, transfer: undefined } }
  const matchIndex = role.progress.get(transfer.to)?.matchIndex ?? 0
  if (transfer.isTimeoutNowSent || !turn.rules.mayTakeOver(matchIndex, log.lastIndex)) return state
  send(turn, transfer.to, { type: 'timeout-now', term })
  return { ...state, role: { ...role, transfer: { ...transfer, isTimeoutNowSent: true }, hasSentTimeoutNow: true } }
}

export function onTimeoutNow(state: RaftState, turn: Turn, { term }: TimeoutNow): RaftState {
  if (term !== state.term || !isVoter(configurationOf(state), turn.context.node)) return state
  mark(turn, 'leadership transferred')
  return startElection(state, turn, true)
}

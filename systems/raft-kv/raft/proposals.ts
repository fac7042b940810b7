/**
 * Handles a client's command at the leader (Raft paper, section 5.3). A retried command is not appended again while it
 * is uncommitted.
 */
import type { CommandIdentity, KvCommand } from '../machine/command.ts'
import { applyEntry, sessionId } from './apply.ts'
import { appendAsLeader } from './commit.ts'
import type { Entry, Log } from './log.ts'
import type { RaftState } from './state.ts'
import { replyOk, type Turn } from './turn.ts'

/**
 * Appends a proposed command. A node that is not the leader, or is transferring leadership, drops it silently, so the
 * client's outcome is unknown.
 */
export function onPropose(state: RaftState, turn: Turn, command: KvCommand, session: CommandIdentity): RaftState {
  const { role, term, log, commitIndex } = state
  if (role.type !== 'leader' || role.transfer !== undefined || isUnderWay(log, commitIndex, session)) return state
  const entry: Entry = { type: 'command', term, command, session }
  const appended = appendAsLeader(state, turn, [entry])
  return turn.rules.mayAnswerUncommitted() ? answered(appended, turn, entry) : appended
}

/**
 * Returns true if the command is already among the uncommitted entries. Sessions detect duplicates of committed
 * commands (Raft dissertation 6.3).
 */
function isUnderWay(log: Log, commitIndex: number, { id, serial }: CommandIdentity): boolean {
  for (let index = log.lastIndex; index > commitIndex; index--) {
    const entry = log.at(index)
    if (entry.type === 'command' && entry.session.id === id && entry.session.serial === serial) return true
  }
  return false
}

/**
 * Replies to the leader's own client with the result that an uncommitted entry would have. Only a deliberate bug
 * enables this.
 */
function answered(state: RaftState, turn: Turn, entry: Extract<Entry, { type: 'command' }>): RaftState {
  if (entry.session.id !== sessionId(state, turn)) return state
  const waits = new Map(state.waits)
  for (const [request, wait] of waits) {
    if (wait.type !== 'command' || wait.session.serial !== entry.session.serial) continue
    const { result } = applyEntry(state.machine, state.log.lastIndex, entry, turn)
    if (result?.type === 'ok') replyOk(turn, request, result.value)
    waits.delete(request)
  }
  return { ...state, waits }
}

/**
 * Appends to the leader's log and advances its commit index (Raft paper, sections 5.3 and 5.4.2, and Figure 2,
 * Leaders).
 */
import { applyCommitted, isSessionOf } from './apply.ts'
import { broadcast } from './broadcast.ts'
import { quorumValue } from './configuration.ts'
import type { Entry, Log } from './log.ts'
import type { KvMessage } from './messages.ts'
import { configurationOf, type LeaderRole, type RaftState, withLog } from './state.ts'
import { mark, send, type Turn } from './turn.ts'

/**
 * Appends entries to the leader's log and replicates them at once. The leader counts its own copy only once it is
 * durable (onSynced).
 */
export function appendAsLeader(state: RaftState, turn: Turn, entries: readonly Entry[]): RaftState {
  return advanceCommit(broadcast(withLog(state, state.log.append(entries), turn.rules), turn), turn)
}

/**
 * Commits the entries that a quorum holds, if the highest one is from the leader's own term (Raft paper, section
 * 5.4.2). Checking only the highest index is enough, because terms never decrease along a log.
 */
export function advanceCommit(state: RaftState, turn: Turn): RaftState {
  const { role, log, term } = state
  if (role.type !== 'leader') return state
  const index = Math.min(replicatedIndex(state, role, turn), log.lastIndex)
  if (index <= state.commitIndex || !turn.rules.mayCommit(log.termAt(index) ?? 0, term)) return state
  if (log.termAt(state.commitIndex + 1) !== term) mark(turn, 'entry of an earlier term committed indirectly')
  const isAwaited = (node: string) => isAwaitedAt(node, log, state.commitIndex + 1, index)
  return broadcastCommit(applyCommitted({ ...state, commitIndex: index }, turn), turn, isAwaited)
}

/**
 * Announces a new commit index at once to the up-to-date followers at which a client is waiting for it, or to all of
 * them after a configuration change. The other followers learn it from their next message.
 */
function broadcastCommit(state: RaftState, turn: Turn, isAwaited: (node: string) => boolean): RaftState {
  const { role, log, term, commitIndex } = state
  if (role.type !== 'leader') return state
  const { lastIndex: prevIndex, lastTerm: prevTerm } = log
  const message: KvMessage = {
    type: 'append-entries',
    term,
    prevIndex,
    prevTerm,
    entries: [],
    leaderCommit: commitIndex,
    wantsReply: false,
  }
  role.progress.forEach(({ flow, nextIndex }, to) => {
    if (flow === 'pipeline' && nextIndex > prevIndex && isAwaited(to)) send(turn, to, message)
  })
  return broadcast(state, turn)
}

function isAwaitedAt(node: string, log: Log, from: number, to: number): boolean {
  for (let index = from; index <= to; index++) {
    const entry = log.at(index)
    if (entry.type === 'command' ? isSessionOf(entry.session.id, node) : entry.type === 'configuration') return true
  }
  return false
}

/** Returns the highest index up to which a quorum's logs are known to match the leader's and to be durable. */
function replicatedIndex(state: RaftState, { progress }: LeaderRole, { context, rules }: Turn): number {
  const own = rules.leaderHolds(state.disk.stableIndex, state.log.lastIndex)
  return quorumValue(rules.committers(configurationOf(state), context.node), rules.isMajority, (node) =>
    node === context.node ? own : (progress.get(node)?.matchIndex ?? 0),
  )
}

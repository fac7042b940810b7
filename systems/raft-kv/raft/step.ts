/**
 * Implements one step of a raft-kv node as a pure function from a state and an event to a new state and effects. It
 * dispatches to the parts of the algorithm, each of which cites the Raft paper.
 */

import type { SimEffect, SimEvent, SimNodeContext } from '../../../harness/contracts/sim-system.ts'
import { shortList } from '../../../harness/core/short-list.ts'
import type { Features } from '../options.ts'
import { STREAM_TICK, serveStreams, streamsAfterSnapshot } from '../watch/streams.ts'
import { serveWaiting } from './apply.ts'
import { advanceCommit } from './commit.ts'
import { onElectionTimer, onOwnVoteDurable, onPreVote, onPreVoteReply, onRequestVote, onVote } from './election.ts'
import { heartbeatRound } from './heartbeats.ts'
import { Log } from './log.ts'
import { advanceMembership } from './membership.ts'
import type { InstallSnapshot, KvMessage, TermMessage } from './messages.ts'
import { onPropose } from './proposals.ts'
import { beginPostponedReads, onReadIndexReply } from './reads.ts'
import { generationOf, recover } from './recovery.ts'
import { onAppendEntries, onAppendReply, onHeartbeat, onHeartbeatReply } from './replication.ts'
import { onReadIndex, onRequest, onRequestTimer } from './requests.ts'
import { enterTerm, onLeaderContact, restartElectionTimer } from './roles.ts'
import { firstSnapshot, initialState, NO_ENTRY, type RaftState, withLog } from './state.ts'
import { copied, endStep, release, rewritten } from './storage.ts'
import { advanceTransfer, onTimeoutNow } from './transfer.ts'
import { markStart, markTransition } from './transitions.ts'
import { mark, send, type Turn } from './turn.ts'

export type RaftStep = { readonly state: RaftState; readonly effects: readonly SimEffect[] }

export function raftStep(
  state: RaftState,
  event: SimEvent,
  context: SimNodeContext,
  { rules, features }: Pick<Turn, 'rules' | 'features'>,
): RaftStep {
  const turn: Turn = { context, rules, features, effects: shortList(), sends: shortList() }
  if (event.type === 'start') {
    const started = start(turn, event.disk)
    markStart(event.disk, started, turn)
    return { state: started, effects: turn.effects }
  }
  const next = leaderDuties(handleEvent(state, turn, event), turn)
  markTransition(state, next, turn)
  return { state: endStep(state, next, turn), effects: turn.effects }
}

/** Returns the state of a node before its start event, with an empty log. */
export function emptyState(context: SimNodeContext, features: Features): RaftState {
  const snapshot = firstSnapshot(context.nodes.slice(0, features.votersAtFirst), features.sessionsMax)
  const disk = { generation: 0, nextTicket: 1, held: [], stableIndex: 0, writtenCommit: 0 }
  const durable = { term: 0, vote: undefined, log: Log.of([], NO_ENTRY), snapshot }
  return initialState(durable, 0, disk, context.nowUs - features.electionTimeoutUs)
}

/**
 * Starts the node as a follower (Raft paper, section 5.2). The data that it reads from disk may not be durable yet, so
 * it first writes that data again.
 */
function start(turn: Turn, disk: Extract<SimEvent, { type: 'start' }>['disk']): RaftState {
  restartElectionTimer(turn)
  const empty = emptyState(turn.context, turn.features)
  const files = [...disk.keys()]
  const generation = Math.max(0, ...files.map(generationOf))
  const found = recover(disk, turn.rules)
  if (found === undefined) return rewritten({ ...empty, disk: { ...empty.disk, generation } }, turn, files)
  if (found.isTorn || found.generation < generation) mark(turn, 'torn tail dropped')
  const leaderContactUs = turn.rules.leaderContactAtStart(turn.context.nowUs)
  const known = initialState(found.durable, found.commit, { ...empty.disk, generation }, leaderContactUs)
  return copied(known, turn, found.records, files)
}

function handleEvent(state: RaftState, turn: Turn, event: Exclude<SimEvent, { type: 'start' }>): RaftState {
  switch (event.type) {
    case 'timer':
      if (event.timer === 'heartbeat') return heartbeatRound(state, turn)
      if (event.timer === STREAM_TICK.timer)
        return {
          ...state,
          streams: serveStreams(state.streams, state.machine.store, turn.features.watches, turn.effects),
        }
      return event.timer === 'election' ? onElectionTimer(state, turn) : onRequestTimer(state, turn)
    case 'request':
      return onRequest(state, turn, event.request, event.body)
    case 'message':
      return onMessage(state, turn, event.from, event.message as KvMessage)
    case 'synced':
      return onSynced(state, turn, event.ticket)
    case 'sync-failed':
      if (!turn.rules.endsAtFailedSync()) return onSynced(state, turn, event.ticket)
      mark(turn, 'io error ended the process')
      turn.effects.push({ type: 'exit', reason: `sync failed: ${event.code}` })
      return state
  }
}

/**
 * Handles a completed sync, after which a leader counts its own copy of the entries and a candidate counts its own
 * vote.
 */
function onSynced(state: RaftState, turn: Turn, ticket: number): RaftState {
  const { state: next, released } = release(state, turn, ticket)
  if (released === undefined) return next
  const voted = released.votedIn === undefined ? next : onOwnVoteDurable(next, turn, released.votedIn)
  return advanceCommit(voted, turn)
}

function onMessage(received: RaftState, turn: Turn, from: string, message: KvMessage): RaftState {
  switch (message.type) {
    case 'propose':
      return onPropose(received, turn, message.command, message.session)
    case 'read-index':
      return onReadIndex(received, turn, from, message.request)
    case 'read-index-reply':
      return onReadIndexReply(received, turn, message)
    default:
      return onTermMessage(received, turn, from, message)
  }
}

/**
 * Adopts a higher term before handling the message (Raft paper, Figure 2, All Servers). Pre-votes and their grants are
 * exempt because their term is hypothetical, and vote requests because they must not depose a live leader.
 */
function onTermMessage(received: RaftState, turn: Turn, from: string, message: TermMessage): RaftState {
  const { type, term } = message
  const adoptsTerm = type !== 'pre-vote' && type !== 'request-vote' && !(type === 'pre-vote-reply' && message.granted)
  const state = adoptsTerm && term > received.term ? enterTerm(received, turn, term) : received
  switch (type) {
    case 'pre-vote':
      return onPreVote(state, turn, from, message)
    case 'pre-vote-reply':
      return onPreVoteReply(state, turn, from, message)
    case 'request-vote':
      return onRequestVote(state, turn, from, message)
    case 'vote':
      return onVote(state, turn, from, message)
    case 'append-entries':
      return onAppendEntries(state, turn, from, message)
    case 'append-accepted':
    case 'append-rejected':
      return onAppendReply(state, turn, from, message)
    case 'heartbeat':
      return onHeartbeat(state, turn, from, message)
    case 'heartbeat-reply':
      return onHeartbeatReply(state, turn, from, message)
    case 'install-snapshot':
      return onInstallSnapshot(state, turn, from, message)
    case 'timeout-now':
      return onTimeoutNow(state, turn, message)
  }
}

/** Advances membership changes, leadership transfers and postponed reads. A leader does this after every step. */
function leaderDuties(state: RaftState, turn: Turn): RaftState {
  if (state.role.type !== 'leader') return state
  return beginPostponedReads(advanceTransfer(advanceMembership(state, turn), turn), turn)
}

/** Installs the leader's snapshot on a follower (Raft paper, section 7, and Figure 13, InstallSnapshot RPC). */
function onInstallSnapshot(state: RaftState, turn: Turn, from: string, message: InstallSnapshot): RaftState {
  const { rules } = turn
  if (!rules.appendIsCurrent(message.term, state.term)) {
    const { index: prevIndex } = message.snapshot
    const { lastIndex } = state.log
    send(turn, from, {
      type: 'append-rejected',
      term: state.term,
      prevIndex,
      conflictTerm: 0,
      conflictIndex: lastIndex + 1,
    })
    return state
  }
  const follower = onLeaderContact(state, turn, from)
  const { snapshot } = message
  if (!rules.snapshotIsNews(snapshot.index, follower.commitIndex)) {
    send(turn, from, { type: 'append-accepted', term: follower.term, matchIndex: follower.commitIndex })
    return follower
  }
  mark(turn, 'snapshot installed')
  if (follower.streams.length > 0) mark(turn, 'snapshot installed under an open watch')
  send(turn, from, { type: 'append-accepted', term: follower.term, matchIndex: snapshot.index })
  const { index, term, configuration } = snapshot
  const machine = rules.machineAfterSnapshot(snapshot.machine, follower.machine)
  const keeps = rules.keepsSuffix(follower.log, index, term)
  const log = keeps ? follower.log : Log.of([], { term, index })
  const configurations = keeps ? follower.configurations.filter((each) => each.index > index) : []
  const installed: RaftState = {
    ...(keeps ? follower : withLog(follower, log, rules)),
    snapshot,
    configurations: [{ index, configuration }, ...configurations],
    machine,
    streams: streamsAfterSnapshot(follower.streams, machine.store, turn.features.watches),
    commitIndex: index,
    appliedIndex: index,
  }
  return serveWaiting(installed, turn)
}

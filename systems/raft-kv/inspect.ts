/**
 * Lets the harness inspect raft-kv: its messages in generic Raft terms, its state for the monitors, and its disk as
 * evidence. It implements SimRaft in harness/contracts/sim-system.ts.
 */

import type { SimRaft } from '../../harness/contracts/sim-system.ts'
import type { NodeStatus, StateHash } from '../../harness/core/raft/evidence.ts'
import { writeText } from '../../harness/core/raft/log.ts'
import type { EntryId, MessageType, RaftMessage } from '../../harness/core/raft/message.ts'
import type { RaftView } from '../../harness/core/raft/view.ts'
import { detailsOf } from './details.ts'
import { logged, logRequestOf } from './machine/logged.ts'
import { digestOf } from './machine/machine.ts'
import { featuresOf } from './options.ts'
import type { Entry } from './raft/log.ts'
import type { AppendEntries, KvMessage } from './raft/messages.ts'
import { configurationOf, knownLeader, type RaftState } from './raft/state.ts'
import { readLog } from './read-log.ts'
import { HEARTBEAT_US, REQUEST_TIMEOUT_US } from './timing.ts'

const TYPES: { readonly [type in KvMessage['type']]: MessageType } = {
  'pre-vote': 'pre-vote',
  'pre-vote-reply': 'pre-vote-reply',
  'request-vote': 'vote',
  vote: 'vote-reply',
  'append-entries': 'append',
  'append-accepted': 'append-reply',
  'append-rejected': 'append-reply',
  heartbeat: 'heartbeat',
  'heartbeat-reply': 'heartbeat-reply',
  'install-snapshot': 'snapshot',
  'timeout-now': 'timeout-now',
  propose: 'propose',
  'read-index': 'read-index',
  'read-index-reply': 'read-index-reply',
}

export const RAFT_KV_INSIDE: SimRaft = {
  describe: (from, to, message) => describe(from, to, message as KvMessage),
  typeOf: (message) => typeOf(message as KvMessage),
  cut: (message, afterIndex) => cut(message as KvMessage, afterIndex),
  status: (node, state) => status(node, state as RaftState),
  stateHash: (node, state) => stateHash(node, state as RaftState),
  view: (state) => view(state as RaftState),
  readLog: (_node, disk) => readLog(disk),
  logged,
  words: (command) => entryText(command as Entry),
  timing: (settings) => ({
    electionTimeoutUs: featuresOf(settings).electionTimeoutUs,
    heartbeatUs: HEARTBEAT_US,
    requestTimeoutUs: REQUEST_TIMEOUT_US,
  }),
  details: detailsOf,
}

/** A look-up by a varying name is slow, so the most frequent messages are recognised first. */
function typeOf({ type }: KvMessage): MessageType {
  if (type === 'heartbeat' || type === 'heartbeat-reply') return type
  if (type === 'append-entries') return 'append'
  return type === 'append-accepted' ? 'append-reply' : TYPES[type]
}

function entryText(entry: Entry): string {
  if (entry.type !== 'command') return entry.type
  const { kind, writes } = logRequestOf(entry.command)
  const [write] = writes
  return write === undefined ? kind : writeText(write)
}

const NO_ENTRIES: readonly EntryId[] = []

/** The monitors call this for most messages, so it fills in one object instead of copying it. */
function describe(from: string, to: string, message: KvMessage): RaftMessage {
  const described = {
    from,
    to,
    type: typeOf(message),
    term: (message as { readonly term?: number }).term ?? 0,
    index: 0,
    logTerm: 0,
    commit: 0,
    reject: false,
    entries: NO_ENTRIES,
  }
  switch (message.type) {
    case 'append-accepted':
      described.index = message.matchIndex
      break
    case 'pre-vote':
    case 'request-vote':
      described.index = message.lastIndex
      described.logTerm = message.lastTerm
      break
    case 'pre-vote-reply':
    case 'vote':
      described.reject = !message.granted
      break
    case 'append-entries':
      described.index = message.prevIndex
      described.logTerm = message.prevTerm
      described.commit = message.leaderCommit
      described.entries = entriesOf(message)
      break
    case 'append-rejected':
      described.index = message.prevIndex
      described.reject = true
      break
    case 'heartbeat':
      described.commit = message.commit
      break
    case 'install-snapshot':
      described.index = message.snapshot.index
      described.logTerm = message.snapshot.term
      described.commit = message.snapshot.index
      break
    case 'read-index-reply':
      described.index = message.index
  }
  return described
}

function entriesOf({ prevIndex, entries }: AppendEntries): readonly EntryId[] {
  return entries.map(({ term }, i) => ({ term, index: prevIndex + 1 + i }))
}

/**
 * Removes everything after `afterIndex` from a message. A snapshot cannot be shortened, so one that reaches beyond that
 * index is dropped.
 */
function cut(message: KvMessage, afterIndex: number): KvMessage | undefined {
  if (message.type === 'install-snapshot') return message.snapshot.index > afterIndex ? undefined : message
  if (message.type === 'heartbeat') return { ...message, commit: Math.min(message.commit, afterIndex) }
  if (message.type !== 'append-entries') return message
  const { prevIndex, entries, leaderCommit } = message
  const shorter: AppendEntries = {
    ...message,
    entries: entries.slice(0, Math.max(0, afterIndex - prevIndex)),
    leaderCommit: Math.min(leaderCommit, afterIndex),
  }
  return shorter
}

function status(node: string, state: RaftState): NodeStatus {
  const { term, log, appliedIndex } = state
  const leader = knownLeader(state, node)
  return { node, ...(leader === undefined ? {} : { leader }), term, lastIndex: log.lastIndex, appliedIndex }
}

function stateHash(node: string, { machine, appliedIndex }: RaftState): StateHash {
  const hash = digestOf(machine).toString(16)
  // The digest covers the whole state regardless of compaction, so states at the same index are always comparable.
  return { node, revision: appliedIndex, latestRevision: appliedIndex, compactRevision: -1, hash }
}

function view(state: RaftState): RaftView {
  const { role, term, vote, commitIndex, appliedIndex, log, machine } = state
  const { voters, outgoing } = configurationOf(state)
  return {
    role: role.type,
    term,
    vote,
    commitIndex,
    appliedIndex,
    log,
    digest: digestOf(machine),
    voters: outgoing === undefined ? [voters] : [voters, outgoing],
  }
}

/**
 * Collects Raft's decisions in one record of small pure functions, which the core calls. A deliberate bug (bugs/) is
 * this record with one member replaced, so the core contains no bug-specific code.
 * Sections and figures refer to Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended
 * Version)", 2014. "Dissertation" refers to Ongaro's dissertation of 2014.
 */

import type { StoredRecord } from '../../../harness/contracts/sim-system.ts'
import type { KvMachine } from '../machine/machine.ts'
import type { Query } from '../machine/query.ts'
import { MACHINE_RULES, type MachineRules } from '../machine/rules.ts'
import { CLOCK_DRIFT_MAX } from '../timing.ts'
import type { RaftConfig } from './configuration.ts'
import type { Entry, Log } from './log.ts'
import type { KvMessage } from './messages.ts'

type LogEnd = { readonly lastIndex: number; readonly lastTerm: number }

export type Rules = MachineRules & {
  /** Returns true if `count` votes or copies are a majority of `size` voters (section 5.2). */
  isMajority(count: number, size: number): boolean

  /**
   * Returns true if the message may be sent only after the node's state is durable (Figure 2, "before responding to
   * RPCs").
   */
  waitsForDisk(message: KvMessage): boolean
  /** Returns the vote as it is written to disk (Figure 2, votedFor). */
  voteToPersist(vote: string | undefined): string | undefined
  /** Returns true if this part of the persistent state must be synced before the node acknowledges it (Figure 2). */
  syncs(what: 'term and vote' | 'entries' | 'file names'): boolean
  /** Returns the records of a log file that are replayed at startup, which are those before the first torn one. */
  intactRecords(stored: readonly StoredRecord[]): readonly StoredRecord[]
  /** Returns the term in which a node restarts, given the stored one and that of its last entry (Figure 2, currentTerm). */
  termAtStart(storedTerm: number, lastTerm: number): number
  /**
   * Returns true if the process must exit after a failed sync, which leaves the disk's contents unknown forever
   * ("fsyncgate").
   */
  endsAtFailedSync(): boolean
  /** Returns the index up to which the leader may count its own log as a durable copy (dissertation 10.2.1). */
  leaderHolds(stableIndex: number, lastIndex: number): number

  /**
   * Returns true if the node may still vote for this candidate. It has one vote per term, first come first served
   * (Figure 2, RequestVote step 2).
   */
  voteIsFree(vote: string | undefined, candidate: string): boolean
  /**
   * Returns true if the candidate's log is at least as up-to-date as the voter's, comparing last terms and then lengths
   * (section 5.4.1). The check also applies during a leadership transfer (dissertation 3.10).
   */
  isUpToDate(candidate: LogEnd, own: LogEnd, isTransfer: boolean): boolean
  /** Returns true if a vote was cast in the candidate's current term. Other votes do not count (section 5.1). */
  voteCounts(voteTerm: number, ownTerm: number): boolean
  /** Adds a vote to those received. Each server counts only once, and `countVotes` counts only voters (section 5.2). */
  withVote(votes: readonly string[], voter: string): readonly string[]
  countVotes(votes: readonly string[], voters: readonly string[]): number
  /** Returns the index up to which a new leader keeps its log, which is all of it (Figure 3, Leader Append-Only). */
  keptAtElection(commitIndex: number, lastIndex: number): number
  /** Returns the entries that a new leader appends at once (section 8). */
  entriesAtElection(term: number): readonly Entry[]
  /**
   * Returns true if contact with the leader is so recent that the node refuses to vote (dissertation 4.2.3). Leases
   * rely on this (6.4.1).
   */
  protectsLeader(sinceContactUs: number, electionTimeoutUs: number): boolean
  /**
   * Returns the time of the last contact with a leader that a restarted node assumes. It may have had contact just
   * before it crashed, and must not help to depose that leader (dissertation 6.4.1).
   */
  leaderContactAtStart(nowUs: number): number

  /**
   * Returns false for an append from the leader of an earlier term, which must be rejected (Figure 2, AppendEntries
   * step 1).
   */
  appendIsCurrent(leaderTerm: number, ownTerm: number): boolean
  /** Returns true if the log has an entry at prevIndex with the term prevTerm (Figure 2, AppendEntries step 2). */
  matchesAt(log: Log, prevIndex: number, prevTerm: number): boolean
  /**
   * Removes a conflicting entry and all that follow it, and appends the new entries (Figure 2, AppendEntries steps 3
   * and 4).
   */
  withEntries(log: Log, prevIndex: number, entries: readonly Entry[]): Log
  /** Returns true if a follower's reply is from the leader's current term. Other replies do not count (section 5.1). */
  replyCounts(replyTerm: number, ownTerm: number): boolean
  /**
   * Returns the commit index for a heartbeat. It is capped at the follower's match index, because the follower may have
   * conflicting entries beyond it.
   */
  heartbeatCommit(commitIndex: number, matchIndex: number): number
  /**
   * Returns a follower's new commit index, min(leaderCommit, index of last new entry), but never a lower one than
   * before (Figure 2, AppendEntries step 5).
   */
  followerCommit(commitIndex: number, leaderCommit: number, lastNewIndex: number): number
  /**
   * Returns true if the leader may commit the entry by counting its copies, which holds only for entries of its own
   * term (section 5.4.2).
   */
  mayCommit(entryTerm: number, ownTerm: number): boolean
  /** Returns the highest index that may be applied to the state machine (section 5.3). */
  mayApplyTo(commitIndex: number, lastIndex: number): number

  /**
   * Returns true if a command may be answered while it is only in the leader's own log. Correct Raft forbids this
   * (section 8).
   */
  mayAnswerUncommitted(): boolean
  /**
   * Returns true if an applied command belongs to this node's own session, so that it can be the one that a request is
   * waiting for.
   */
  isAwaited(sessionId: string, ownSessionId: string): boolean
  /** Returns a number that distinguishes a node's client sessions across restarts, since each numbers its commands from 1. */
  sessionNumber(life: number): number

  /** Returns true if the node answers a query from its own state. It does so only if the client accepts stale data. */
  readsLocally(acceptsStale: boolean, query: Query): boolean
  /**
   * Returns true once the leader has committed an entry of its own term, and so may start reads (dissertation 6.4, step
   * 1, and section 8).
   */
  mayBeginRead(termOfCommitIndex: number, ownTerm: number): boolean
  /**
   * Returns true if a follower has acknowledged a heartbeat round that began after the read did (dissertation 6.4, step
   * 3).
   */
  confirmsRead(readRound: number, ackedRound: number): boolean
  /** Returns true once the state machine has applied at least up to the read's index (dissertation 6.4, step 4). */
  mayServeRead(appliedIndex: number, readIndex: number): boolean
  /**
   * Returns how long a leader's lease lasts, counted from the start of the heartbeat round that a quorum acknowledged
   * (dissertation 6.4.1).
   */
  leaseUs(electionTimeoutUs: number): number
  /** Returns the time from which an acknowledged heartbeat extends the lease, which is when it was sent (6.4.1). */
  leaseStartUs(sentUs: number, acknowledgedUs: number): number
  /**
   * Returns true if the leader keeps its lease during a leadership transfer, or after sending TimeoutNow. Correct Raft
   * does not (dissertation 6.4.1 and 3.10).
   */
  keepsLeaseInTransfer(): boolean

  /**
   * Returns true if a membership change may start. The previous change and an entry of the leader's own term must be
   * committed (dissertation 4.1 and the erratum of 2015).
   */
  mayChangeMembers(configurationIndex: number, commitIndex: number, termOfCommitIndex: number, ownTerm: number): boolean
  /** Returns the configuration whose majorities a candidate needs, which is the latest in its log (section 6). */
  electorate(latest: RaftConfig): RaftConfig
  /**
   * Returns the configuration whose majorities must hold an entry before it is committed. It is the latest in the log,
   * even if the leader is no voter in it (section 6).
   */
  committers(latest: RaftConfig, leader: string): RaftConfig
  /** Returns true once the joint configuration is committed, so that the new one may follow it (section 6). */
  mayLeaveJoint(configurationIndex: number, commitIndex: number): boolean
  /**
   * Returns true if a node may become a candidate, given whether it is a voter in the last committed configuration and
   * in each later one. A server whose removal is not yet committed may be the only one with all committed entries
   * (dissertation 4.2.2).
   */
  mayCampaign(isVoterIn: readonly boolean[]): boolean
  /** Returns true if the membership entry at `index` still applies once the log is overwritten from `replacedFrom` (dissertation 4.1). */
  keepsConfiguration(index: number, replacedFrom: number): boolean
  /** Returns true if the target of a leadership transfer has the leader's whole log (dissertation 3.10). */
  mayTakeOver(matchIndex: number, lastIndex: number): boolean

  /** Returns the configuration for a new snapshot: the one as of its last entry, not the previous snapshot's (section 7). */
  configurationToSnapshot(applied: RaftConfig, previous: RaftConfig): RaftConfig
  /** Returns the state machine as a new snapshot holds it, which is all of it (section 7, and dissertation 6.3). */
  machineToSnapshot(machine: KvMachine): KvMachine
  /** Returns a follower's state machine after it has installed a snapshot, which replaces it (Figure 13, step 8). */
  machineAfterSnapshot(received: KvMachine, own: KvMachine): KvMachine
  /** Returns true if the leader stops waiting for a snapshot's reply, which may be lost, once that follower answers a heartbeat. */
  retriesSnapshot(): boolean
  /**
   * Returns true if a received snapshot reaches beyond the node's commit index. Any other snapshot is ignored (section
   * 7).
   */
  snapshotIsNews(snapshotIndex: number, commitIndex: number): boolean
  /**
   * Returns true if the entries after an installed snapshot are kept, which requires that the log contains the
   * snapshot's last entry (Figure 13, step 6).
   */
  keepsSuffix(log: Log, snapshotIndex: number, snapshotTerm: number): boolean
}

/** These messages report a term, a vote or entries that must survive a crash, so they wait for the disk. */
const NEED_DURABLE_STATE: readonly KvMessage['type'][] = [
  'request-vote',
  'vote',
  'append-accepted',
  'append-rejected',
  'heartbeat-reply',
]

export const RAFT_RULES: Rules = {
  ...MACHINE_RULES,

  isMajority: (count, size) => 2 * count > size,

  waitsForDisk: ({ type }) => NEED_DURABLE_STATE.includes(type),
  voteToPersist: (vote) => vote,
  syncs: () => true,
  intactRecords: (stored) => {
    const torn = stored.findIndex(({ whole }) => !whole)
    return torn === -1 ? stored : stored.slice(0, torn)
  },
  termAtStart: (storedTerm) => storedTerm,
  endsAtFailedSync: () => true,
  leaderHolds: (stableIndex) => stableIndex,

  voteIsFree: (vote, candidate) => vote === undefined || vote === candidate,
  isUpToDate: (candidate, own) =>
    candidate.lastTerm === own.lastTerm ? candidate.lastIndex >= own.lastIndex : candidate.lastTerm > own.lastTerm,
  voteCounts: (voteTerm, ownTerm) => voteTerm === ownTerm,
  withVote: (votes, voter) => (votes.includes(voter) ? votes : [...votes, voter]),
  countVotes: (votes, voters) => voters.filter((voter) => votes.includes(voter)).length,
  keptAtElection: (_commitIndex, lastIndex) => lastIndex,
  entriesAtElection: (term) => [{ type: 'no-op', term }],
  protectsLeader: (sinceContactUs, electionTimeoutUs) => sinceContactUs < electionTimeoutUs,
  leaderContactAtStart: (nowUs) => nowUs,

  appendIsCurrent: (leaderTerm, ownTerm) => leaderTerm >= ownTerm,
  matchesAt: (log, prevIndex, prevTerm) => log.termAt(prevIndex) === prevTerm,
  withEntries,
  replyCounts: (replyTerm, ownTerm) => replyTerm === ownTerm,
  heartbeatCommit: (commitIndex, matchIndex) => Math.min(commitIndex, matchIndex),
  followerCommit: (commitIndex, leaderCommit, lastNewIndex) =>
    Math.max(commitIndex, Math.min(leaderCommit, lastNewIndex)),
  mayCommit: (entryTerm, ownTerm) => entryTerm === ownTerm,
  mayApplyTo: (commitIndex) => commitIndex,

  mayAnswerUncommitted: () => false,
  isAwaited: (sessionId, ownSessionId) => sessionId === ownSessionId,
  sessionNumber: (life) => life,

  readsLocally: (acceptsStale) => acceptsStale,
  mayBeginRead: (termOfCommitIndex, ownTerm) => termOfCommitIndex === ownTerm,
  confirmsRead: (readRound, ackedRound) => ackedRound >= readRound,
  mayServeRead: (appliedIndex, readIndex) => appliedIndex >= readIndex,
  leaseUs: (electionTimeoutUs) => electionTimeoutUs / CLOCK_DRIFT_MAX,
  leaseStartUs: (sentUs) => sentUs,
  keepsLeaseInTransfer: () => false,

  mayChangeMembers: (configurationIndex, commitIndex, termOfCommitIndex, ownTerm) =>
    configurationIndex <= commitIndex && termOfCommitIndex === ownTerm,
  electorate: (latest) => latest,
  committers: (latest) => latest,
  mayLeaveJoint: (configurationIndex, commitIndex) => configurationIndex <= commitIndex,
  mayCampaign: (isVoterIn) => isVoterIn.includes(true),
  keepsConfiguration: (index, replacedFrom) => index < replacedFrom,
  mayTakeOver: (matchIndex, lastIndex) => matchIndex >= lastIndex,

  configurationToSnapshot: (applied) => applied,
  machineToSnapshot: (machine) => machine,
  machineAfterSnapshot: (received) => received,
  retriesSnapshot: () => true,
  snapshotIsNews: (snapshotIndex, commitIndex) => snapshotIndex > commitIndex,
  keepsSuffix: (log, snapshotIndex, snapshotTerm) => log.termAt(snapshotIndex) === snapshotTerm,
}

/**
 * Merges the entries of an AppendEntries into the log. Matching entries cause no truncation, because a delayed
 * AppendEntries may be shorter than what was appended since.
 */
function withEntries(log: Log, prevIndex: number, entries: readonly Entry[]): Log {
  // Compacted entries are committed, so they always match the leader's log.
  const compacted = Math.max(0, log.snapshot.index - prevIndex)
  const kept = compacted === 0 ? entries : entries.slice(compacted)
  const from = prevIndex + compacted + 1
  const firstNew = kept.findIndex((entry, i) => log.termAt(from + i) !== entry.term)
  if (firstNew === -1) return log
  return log.truncatedFrom(from + firstNew).append(firstNew === 0 ? kept : kept.slice(firstNew))
}

/**
 * Defines the messages between raft-kv nodes. RequestVote, AppendEntries, InstallSnapshot and their replies come from
 * the Raft paper (Figures 2 and 13). Pre-votes come from section 9.6 of the dissertation, and TimeoutNow from 3.10. As
 * in etcd, heartbeats are separate messages. They carry the commit index, capped at the follower's match index, and a
 * `round` for ReadIndex (6.4).
 */
import type { CommandIdentity, KvCommand } from '../machine/command.ts'
import type { Entry } from './log.ts'
import type { Snapshot } from './snapshot.ts'

type Candidate = { readonly lastIndex: number; readonly lastTerm: number }

/** A pre-vote asks whether the receiver would grant a vote in `term`. It changes no node's term. */
export type PreVote = Candidate & { readonly type: 'pre-vote'; readonly term: number }
export type PreVoteReply = { readonly type: 'pre-vote-reply'; readonly term: number; readonly granted: boolean }

/**
 * `transfer` is true if the leader itself requested this election, so voters grant it even though the leader is alive
 * (Raft dissertation 3.10).
 */
export type RequestVote = Candidate & {
  readonly type: 'request-vote'
  readonly term: number
  readonly transfer: boolean
}
export type Vote = { readonly type: 'vote'; readonly term: number; readonly granted: boolean }

export type AppendEntries = {
  readonly type: 'append-entries'
  readonly term: number
  readonly prevIndex: number
  readonly prevTerm: number
  readonly entries: readonly Entry[]
  readonly leaderCommit: number
  /**
   * This is false if the message only announces a new commit index. The follower then does not acknowledge it, because
   * it acknowledges the entries themselves separately. A rejection is always sent.
   */
  readonly wantsReply: boolean
}

/** The follower's log matches the leader's up to `matchIndex`. */
export type AppendAccepted = { readonly type: 'append-accepted'; readonly term: number; readonly matchIndex: number }

/**
 * A follower sends this when the consistency check of AppendEntries fails. Its conflict hints save the leader from
 * going back one entry at a time (Raft paper, end of section 5.3).
 */
export type AppendRejected = {
  readonly type: 'append-rejected'
  readonly term: number
  /** The prevIndex of the rejected AppendEntries. */
  readonly prevIndex: number
  /** The term of the follower's entry at prevIndex, or 0 if its log is shorter. */
  readonly conflictTerm: number
  /**
   * The first index of the conflicting term in the follower's log, or the index after its last entry if its log is
   * shorter.
   */
  readonly conflictIndex: number
}
export type AppendReply = AppendAccepted | AppendRejected

export type Heartbeat = {
  readonly type: 'heartbeat'
  readonly term: number
  readonly commit: number
  /**
   * The number of the leader's latest heartbeat round and, in `sentUs`, its start time on the leader's clock. The reply
   * echoes both, or returns 0 if the receiver rejects this leader.
   */
  readonly round: number
  readonly sentUs: number
}
export type HeartbeatReply = {
  readonly type: 'heartbeat-reply'
  readonly term: number
  readonly round: number
  readonly sentUs: number
}

/**
 * Carries a whole snapshot in one message (Raft paper, Figure 13). The follower replies as it does to AppendEntries.
 */
export type InstallSnapshot = { readonly type: 'install-snapshot'; readonly term: number; readonly snapshot: Snapshot }

/** Tells the receiver to start an election at once. */
export type TimeoutNow = { readonly type: 'timeout-now'; readonly term: number }

/** Forwards a client's command to the leader. A receiver that is not the leader drops it silently. */
export type Propose = { readonly type: 'propose'; readonly command: KvCommand; readonly session: CommandIdentity }

/**
 * Forwards a client's read to the leader, which replies with the index that must be applied before the read is served.
 */
export type ReadIndex = { readonly type: 'read-index'; readonly request: number }
export type ReadIndexReply = { readonly type: 'read-index-reply'; readonly request: number; readonly index: number }

/**
 * The messages that carry a term. A receiver normally adopts a higher term before it handles the message (Raft paper,
 * Figure 2, All Servers).
 */
export type TermMessage =
  | PreVote
  | PreVoteReply
  | RequestVote
  | Vote
  | AppendEntries
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | InstallSnapshot
  | TimeoutNow

export type KvMessage = TermMessage | Propose | ReadIndex | ReadIndexReply

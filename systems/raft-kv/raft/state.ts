/**
 * Defines the state of one raft-kv node: the "State" box of the Raft paper's Figure 2, plus the messages that wait for
 * the disk and the pending client requests. The state is immutable, so every step returns a new one.
 */

import { invariant } from '../../../harness/core/errors.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { EntryId } from '../../../harness/core/raft/message.ts'
import type { CommandIdentity, KvCommand } from '../machine/command.ts'
import { emptyMachine, type KvMachine } from '../machine/machine.ts'
import type { Query } from '../machine/query.ts'
import type { WatchStream } from '../watch/streams.ts'
import type { RaftConfig } from './configuration.ts'
import { firstDifference, type Log } from './log.ts'
import type { Peers } from './peers.ts'
import type { Rules } from './rules.ts'
import type { Snapshot } from './snapshot.ts'
import type { Send } from './turn.ts'

/**
 * The part of a node's state that survives a crash (Raft paper, Figure 2, "persistent state on all servers", and
 * section 7).
 */
export type Durable = {
  readonly term: number
  readonly vote: string | undefined
  readonly log: Log
  readonly snapshot: Snapshot
}

/**
 * The mode in which the leader replicates to a follower.
 * - `probe`: the follower's log is not known to match, so the leader sends one AppendEntries at a time.
 * - `pipeline`: the log matches, so the leader sends entries without waiting for acknowledgements (dissertation
 *   10.2.1).
 * - `snapshot`: the follower lacks compacted entries, so the leader has sent a snapshot and sends nothing else.
 */
export type Flow = 'probe' | 'pipeline' | 'snapshot'

/** The leader's record of one follower (Raft paper, Figure 2, nextIndex and matchIndex). */
export type Replication = {
  readonly flow: Flow
  readonly nextIndex: number
  readonly matchIndex: number
  /** This is true while a probe is unanswered. A heartbeat reply also clears it, since the probe may have been lost. */
  readonly isProbing: boolean
  /**
   * The latest heartbeat round that the follower acknowledged and, in `ackedSentUs`, the time at which this leader
   * began that round.
   */
  readonly ackedRound: number
  readonly ackedSentUs: number
  /** The time of the follower's last reply, which check-quorum uses. */
  readonly lastReplyUs: number
}

/** A read that waits at the leader until a quorum acknowledges heartbeat round `round` or a later one. */
export type UnconfirmedRead = {
  readonly node: string
  readonly request: number
  readonly index: number
  readonly round: number
}
/** Identifies a read by the node that received it from a client, and by its request number. */
export type ReadOrigin = { readonly node: string; readonly request: number }

export type LeaderRole = {
  readonly type: 'leader'
  /** The replication progress of every member except the leader itself. */
  readonly progress: Peers<Replication>
  readonly round: number
  readonly reads: readonly UnconfirmedRead[]
  /**
   * The reads that arrived before this leader had committed an entry of its own term (Raft dissertation 6.4, step 1).
   */
  readonly postponedReads: readonly ReadOrigin[]
  /**
   * The leadership transfer in progress: its target, its deadline, and whether TimeoutNow was sent (Raft dissertation
   * 3.10).
   */
  readonly transfer: { readonly to: string; readonly untilUs: number; readonly isTimeoutNowSent: boolean } | undefined
  /**
   * The learners' current catch-up round (Raft dissertation 4.2.1). Its `goal` is the leader's last index when the
   * round began.
   */
  readonly learning: { readonly goal: number; readonly sinceUs: number } | undefined
  /**
   * This is true once the leader has sent TimeoutNow in this term. The target may then start an election at any time,
   * so the leader no longer uses leases.
   */
  readonly hasSentTimeoutNow: boolean
}

export type Role =
  /**
   * A follower starts an election `timeoutUs` after its last contact with a leader. If that is 0, it does so as soon as
   * its timer fires.
   */
  | { readonly type: 'follower'; readonly leader: string | undefined; readonly timeoutUs: number }
  | { readonly type: 'pre-candidate'; readonly votes: readonly string[] }
  | { readonly type: 'candidate'; readonly votes: readonly string[] }
  | LeaderRole

/** A client request that this node has received and not yet answered. `value` is the request's value. */
export type ClientWait = { readonly value: Json; readonly untilUs: number } & (
  | {
      readonly type: 'command'
      readonly command: KvCommand
      readonly session: CommandIdentity
      readonly retryAtUs: number
    }
  | { readonly type: 'read'; readonly query: Query; readonly retryAtUs: number }
  /** A watch waits until there is an event to report. */
  | { readonly type: 'watch'; readonly query: Query }
)

/** A read that may be served once `index` is applied. */
export type ConfirmedRead = { readonly request: number; readonly index: number }

/** The messages and actions that wait for one disk sync, which `ticket` identifies. Syncs complete in order. */
export type HeldForSync = {
  readonly ticket: number
  readonly sends: readonly Send[]
  /** The last log entry that this sync makes durable. */
  readonly last: EntryId
  /** The term in which the node voted for itself, if this sync makes such a vote durable. */
  readonly votedIn: number | undefined
  /** The files that can be removed once this sync has completed. */
  readonly obsolete: readonly string[]
}

/** A node's record of its pending and completed disk writes. */
export type DiskState = {
  /** The number of the log file to which records are currently appended. */
  readonly generation: number
  readonly nextTicket: number
  readonly held: readonly HeldForSync[]
  /** The log is durable up to this index. */
  readonly stableIndex: number
  /** The commit index that was most recently written to disk. */
  readonly writtenCommit: number
}

export type RaftState = Durable & {
  readonly role: Role
  /** The highest index known to be committed and, in `appliedIndex`, the highest index applied to `machine`. */
  readonly commitIndex: number
  readonly appliedIndex: number
  readonly machine: KvMachine
  /**
   * The cluster configurations in log order, starting with the snapshot's, so the list is never empty. The last one is
   * in effect (Raft paper, section 6).
   */
  readonly configurations: readonly { readonly index: number; readonly configuration: RaftConfig }[]
  /**
   * The time of the last contact with a leader (Raft dissertation 4.2.3). A restarted node sets it to its start time,
   * since it may have had contact just before.
   */
  readonly leaderContactUs: number
  readonly waits: ReadonlyMap<number, ClientWait>
  readonly streams: readonly WatchStream[]
  readonly confirmedReads: readonly ConfirmedRead[]
  /** The serial number for the next client command in this node's current session. */
  readonly nextSerial: number
  /**
   * An index that was already committed when the node opened its session (machine/sessions.ts). It is undefined from
   * the expiry of a session until the next command opens a new one.
   */
  readonly openedAt: number | undefined
  /** The number of this node's sessions that have expired since it started. */
  readonly expiredSessions: number
  readonly disk: DiskState
}

export const NO_ENTRY: EntryId = { term: 0, index: 0 }

export function firstSnapshot(voters: readonly string[], sessions?: number): Snapshot {
  const machine = emptyMachine(sessions === undefined ? {} : { sessions })
  return { ...NO_ENTRY, configuration: { voters, learners: [] }, machine }
}

/** Returns the state of a node that starts with the given durable state, which may be empty. */
export function initialState(durable: Durable, commit: number, disk: DiskState, nowUs: number): RaftState {
  const { term, vote, log, snapshot } = durable
  // A commit index from the disk is safe to use. If it is out of date, the node learns the current one from the leader.
  const commitIndex = Math.max(snapshot.index, Math.min(commit, log.lastIndex))
  return withConfigurations(
    {
      // After a spread, V8 would keep the other fields outside the object, which slows down every copy of the state.
      term,
      vote,
      log,
      snapshot,
      role: { type: 'follower', leader: undefined, timeoutUs: 0 },
      commitIndex,
      appliedIndex: snapshot.index,
      machine: snapshot.machine,
      configurations: [{ index: snapshot.index, configuration: snapshot.configuration }],
      leaderContactUs: nowUs,
      waits: new Map(),
      streams: [],
      confirmedReads: [],
      nextSerial: 1,
      openedAt: commitIndex,
      expiredSessions: 0,
      disk,
    },
    log.firstIndex,
  )
}

/**
 * Replaces the node's log, and updates its configurations and durable index to match. The cost is linear in the new
 * entries.
 */
export function withLog(state: RaftState, log: Log, rules: Rules): RaftState {
  if (log === state.log) return state
  const from = firstDifference(state.log, log)
  const { disk, configurations } = state
  const kept = configurations.filter(
    ({ index }) => rules.keepsConfiguration(index, from) || index === state.snapshot.index,
  )
  const stableIndex = Math.min(disk.stableIndex, from - 1)
  return withConfigurations(
    {
      ...state,
      log,
      configurations: kept.length === configurations.length ? configurations : kept,
      disk: stableIndex === disk.stableIndex ? disk : { ...disk, stableIndex },
    },
    Math.max(from, log.firstIndex),
  )
}

/** Adds the configurations found in the log from index `from` on to the node's list of configurations. */
function withConfigurations(state: RaftState, from: number): RaftState {
  let { configurations } = state
  for (let index = from; index <= state.log.lastIndex; index++) {
    const entry = state.log.at(index)
    if (entry.type === 'configuration' && index > state.snapshot.index)
      configurations = [...configurations, { index, configuration: entry.configuration }]
  }
  return configurations === state.configurations ? state : { ...state, configurations }
}

/**
 * Returns the latest configuration in the log, which is in effect whether it is committed or not (Raft paper, section
 * 6).
 */
export function configurationOf({ configurations }: RaftState): RaftConfig {
  const last = configurations.at(-1)
  invariant(last !== undefined, 'a node has a configuration')
  return last.configuration
}

/** Returns the log index of the configuration that is in effect. */
export function configurationIndex({ configurations }: RaftState): number {
  return configurations.at(-1)?.index ?? 0
}

/** Returns the leader that this node knows in its term, which may be itself, or undefined if it knows none. */
export function knownLeader(state: RaftState, node: string): string | undefined {
  if (state.role.type === 'leader') return node
  return state.role.type === 'follower' ? state.role.leader : undefined
}

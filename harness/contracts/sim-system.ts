/**
 * The contract of simulated systems. Each node is a deterministic state machine that receives events and returns
 * effects. A system omits the methods that it does not support, instead of throwing from them.
 */
import type { Json } from '../core/json.ts'
import type { NodeStatus, StateHash } from '../core/raft/evidence.ts'
import type { LoggedWrite, RaftLogEvent } from '../core/raft/log.ts'
import type { MessageType, RaftMessage } from '../core/raft/message.ts'
import type { RaftView } from '../core/raft/view.ts'
import type { Random } from '../core/random.ts'
import type { ClientRequest, Completion } from './client.ts'
import type { Settings } from './options.ts'
import type { RaftDetails } from './raft-details.ts'
import type { SystemFacts } from './system-facts.ts'

/**
 * A record that a node writes to disk. `bytes` is its size in the file, which determines the sectors that it occupies.
 */
export type DiskRecord = { readonly value: unknown; readonly bytes: number }

/**
 * A record as it is read back from disk. `whole` is false if part of it was lost or changed, so that its checksum
 * fails.
 */
export type StoredRecord = { readonly value: unknown; readonly whole: boolean }

/**
 * The records on a node's disk, by file and in the order of writing. A file whose directory entry was lost is missing.
 */
export type DiskImage = ReadonlyMap<string, readonly StoredRecord[]>

/** An event that a node receives. At the node's very first start, the disk is empty. */
export type SimEvent =
  | { readonly type: 'start'; readonly disk: DiskImage }
  | { readonly type: 'message'; readonly from: string; readonly message: unknown }
  | { readonly type: 'timer'; readonly timer: string }
  | { readonly type: 'request'; readonly request: number; readonly body: ClientRequest }
  /**
   * The `sync` that the node requested under this `ticket` number has finished, so its data is durable. A node's syncs
   * end in the order in which it requested them.
   */
  | { readonly type: 'synced'; readonly ticket: number }
  /**
   * The sync failed. The data that it should have covered may be lost, and no later sync brings it back ("fsyncgate").
   */
  | { readonly type: 'sync-failed'; readonly ticket: number; readonly code: 'EIO' }

/**
 * An action that a simulated node asks the simulator to perform, such as sending a message or appending to a file.
 * Effects run in order, and none waits for the disk: a node must itself delay whatever depends on a sync.
 */
export type SimEffect =
  /**
   * Appends records to a file, creating it if necessary. They survive a kill at once, but a power loss only after a
   * sync.
   */
  | { readonly type: 'append'; readonly file: string; readonly records: readonly DiskRecord[] }
  | { readonly type: 'remove'; readonly file: string }
  /**
   * Makes the records that were appended to the files durable, like fsync. If `names` is true, the directory entries
   * become durable too. The node later gets a 'synced' or 'sync-failed' event with the same ticket.
   */
  | { readonly type: 'sync'; readonly files: readonly string[]; readonly names: boolean; readonly ticket: number }
  | { readonly type: 'send'; readonly to: string; readonly message: unknown }
  /** Sets a timer on the node's own clock, replacing any timer of the same name. */
  | { readonly type: 'set-timer'; readonly timer: string; readonly delayUs: number }
  | { readonly type: 'cancel-timer'; readonly timer: string }
  | { readonly type: 'reply'; readonly request: number; readonly completion: Completion }
  /** Counts a coverage mark: a rare code path that a campaign should hit, such as 'conflicting suffix truncated'. */
  | { readonly type: 'mark'; readonly name: string }
  /**
   * Exits the process, for example after an I/O error. This acts like a kill, and must be the last of the effects that
   * the node returns for an event.
   */
  | { readonly type: 'exit'; readonly reason: string }

export type SimNodeContext = {
  readonly node: string
  /** All nodes of the simulation. The system itself decides which of them are members of the cluster. */
  readonly nodes: readonly string[]
  readonly settings: Settings
  /**
   * The node's monotonic clock, in whole microseconds. It may run fast or slow or jump, but never decreases while the
   * process keeps running.
   */
  readonly nowUs: number
  /** Returns the node's wall clock in microseconds since 1970. It may be wrong, run fast or slow, and go backwards. */
  wallUs(): number
  /** The node's own stream of random numbers. */
  readonly random: Random
  /** The number of times that this node has started, which is 1 in its first life. */
  readonly life: number
}

/** Exposes the internals of a simulated Raft system, for message rules, traces, invariant monitors and log evidence. */
export type SimRaft = {
  describe(from: string, to: string, message: unknown): RaftMessage
  /** Returns only the type of the message, in constant time. */
  typeOf(message: unknown): MessageType
  /**
   * Returns the message without the entries after `afterIndex`, and with its commit index capped there. Returns
   * undefined if the message cannot be shortened and must be dropped, such as a snapshot beyond that index.
   */
  cut(message: unknown, afterIndex: number): unknown
  status(node: string, state: unknown): NodeStatus
  stateHash(node: string, state: unknown): StateHash
  /**
   * Returns the node's role, term, indexes and log, which the Raft invariant monitors inspect after each event. It must
   * be cheap, and must not copy the state.
   */
  view(state: unknown): RaftView
  /** Reads the node's log from its disk. The last event is 'end' or 'corruption', as raft-log-reader.ts requires. */
  readLog(node: string, disk: DiskImage): Iterable<RaftLogEvent>
  /**
   * Returns the write that the log contains for a client's request, or undefined for a request that is not logged, such
   * as a read.
   */
  logged(request: ClientRequest): LoggedWrite | undefined
  /**
   * Describes a command of the log (see LogView.commandAt): its first write as `writeText` formats it, or else its
   * kind.
   */
  words(command: unknown): string
  timing(settings: Settings): SimRaftTiming
  /** Supplies what the checks of Raft's quorums, reads, leases and pre-votes need. Without it, those checks do not apply. */
  details?(settings: Settings): RaftDetails
}

export type MonitoredRaft = Pick<SimRaft, 'view' | 'describe' | 'typeOf' | 'words' | 'details'>

/** The timing parameters of Raft, in microseconds of the node's own clock. */
export type SimRaftTiming = {
  /** The shortest election timeout. Each actual timeout is drawn between this value and twice this value. */
  readonly electionTimeoutUs: number
  readonly heartbeatUs: number
  /** After this time a node answers a pending request with an unknown outcome. */
  readonly requestTimeoutUs: number
}

export type SimSystem = SystemFacts & {
  readonly runtime: 'sim'
  /** The names of the deliberate defects that `--set bug=NAME` enables. */
  readonly bugs: readonly string[]
  /** Describes one of those defects. Its first sentence names the mistake, and reports quote it without its brackets. */
  describeBug?(name: string): string | undefined
  /** All coverage marks that the system can hit. A campaign reports those that it never saw. */
  readonly marks: readonly string[]
  /** Returns the volatile state of a node before its start event. */
  init(context: SimNodeContext): unknown
  /**
   * Returns the node's state after an event, and the effects to perform. It must be deterministic, but may mutate the
   * state that it receives, which is not used again.
   */
  step(
    state: unknown,
    event: SimEvent,
    context: SimNodeContext,
  ): { readonly state: unknown; readonly effects: readonly SimEffect[] }
  /** Returns the running node that leads the highest term, if there is one. */
  leader?(states: ReadonlyMap<string, unknown>): string | undefined
  /**
   * Returns whether each of these nodes would answer a client now, assuming that the network delivers their messages.
   * Without this method, a cluster is ready once it has a leader or, in a system without leaders, once its nodes run.
   */
  ready?(states: ReadonlyMap<string, unknown>): boolean
  readonly raft?: SimRaft
  /** Set this instead of `raft` to get only the checks of Raft's safety, without features such as faults on single messages. */
  readonly monitored?: MonitoredRaft
  /** Returns a node's state as JSON, for evidence and tests. */
  describe(state: unknown): Json
}

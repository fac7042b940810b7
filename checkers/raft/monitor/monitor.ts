/**
 * The contract of the Raft monitors. They inspect a simulated node each time it has handled a message, timer or other
 * event (a step), and report at once which of Raft's properties is violated (extended paper, Figure 3, and Figure 2 for
 * what must be durable). They get the nodes' Raft states (views), the messages, the reads, the synced records and the
 * changes of clocks. They know nothing of the simulator, and do not affect the run. Times are simulated microseconds.
 */

import type { RaftDetails } from '../../../harness/contracts/raft-details.ts'
import type { ProcessEnd } from '../../../harness/core/process-end.ts'
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { AnomalyName } from '../../../harness/core/results/anomaly-kinds.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import type { FindingList } from './findings.ts'
import type { NodeSeen } from './node-seen.ts'

/** These monitors report every broken Raft rule at once, although most such cases never lead to an anomaly. */
export const EARLY_MONITORS = [
  'commit-quorum',
  'election-quorum',
  'read-index',
  'lease-safety',
  'pre-vote',
  'membership',
] as const

export type MonitorName =
  | 'election-safety'
  | 'log-matching'
  | 'leader-completeness'
  | 'state-machine-safety'
  | 'durability'
  | 'commit-monotone'
  | (typeof EARLY_MONITORS)[number]

/**
 * The node, time and term of one observation that is part of a violation. `index` is set if it concerns a log entry.
 */
export type FindingPlace = {
  readonly node: string
  readonly timeUs: number
  readonly term: number
  readonly index?: number
}

export type RaftFinding = {
  readonly checker: MonitorName
  /** The name of the anomaly, as listed in docs/generated/checkers.md. */
  readonly anomaly: AnomalyName
  /** A readable description that names the nodes, term, index, entry and simulated time. */
  readonly sentence: string
  /** The simulated time at which the violation became visible. */
  readonly timeUs: number
  /** The observations that contradict each other. The one at which the violation became visible is last. */
  readonly places: readonly FindingPlace[]
}

/**
 * Monitors all nodes of one cluster, across their restarts. Each call is O(1), amortised O(new entries) if a log grew,
 * and O(log length) at a restart. The caller must report events in the order in which they happened, and a step before
 * the messages that it sends.
 */
export interface RaftMonitor {
  /**
   * Reports a node's Raft state after it has handled a message, timer or other event. The caller may modify `view`
   * afterwards, but not its `log`. Between restarts, a log changes only by truncating its end and appending.
   */
  stepped(node: string, view: RaftView, timeUs: number): void
  /** Reports that a message was sent, whether or not it arrives. Appends and heartbeats may be omitted. */
  sent(message: RaftMessage, timeUs: number): void
  /** The system's decoders for its disk records and messages, if it has any. The next seven methods must be called only if it does. */
  readonly details: RaftDetails | undefined
  /** Reports a message just before the step in which its receiver handles it. */
  delivered(message: RaftMessage, timeUs: number, sentUs: number): void
  /** Reports that records of a node's disk have been synced, in the order of writing. */
  synced(node: string, records: readonly unknown[]): void
  clockSet(node: string, ratePpm: number, jumpUs: number): void
  /** Reports that a read (see RaftDetails.isRead) has reached its node. */
  readBegan(node: string, request: number, timeUs: number): void
  readIndexSent(node: string, request: number, index: number, timeUs: number): void
  readIndexDelivered(request: number): void
  /** Reports a node's reply to a request, which need not be a read. */
  answered(node: string, request: number, isOk: boolean, timeUs: number): void
  stopped(node: string, how: ProcessEnd, timeUs: number): void
  /** Reports that a node has started. Call it before the node's first step. */
  started(node: string, timeUs: number): void
  /** The first few violations of each property, in order of time. */
  readonly findings: readonly RaftFinding[]
  /** The number of all violations, including those that were not kept. */
  readonly foundCount: number
  /** Returns one check result for each Raft property. */
  rows(): readonly CheckResult[]
}

/** The monitor of one Raft property. It omits the optional methods for events that it does not need. */
export interface Property {
  readonly findings: FindingList
  /**
   * Checks a node's new Raft state (`view`) against its previous one (`before`). It is called only if the state has
   * changed, or if the node has just started (`before.isFresh`).
   */
  stepped?(before: NodeSeen, view: RaftView, timeUs: number): void
  sent?(message: RaftMessage, sender: NodeSeen, timeUs: number): void
  stopped?(node: NodeSeen, how: ProcessEnd, timeUs: number): void
  /** Announces that no log will show the entries below this index again, so they may be forgotten. */
  forgetBelow?(index: number): void
  /** Returns counts of what the monitor has examined. */
  stats(): { readonly [name: string]: number }
  /** Returns the reason why the monitor had nothing to check, or undefined if it checked something. */
  whyNothing(): string | undefined
}

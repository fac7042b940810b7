/**
 * The contract of checkers. A checker decides from a recorded history whether one guarantee held. It is pure and
 * synchronous, and uses no clock and no files. A budget of steps bounds a search instead of a time limit, so its verdict is
 * the same on every machine.
 */

import type { Doubt } from '../core/doubts/doubt.ts'
import type { ElectionFacts } from '../core/election.ts'
import type { EffectRules } from '../core/eventually.ts'
import type { OwnFamilies } from '../core/faults/conduct.ts'
import type { History } from '../core/history/history.ts'
import type { CompletionType, Op, OpError } from '../core/history/op.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { Json } from '../core/json.ts'
import type { Conditions } from '../core/outages/outage.ts'
import type { RaftEvidence } from '../core/raft/evidence.ts'
import type { LoggedWrite } from '../core/raft/log.ts'
import type { Terms } from '../core/raft/terms.ts'
import type { RecordRemovals } from '../core/results/declared.ts'
import type { Sighting } from '../core/results/record.ts'
import type { Anomaly, CheckResult, DamageKind } from '../core/verdict.ts'
import type { Windows } from '../core/windows.ts'
import type { ClientRequest } from './client.ts'

/**
 * The facts that a checker may know about a run besides its history. Most are empty for a history that another tool
 * recorded.
 */
export type RunFacts = {
  /**
   * The workload's functions and the shapes of their values. The schema is empty for a history that another tool
   * recorded.
   */
  readonly schema: OpSchema
  /**
   * The name of the model to check the history against, as in `ordeal list models`. It is absent if there is no model.
   */
  readonly model?: string
  /** The fault families that the run requested. Each must have been in force at least once. */
  readonly requestedFaults: readonly string[]
  /** Those of the requested families that this cluster does not support. */
  readonly impossibleFaults?: readonly string[] | undefined
  /** What each user-defined fault family did in the run, such as killing processes or setting clocks. */
  readonly ownFamilies?: OwnFamilies | undefined
  /** A test of the user's own code has recorded the history. */
  readonly isOwnCode?: true
  /** The user's application may keep messages in an outbox, so one that the final read lacks may still come. */
  readonly mayHaveOutbox?: true | undefined
  /** True if the run was meant to end with a phase of final reads, after all faults were healed. */
  readonly expectsFinalPhase: boolean
  /** The final reads came after the closing phase had waited for the system to serve. Files and the runs of earlier releases lack this. */
  readonly hasClosingPhase?: true | undefined
  /** The number of nodes that clients call, if the workload must ask each of them. */
  readonly nodesToAsk?: number
  /** The settings let a node answer reads from its own state, which may be stale. By default reads must be current. */
  readonly readsMayBeOld?: true
  /** Reads may be stale, and the final reads do not reach every node, so even they cannot prove that a write is lost. */
  readonly finalReadsMayBeOld?: true
  /** The run commits a write before it trusts its final reads, so no earlier write can still be pending. */
  readonly flushesWrites?: true
  /** A missing write or message is lost only if the final reads lasted at least this long. It is Infinity if nobody has stated such a bound. */
  readonly silenceMs?: number | undefined
  /** The ways in which the settings let an acknowledged record disappear. */
  readonly removals?: RecordRemovals | undefined
  /** One log orders the writes and compare-and-sets of all keys. */
  readonly hasOneLog?: true | undefined
  /**
   * The broker may confirm a queue binding before every node routes by it. By default all nodes use a confirmed
   * binding.
   */
  readonly bindingsMayLag?: true
  /** The isolation level that transactions must satisfy (see core/isolation.ts). The default is serializable. */
  readonly isolation?: string
  /** The guarantees of the system's leader election. The default is USUAL_ELECTION of core/election.ts. */
  readonly election?: ElectionFacts
  /**
   * If set, fencing is off: the external resource that leaders write to in the `leadership` workload accepts writes
   * with stale tokens too.
   */
  readonly isUnfenced?: true
  /** If set, two nodes must never lead at once, whatever the system promises. */
  readonly forbidsOverlap?: true
  /** If set, the run asks only whether an acknowledged write was lost, and not for linearizability. */
  readonly asksOnlyDurability?: true
  /** How accepted requests must be processed, such as exactly once and in order. Only workloads with the checker `eventually` have it. */
  readonly effects?: EffectRules
  /** If set, a client outlives an unknown outcome, so a new process of the history inherits its state. */
  readonly keepsClients?: true
  /** If set, each client had many messages in flight, and so has many processes. */
  readonly windows?: Windows
  /** If set, a producer's message must not be stored twice. */
  readonly forbidsDuplicates?: true
  /** If set, a producer's messages must be stored in the order in which it got them. */
  readonly forbidsReordering?: true
  /** If set, not all nodes are known to have been ready when the final phase began. */
  readonly isNotRecovered?: true
  /** Why the application may still have been processing requests after the last read, if something outside the history shows that. */
  readonly unfinished?: string | undefined
  /** The limit of `--max-outage`. */
  readonly maxOutageMs?: number
  /** The periods in which a connected majority was alive, and those in which ordeal's own process was stalled. */
  readonly conditions?: Conditions | undefined
  /** The terms and roles that the nodes reported, if the client can ask for them. */
  readonly terms?: Terms | undefined
  /** White-box evidence from the nodes, such as their Raft logs. It is absent if none was collected. */
  readonly inside?: InsideEvidence
}

export type InsideEvidence = {
  /** The Raft logs of the members. The list of members is empty if the system has one log for each topic or queue. */
  readonly raft: RaftEvidence
  /** The logs of a system that has one for each topic or queue, by name. */
  readonly logs?: ReadonlyMap<string, RaftEvidence>
  /** This says why `logs` is empty, if the nodes' files could not be read. */
  readonly problem?: string
  /** Returns the write that the system logs for a client's request, or undefined if it logs none. */
  readonly logged: (request: ClientRequest) => LoggedWrite | undefined
}

/**
 * The names of the white-box checkers. They check every run that has such evidence, in addition to the workload's
 * checkers.
 */
export const WHITE_BOX_CHECKERS: readonly string[] = ['settled-linearizability', 'raft-log', 'state-hash']

/**
 * Limits a checker's search steps and the bytes that it holds at once. Beyond either limit the verdict is unknown. The
 * optional `signal` is polled during the search and adds a time limit, which makes the verdict depend on the machine.
 * A built-in checker that does not search ignores the budget.
 */
export type Budget = { readonly steps: number; readonly bytes: number; readonly signal?: { readonly aborted: boolean } }

export const DEFAULT_BUDGET: Budget = { steps: 50_000_000, bytes: 1 << 30 }

/**
 * The search limits for checking the history while the run is still going. That work delays the clients, so it gives up
 * much sooner than the final check.
 */
export const WATCH_BUDGET: Budget = { steps: 5_000_000, bytes: 1 << 26 }

/** Checks a guarantee during the run. `note` receives every op in order, and returns the first violation. */
export type Watch = { note(op: Op): Sighting | undefined }

export type Checker = {
  readonly name: string
  /** The guarantee in one line, for `ordeal list checkers`. */
  readonly summary: string
  /** Every anomaly that `check` may report. Reports, `ordeal list checkers`, the docs and `checkerLaws` read this. */
  readonly anomalies?: DeclaredAnomalies
  /** If set, the answers name their replicas, and the checker gets the reads of all leader turns at once, so that it can compare them. */
  readonly comparesReplicas?: true
  /** Returns true if the checker can check such a run, and otherwise the reason why it cannot. */
  applies(run: RunFacts): true | string
  /**
   * Checks the history. It is called only if `applies` returned true. If it throws, that counts as a bug in the checker
   * and the verdict is unknown.
   */
  check(history: History, run: RunFacts, budget: Budget): CheckResult
  /**
   * The recheck: an independent second implementation that looks for the same anomalies as `check`. It reads the ops
   * itself and shares no code with `check`. It runs only after `check` has found the history invalid, so the history is
   * well-formed. It should take linear time if `check` does. `keys` are those of the anomalies, and it may skip all others.
   */
  twin?(history: History, run: RunFacts, keys?: readonly (string | undefined)[]): readonly RecheckFinding[]
  /**
   * Looks behind the anomalies of an invalid result, if `check` stops at a first violation. A suite calls it, because it may excuse
   * those anomalies, and must not pass while they hide another.
   */
  findHidden?(history: History, run: RunFacts): HiddenAnomalies
  /**
   * Starts checking during the run, for `--stop-on-violation`. It is called only if `applies` returned true. A checker
   * without it checks only after the run. On a real cluster, faults and signals wait while it works, so it must give up on
   * an op that needs more than `stepsPerOp` steps.
   */
  watch?(run: RunFacts, budget: Budget, stepsPerOp?: number): Watch
}

/**
 * The name and key of an anomaly that a checker's independent second implementation (`twin`) found. The name is the one
 * that `check` uses. Each finding is listed once, in any order.
 */
export type RecheckFinding = Pick<Anomaly, 'name' | 'key'>

/** `doubt` says why there may be still more anomalies. */
export type HiddenAnomalies = { readonly anomalies: readonly Anomaly[]; readonly doubt?: string | Doubt | undefined }

export type DeclaredAnomalies = { readonly [name: string]: DeclaredAnomaly }

export type DeclaredAnomaly = {
  /** A phrase that describes the anomaly, such as 'a read returned a value that no operation wrote'. */
  readonly meaning: string
  /** The headline of the report. The default is the headline that anomaly-kinds.ts has for the anomaly's name. */
  readonly headline?: string
  /** The count in the totals of which this anomaly proves one case. */
  readonly damage?: DamageKind
  /** Example histories for the anomaly. At least one is required. */
  readonly samples: readonly AnomalySample[]
}

/** A history that has the anomaly, and a similar one that is valid. */
export type AnomalySample = {
  readonly invalid: SampleHistory
  readonly valid: SampleHistory
  /**
   * The facts about the run that the checker gets with the valid and the invalid example history. By default there are
   * no faults, and the schema has the functions that the examples call.
   */
  readonly facts?: Partial<RunFacts>
  /**
   * The nodes' Raft logs and other white-box evidence for the invalid and the valid example history. Only a white-box
   * checker needs it.
   */
  readonly inside?: { readonly invalid: InsideEvidence; readonly valid: InsideEvidence }
  /** What the nodes reported during each example history. Only a checker of terms needs it. */
  readonly terms?: { readonly invalid: Terms; readonly valid: Terms }
}

/**
 * A sequential example history, in which each operation ends before the next begins. The string 'final' in the list
 * marks where the final reads begin.
 */
export type SampleHistory = readonly (SampleOperation | 'final')[]

export type SampleOperation = {
  readonly f: string
  /** The value of the invocation. The default is null. */
  readonly value?: Json
  /** The value of the operation's completion. By default it equals the value of its invocation. */
  readonly returns?: Json
  /** The type of the completion. The default is 'ok'. */
  readonly type?: CompletionType
  /** The client process that runs the operation. The default is 0. */
  readonly process?: number
  /** The key of the operation, or null for an operation on the whole system. The default is 'k'. */
  readonly key?: string | null
  readonly error?: OpError
  /** The delay in milliseconds before the operation begins. The default is 0. */
  readonly afterMs?: number
}

/** These checkers take the place of linearizability if reads may be stale. */
export const FOR_WEAK_READS: readonly string[] = ['durable-writes', 'written-values']

/**
 * An op is one event of a history. A client's operation consists of an invocation and at most one completion. A fault
 * leaves one op for each of its phases. Field names and types follow jepsen.history, so that other tools can read the
 * files.
 *
 * Real-time order is the order of `index`, which a single recorder assigns. An invocation is recorded before the
 * request is sent, and a completion after the reply is received, so recorded intervals are never narrower than the true
 * ones. The index also orders ops with equal `time`.
 */
import type { FaultPhase } from '../faults/fault.ts'
import type { Json } from '../json.ts'

/**
 * The ways in which an operation can end:
 * - `ok`: the operation happened, and the value holds its result.
 * - `fail`: the operation definitely did not happen and observed nothing. A compare-and-set whose comparison failed is
 *   `ok`.
 * - `info`: the outcome is unknown. The operation may take effect at any later time, or never.
 */
export type CompletionType = 'ok' | 'fail' | 'info'
export type OpType = 'invoke' | CompletionType

/** The reason why an operation did not end ok, as the system's own error code and message. */
export type OpError = { readonly code: string; readonly message: string }

/**
 * The error codes of completions that the harness writes itself when a client misses the deadline or breaks its
 * contract.
 */
export const MADE_BY_HARNESS: readonly string[] = ['deadline', 'contract-breach']

/** The invocation or the completion of a client's operation. */
export type ClientOp = {
  /** The op's position in the history: 0, 1, 2, ... without gaps. */
  readonly index: number
  /** The time in whole nanoseconds since the run's start. It never decreases and is exact up to 2^53 (104 days). */
  readonly time: number
  /** The id of a logical single-threaded client. After an `info`, the worker continues under a new id. */
  readonly process: number
  readonly type: OpType
  readonly f: string
  /** The result for an `ok`, and the operation's arguments for an `invoke`, `fail` or `info`. */
  readonly value: Json
  /** The object that the operation acts on, if the workload has many independent objects. */
  readonly key?: string
  /** The node the request was sent to. */
  readonly node?: string
  readonly error?: OpError
}

/**
 * A history entry which records that a fault was planned, applied, verified, healed and so on. These entries are not
 * paired like invocations and completions, because faults overlap.
 */
export type FaultOp = {
  readonly index: number
  readonly time: number
  readonly process: 'nemesis'
  readonly type: 'info'
  /** The fault family, such as 'kill'. */
  readonly f: string
  readonly value: FaultPhaseValue
}

/**
 * The value of a fault op. `fault` numbers the run's faults from 0, `nodes` are the nodes that were hit, and `detail`
 * is the fault family's own report on the phase.
 */
export type FaultPhaseValue = {
  readonly fault: number
  readonly phase: FaultPhase
  readonly target: string
  readonly nodes: readonly string[]
  readonly detail: Json
}

/**
 * Marks the start of a phase of the run, so that the history alone shows which reads came after everything was healed.
 */
export type PhaseOp = {
  readonly index: number
  readonly time: number
  readonly process: 'nemesis'
  readonly type: 'info'
  readonly f: 'phase'
  /**
   * Final reads within the epilogue name the node that ordeal has made the `leader` for them. With `isRepeated`, new clients repeat the final
   * reads that the old ones have just made.
   */
  readonly value: { readonly phase: RunPhase; readonly leader?: string; readonly isRepeated?: true }
}

/**
 * The phases of a run:
 * - `main`: clients run while faults are injected.
 * - `liveness` (campaigns only): a majority is healed and must serve its clients while all other nodes are cut off.
 * - `recovery`: all faults are healed, and the workload resumes until the system serves it as at first.
 * - `final`: the clients make their final reads.
 * - `closing` (closing.jsonl of releases up to 0.8.0): the workload resumes here instead, and a second final phase may follow.
 * - `epilogue` (closing.jsonl only): each node leads in turn, with final reads of its own, and then old keys are written again.
 */
export type RunPhase = 'main' | 'liveness' | 'recovery' | 'final' | 'closing' | 'epilogue'

/** Returns the name of a phase in results. Histories keep the names under which it was first stored. */
export function phaseName(phase: RunPhase): string {
  return phase === 'epilogue' ? 'last checks' : phase
}

export type Op = ClientOp | FaultOp | PhaseOp

export function isClientOp(op: Op): op is ClientOp {
  return op.process !== 'nemesis'
}

export function isPhaseOp(op: Op): op is PhaseOp {
  return op.process === 'nemesis' && op.f === 'phase'
}

export function isFaultOp(op: Op): op is FaultOp {
  return op.process === 'nemesis' && op.f !== 'phase'
}

/** Returns true if a fault begins or ends with this op. */
export function isFaultChange(op: Op): boolean {
  return isFaultOp(op) && (op.value.phase === 'applied' || op.value.phase === 'healed')
}

/**
 * The op function (`f`) of all transactional workloads. Its value is a list of statements, and the `ok` fills in the
 * results of the reads.
 */
export const TRANSACTION = 'transaction'

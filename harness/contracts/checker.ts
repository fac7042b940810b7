/**
 * The contract of checkers: one guarantee each, judged from a recorded history.
 * Pure and synchronous; no clock, no files. A checker is bounded by its budget, not by time, so its
 * verdict is the same on every machine.
 */
import type { ElectionFacts } from '../core/election.ts'
import type { History } from '../core/history/history.ts'
import type { CompletionType, Op, OpError } from '../core/history/op.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { Json } from '../core/json.ts'
import type { RaftEvidence } from '../core/raft/evidence.ts'
import type { LoggedWrite } from '../core/raft/log.ts'
import type { Sighting } from '../core/results/record.ts'
import type { Anomaly, CheckResult } from '../core/verdict.ts'
import type { ClientRequest } from './client.ts'

/** What checkers may know of the run besides its history. For a foreign history most of it is empty. */
export type RunFacts = {
  /** Functions of the workload, with the shapes of their values. Empty for foreign histories. */
  readonly schema: OpSchema
  /** The model to hold the history against, by its name in `ordeal list models`; absent if there is none. */
  readonly model?: string
  /** Fault families asked for; each must have been in force at least once. */
  readonly requestedFaults: readonly string[]
  /** Whether the run was to end with a final phase of reads after everything was healed. */
  readonly expectsFinalPhase: boolean
  /** The settings let a node answer reads from its own state, which may be old. Absent: reads are to be current. */
  readonly readsMayBeOld?: true
  /** A binding is confirmed before every node routes by it. Absent: once it is confirmed, all do. */
  readonly bindingsMayLag?: true
  /** The level that transactions must keep (core/isolation.ts). Absent: serializable. */
  readonly isolation?: string
  /** What the system's election promises. Absent: USUAL_ELECTION of core/election.ts. */
  readonly election?: ElectionFacts
  /** The outside resource of the workload `leadership` ignores tokens. */
  readonly isUnfenced?: true
  /** What is known from inside; absent where nothing was collected. */
  readonly inside?: InsideEvidence
}

export type InsideEvidence = {
  readonly raft: RaftEvidence
  /** How the system logs a client's request; undefined for what it does not log. */
  readonly logged: (request: ClientRequest) => LoggedWrite | undefined
}

/** Checkers of what is known from inside; asked of every run that has evidence, beside those of its workload. */
export const WHITE_BOX_CHECKERS: readonly string[] = ['settled-linearizability', 'raft-log', 'state-hash']

/**
 * How much a checker may spend before it says unknown: steps of its search, and bytes it holds at once. `signal`: for a limit
 * in time on top, asked during the search; without it the verdict is the same on every machine.
 */
export type Budget = { readonly steps: number; readonly bytes: number; readonly signal?: { readonly aborted: boolean } }

export const DEFAULT_BUDGET: Budget = { steps: 50_000_000, bytes: 1 << 30 }

/** What a watch is given: it holds up clients, so it gives up long before a check would. */
export const WATCH_BUDGET: Budget = { steps: 5_000_000, bytes: 1 << 26 }

/** Checks the guarantee during the run: it gets every op in order, and returns the first violation. */
export type Watch = { note(op: Op): Sighting | undefined }

export type Checker = {
  readonly name: string
  /** One line for `ordeal list checkers`: the guarantee. */
  readonly summary: string
  /** All that `check` may report. Reports, `ordeal list checkers`, the docs and `checkerLaws` read this. */
  readonly anomalies?: DeclaredAnomalies
  /** True, or the reason why this checker has nothing to say about such a run. */
  applies(run: RunFacts): true | string
  /** Never called unless `applies` is true. May throw only for its own mistakes; that makes the verdict unknown. */
  check(history: History, run: RunFacts, budget: Budget): CheckResult
  /**
   * A second decider of all that `check` may call wrong, of another kind: reads the ops themselves, and shares no code with it.
   * Asked only where `check` says invalid (asked-twin.ts), and so of no history that it could not read. Linear, as far as `check` is.
   */
  twin?(history: History, run: RunFacts): readonly RecheckFinding[]
  /** For `--stop-on-violation`; absent where the guarantee is judged only at the end. As `check`, only if `applies`. */
  watch?(run: RunFacts, budget: Budget): Watch
}

/** Of an anomaly, the name that `check` has for it, and the key that it is of. In no order; each once. */
export type RecheckFinding = Pick<Anomaly, 'name' | 'key'>

export type DeclaredAnomalies = { readonly [name: string]: DeclaredAnomaly }

export type DeclaredAnomaly = {
  /** What was seen, as a phrase: 'a read returned a value that no operation wrote'. */
  readonly meaning: string
  /** Heads the report. Absent: the headline that core/anomaly-kinds.ts has for the name. */
  readonly headline?: string
  /** At least one. */
  readonly samples: readonly AnomalySample[]
}

/** A history that has the anomaly, and a similar one that is valid. */
export type AnomalySample = {
  readonly invalid: SampleHistory
  readonly valid: SampleHistory
  /** What the checker needs to know of both. Default: no faults, and a schema with the functions that its samples call. */
  readonly facts?: Partial<RunFacts>
  /** For a white-box checker: the evidence of each history. */
  readonly inside?: { readonly invalid: InsideEvidence; readonly valid: InsideEvidence }
}

/** Each operation ends before the next begins. 'final' marks where the final reads begin. */
export type SampleHistory = readonly (SampleOperation | 'final')[]

export type SampleOperation = {
  readonly f: string
  /** Of the invocation; default null. */
  readonly value?: Json
  /** Of the completion; default `value`. */
  readonly returns?: Json
  /** Default 'ok'. */
  readonly type?: CompletionType
  /** Default 0. */
  readonly process?: number
  /** Default 'k'; null for an operation on the whole system. */
  readonly key?: string | null
  readonly error?: OpError
}

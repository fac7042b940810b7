/**
 * A simulated run that showed a violation is repeated to record the nodes' internal states. These types tell the
 * recorder in advance what went wrong and when, as known from the first run. Times are in nanoseconds since the start
 * of the run.
 */
import type { FaultSummary } from '../../core/results/record.ts'

/** An operation of the witness. */
export type FocusOperation = {
  /** The index of the operation's invocation in the history. */
  readonly op: number
  readonly node?: string
  readonly startNs: number
  /** The time of the completion. It is absent if the operation never completed. */
  readonly endNs?: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The description of the command that the operation writes to the log. It is absent if the operation changed nothing. */
  readonly writes?: string
  /** This is set for a compare-and-set that was refused. Its log entry changes nothing, so the loss of that entry explains nothing. */
  readonly isRefused?: true
  readonly isRead?: true
  /** Set if another operation may have written an identical-looking log entry, as when a client takes the same lock again. */
  readonly isAmbiguous?: true
}

/** A violation that a monitor found. `indexes` holds the indexes of the log entries that it concerns. */
export type FocusFinding = {
  readonly checker: string
  readonly timeNs: number
  readonly nodes: readonly string[]
  /** The node that was handling an event when the monitor saw the violation. */
  readonly node?: string | undefined
  readonly indexes: readonly number[]
  readonly sentence: string
}

/**
 * Formats a violation that a Raft monitor found as a full sentence that begins with the name of the violated property.
 */
export function findingText({ checker, sentence }: FocusFinding): string {
  return `${checker}: ${sentence}${/[.!?]$/.test(sentence) ? '' : '.'}`
}

/** Formats a time as the monitors do, to the microsecond. */
export function timeText(timeNs: number): string {
  const time = `${(Math.abs(timeNs) / 1e9).toFixed(6)} s`
  return timeNs < 0 ? `cluster start-up, ${time} before the run began` : time
}

export type InsideFocus = {
  readonly nodes: readonly string[]
  /** The time at which the violation became visible. */
  readonly violationNs: number
  /** This is set if the violation is that the cluster made no progress. It then becomes visible at the end of the run. */
  readonly isStuck?: true
  /** The operations of the witness, in order of invocation. */
  readonly operations: readonly FocusOperation[]
  /** The findings of the monitors, in order of time. */
  readonly findings: readonly FocusFinding[]
  readonly faults: readonly FaultSummary[]
  /** Describes a log entry's command briefly, such as 'r3=17'. */
  readonly describe: (command: unknown) => string
}

/**
 * The recorder keeps full detail from BEFORE_NS before to AFTER_NS after each time that `instantsOf` returns, such as
 * the start of an operation of the witness.
 */
const BEFORE_NS = 400e6
const AFTER_NS = 150e6

/**
 * Returns the times that matter for explaining a violation, in order and up to the violation: the starts of the
 * witness's operations, the ends of the successful ones, the monitors' findings, and the violation itself.
 */
export function instantsOf({ operations, findings, violationNs }: InsideFocus): readonly number[] {
  const ofOperations = operations.flatMap(({ startNs, endNs, outcome }) =>
    endNs === undefined || outcome !== 'ok' ? [startNs] : [startNs, endNs],
  )
  const all = [...ofOperations, ...findings.map(({ timeNs }) => timeNs), violationNs]
  return [...new Set(all)].filter((timeNs) => timeNs <= violationNs).sort((a, b) => a - b)
}

/**
 * Returns true if the interval from `fromNs` to `toNs` overlaps the window from BEFORE_NS before to AFTER_NS after any
 * of the times in `instants`.
 */
export function isNear(instants: readonly number[], fromNs: number, toNs: number = fromNs): boolean {
  return instants.some((timeNs) => fromNs <= timeNs + AFTER_NS && toNs >= timeNs - BEFORE_NS)
}

/**
 * Defines what it takes to judge the file of a Jepsen or Maelstrom workload whose guarantee is not linearizability. The
 * answers name operations by their lines, since that is how the reader finds them in the file.
 */
import { MalformedHistory, type PairedOperation, type PairedOperations, type Value } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import type { OpCounts } from '../../harness/core/results/record.ts'
import type { Totals } from '../../harness/core/results/totals.ts'
import { concluded, type DamagedOperations, type DamageKind, type Verdict } from '../../harness/core/verdict.ts'

/** An operation of a file, with its key taken out of its values. `call` and `end` order it among the others. */
export type FileOperation = {
  readonly f: string
  readonly key: string | undefined
  readonly asked: Value
  readonly answered: Value | undefined
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly call: number
  /** The position of the completion among the file's events. It is infinite unless the operation succeeded. */
  readonly end: number
  readonly recorded: PairedOperation
}

export type FilePosition = { readonly line: number; readonly column?: number | undefined }

export type FileAnomaly = {
  readonly name: string
  readonly sentence: string
  /** The operations that prove the anomaly, as text, and where each begins in the history file. */
  readonly operations: readonly string[]
  readonly places: readonly FilePosition[]
}

export type FileVerdict = {
  readonly verdict: Verdict
  readonly reason?: string
  readonly doubts?: readonly Doubt[]
  readonly anomalies: readonly FileAnomaly[]
  readonly notes: readonly string[]
  readonly totals?: Totals | undefined
  /** Where the lost, duplicated and stale operations begin in the file. */
  readonly damaged?: readonly (readonly [DamageKind, readonly FilePosition[]])[]
}

export type CountedVerdict = FileVerdict & { readonly counts: OpCounts }

/** The option that raises each limit of a search. */
export const RAN_OUT: { readonly [limit: string]: string } = {
  steps: '--steps',
  bytes: '--memory',
  aborted: '--time-limit',
  deadline: '--time-limit',
}

export type FileWorkload = {
  readonly name: string
  /** The guarantee that is checked, as a phrase that can follow "Checked:". */
  readonly promise: string
  /** The function names (`:f`) that occur in this workload's histories. */
  readonly functions: readonly string[]
  /** Judges the operations, which are in order of invocation. Throws MalformedHistory. */
  judge(operations: readonly FileOperation[], budget: Budget): FileVerdict
}

export function verdictOf(
  anomalies: readonly FileAnomaly[],
  doubt: Doubt | undefined,
  notes: readonly string[] = [],
): FileVerdict {
  if (anomalies.length > 0) return { verdict: 'invalid', anomalies, notes }
  return { ...concluded([], doubt), anomalies, notes }
}

/** Jepsen's set and queue checkers accept the values of failed operations, so their users may never have noticed a wrong `:fail`. */
export function failureNote(f: string): string {
  return `Jepsen's checker accepts the value of a failed ${f}. If the ${f} may have happened, record it as :info.`
}

export function countsOf({ operations, failed }: PairedOperations): OpCounts {
  const ok = operations.reduce((sum, { completion }) => sum + Number(completion !== undefined), 0)
  return { ok, fail: failed.length, info: operations.length - ok }
}

export function notesOnReading({
  isByTime,
  tornLine,
  answersFrom,
}: {
  isByTime?: boolean
  tornLine?: number | undefined
  answersFrom?: string
}): string[] {
  return [
    ...(answersFrom === undefined
      ? []
      : [`The answers of some polls were missing, and are taken from ${answersFrom}.`]),
    ...(isByTime ? ['The lines are not in the order of their times; the times were used.'] : []),
    ...(tornLine === undefined ? [] : [`Line ${tornLine}, the last one, was cut short and is left out.`]),
  ]
}

/** Says where an operation is in the file, such as `lines 7 to 9`. Line 0 marks one that sets up the initial state. */
export function linesText({ line, column = 1 }: FilePosition, end: FilePosition | undefined): string {
  if (line === 0) return 'before the history'
  if (column > 1) return `line ${line} column ${column}`
  return end === undefined || end.line === line ? `line ${line}` : `lines ${line} to ${end.line}`
}

type Events = { readonly invocation: PairedOperation['invocation']; readonly completion?: FilePosition | undefined }

/** Describes an operation, for example as `process 3 (lines 7 to 9)`. */
export function originOf({ recorded: { invocation, completion } }: { readonly recorded: Events }): string {
  const { process, line } = invocation
  const who = line === 0 ? '--initial' : String(process).startsWith('line ') ? 'a client' : `process ${process}`
  return `${who} (${linesText(invocation, completion)})`
}

export function witnessOf(operations: readonly FileOperation[]): Pick<FileAnomaly, 'operations' | 'places'> {
  return { operations: operations.map(operationText), places: operations.map(({ recorded }) => recorded.invocation) }
}

/** `operationAt` returns the file's operation for a checker's index. */
export function damagedPlaces(
  damaged: DamagedOperations,
  operationAt: (index: number) => FileOperation,
): NonNullable<FileVerdict['damaged']> {
  return (['lost', 'duplicated', 'stale'] as const).map((kind) => [
    kind,
    (damaged[kind] ?? []).map((index) => operationAt(index).recorded.invocation),
  ])
}

function operationText(operation: FileOperation): string {
  const { invocation, asked, answered = asked } = operation.recorded
  return `${originOf(operation)}: ${operation.outcome} ${invocation.f} ${JSON.stringify(answered)}`
}

export function notUnderstood({ recorded }: FileOperation, expected: string): MalformedHistory {
  const { invocation, completion = invocation } = recorded
  return new MalformedHistory(
    completion.line,
    `the value of this ${invocation.f} is not ${expected}`,
    completion.column,
  )
}

/** Maps a file's values to natural numbers for the checkers. A natural number stays, and any other value gets a large id. */
export class Numbering {
  /** Values other than natural numbers get ids from this number on, which no test's own values reach. */
  static readonly FIRST = 10 ** 15
  readonly #numbers = new Map<string, number>()
  readonly #texts: string[] = []

  of(value: Value): number {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < Numbering.FIRST) return value
    const text = JSON.stringify(value)
    return this.#numbers.get(text) ?? this.#add(text)
  }

  /** Replaces the numeric ids in a checker's sentence with the file's original values. */
  restore(sentence: string): string {
    return sentence.replaceAll(/\b\d{16}\b/g, (digits) => this.#texts[Number(digits) - Numbering.FIRST] ?? digits)
  }

  #add(text: string): number {
    const number = Numbering.FIRST + this.#texts.length
    this.#texts.push(text)
    this.#numbers.set(text, number)
    return number
  }
}

/** Returns true for an answered read that the test made after its faults had ended and the nodes had time to agree. */
export function isFinalRead({ f, outcome, recorded: { invocation, completion } }: FileOperation): boolean {
  const isMarked = invocation.isFinal === true || completion?.isFinal === true
  return outcome === 'ok' && (f === 'final-read' || (f === 'read' && isMarked))
}

/**
 * The result of checking a history that belongs to no run, whatever its format and its judge. The text, the JSON and the
 * page are all made from it.
 */

import type { Doubt } from '../harness/core/doubts/doubt.ts'
import type { OpCounts } from '../harness/core/results/record.ts'
import type { Totals } from '../harness/core/results/totals.ts'
import type { DamageKind, Verdict } from '../harness/core/verdict.ts'
import type { DrawnTransaction, DrawnWitness } from './isolation-sentences.ts'

/** Names an operation by its line or line:column in the history file, such as '7' or '7:35'. A transaction's name is like 'T7'. */
type OperationName = string

export function nameAt({ line, column = 1 }: { line: number; column?: number | undefined }): OperationName {
  return column === 1 ? String(line) : `${line}:${column}`
}

export type ShownAnomaly = {
  readonly name: string
  readonly sentence: string
  readonly why?: string | undefined
  /** An explanation of the anomaly's name, if its checker provides one. */
  readonly meaning?: string | undefined
  /** `title` and `headline` override the texts that the page would derive from the anomaly's name. */
  readonly title?: string
  readonly headline?: string | undefined
  /** A short heading that the terminal prints instead of the anomaly's name and description, when `proof` already describes it. */
  readonly label?: string
  /** The evidence for the anomaly as lines of text, for output that cannot show a picture. */
  readonly proof: readonly string[]
  readonly operations: readonly OperationName[]
  /** The operation that no order explains, if the checker singles one out. */
  readonly misfit?: OperationName
  readonly transactions?: { readonly witness: DrawnWitness; readonly all: readonly DrawnTransaction[] }
}

/** A linearization of the operations or, for a violation, the longest legal prefix found before the operation `failed`. */
export type LegalOrder<Operation = OperationName> = {
  readonly operations: readonly Operation[]
  readonly states?: () => readonly string[]
  readonly failed?: { readonly operation: Operation; readonly state: string } | undefined
}

/** The part of a result that is known before its anomalies are explained. */
export type FileHead = {
  readonly path: string
  readonly verdict: Verdict
  /** What the history was checked for, such as 'linearizability against the model register'. */
  readonly checked: string
  /** The promised isolation level, or null if none was promised. It is absent unless the history consists of transactions. */
  readonly level?: string | null
  readonly counts: OpCounts
}

/** How the checker interpreted each operation's value: as a transaction, as a [key, value] pair, or as a plain value. */
export type Reading = 'transactions' | 'keyed' | 'plain'

export type CheckedFile = FileHead & {
  /** A check that counts no damage, such as that of an isolation level, has no totals. */
  readonly totals?: Totals | undefined
  /** Returns the operations that the checker names as lost, duplicated or stale. Only the HTML page needs them. */
  damaged?(): readonly (readonly [DamageKind, readonly OperationName[]])[]
  /** The sentences that explain the verdict. */
  readonly reasons: readonly string[]
  /** Why the verdict is unknown, if it is. */
  readonly doubts: readonly Doubt[] | undefined
  /** The anomalies found. If the verdict is not invalid, each is permitted, or violates only an isolation level that was not promised. */
  readonly findings: readonly ShownAnomaly[]
  readonly notes: readonly string[]
  /** This sentence says how the checker was chosen, if no option named it. */
  readonly choice?: string
  /** How the values were interpreted. It is undefined if the file does not consist of Jepsen's operations. */
  readonly reading: Reading | undefined
  /** Computes the linearization orders on demand, since only the HTML page needs them and they may cost another search. */
  orders?(): readonly LegalOrder[]
  /** Shortens a line that a long key or value has made too long for a terminal. */
  shortened(line: string): string
  /** Returns the result as JSON: the checker's own fields, which stay compatible with earlier releases, plus those of `common`. */
  jsonWith(common: object): string
}

export function fileJson({
  path,
  verdict,
  checked,
  counts,
  reasons,
  doubts,
  findings,
  notes,
  jsonWith,
}: CheckedFile): string {
  const anomalies = findings.map(({ name, sentence, operations }) => ({ name, sentence, operations }))
  return jsonWith({ summary: { file: path, verdict, checked, counts, reasons, doubts, anomalies, notes } })
}

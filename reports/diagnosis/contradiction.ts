/**
 * Finds two operations on a register that contradict each other: one shows a new value, and one that began later shows
 * an older value. Most violations of linearizability on registers reduce to such a pair, which is all that a reader
 * needs.
 */
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import {
  type RegisterOperation,
  type RegisterValue,
  registerOperation,
} from '../../harness/core/history/register-values.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { invocationOf, isInvocation, keyNumber } from '../operation-view.ts'

export type Contradiction = {
  /** The operation that shows the newer value. It completed before `later` began. */
  readonly newer: RegisterOperation
  readonly newerValue: RegisterValue
  readonly later: RegisterOperation
  readonly oldValue: RegisterValue
  /**
   * True if the stale value existed before the newer one. Otherwise it was written after the newer value had been lost.
   */
  readonly isOlder: boolean
  /** The time in which the register is known to have held the stale value, before anybody began to replace it. */
  readonly held: { readonly fromNs: number; readonly toNs: number }
}

/** Returns the contradicting pair in the anomaly's witness, or undefined if there is none. */
export function contradictionOf(history: History, anomaly: Anomaly): Contradiction | undefined {
  const invocations = new Set(anomaly.ops.flatMap((index) => invocationOf(history, index) ?? []))
  const operations = [...invocations].flatMap((index) => registerOperation(history, index) ?? [])
  const later = operations.filter(({ saw }) => saw !== undefined).sort((a, b) => b.startNs - a.startNs)[0]
  if (later?.saw === undefined) return undefined
  const oldValue = later.saw
  const newer = operations
    .filter(({ endNs }) => endNs !== undefined && endNs <= later.startNs)
    .filter((operation) => isNewer(shownBy(operation), oldValue))
    .sort((a, b) => revisionOf(b) - revisionOf(a) || (b.endNs ?? 0) - (a.endNs ?? 0))[0]
  const newerValue = newer === undefined ? undefined : shownBy(newer)
  if (newer === undefined || newerValue === undefined) return undefined
  const isOlder = oldValue.value === null || isShown(history, anomaly.key, oldValue, (call) => call < newer.index)
  return { newer, newerValue, later, oldValue, isOlder, held: heldTime(history, anomaly.key, oldValue, newer) }
}

function heldTime(
  history: History,
  key: string | undefined,
  old: RegisterValue,
  newer: RegisterOperation,
): Contradiction['held'] {
  let [fromNs, toNs] = [old.value === null ? 0 : Infinity, newer.startNs]
  for (const operation of operationsOn(history, key, (invocation) => invocation < newer.index)) {
    const { startNs, endNs } = operation
    if (endNs === undefined) continue
    if (shownBy(operation)?.value === old.value) fromNs = Math.min(fromNs, endNs)
    else if (endNs > fromNs && isNewer(shownBy(operation), old)) toNs = Math.min(toNs, startNs)
  }
  return { fromNs, toNs }
}

function shownBy({ wrote, saw }: RegisterOperation): RegisterValue | undefined {
  return wrote ?? saw
}

function revisionOf(operation: RegisterOperation): number {
  return shownBy(operation)?.revision ?? 0
}

function isNewer(value: RegisterValue | undefined, than: RegisterValue): boolean {
  if (value === undefined || value.value === than.value) return false
  return value.revision === undefined || than.revision === undefined || value.revision > than.revision
}

type Filter = (invocation: number) => boolean

/** Returns whether a completed operation read, replaced or wrote the value. */
function isShown(history: History, key: string | undefined, { value }: RegisterValue, counts: Filter): boolean {
  for (const { saw, wrote, replaced } of operationsOn(history, key, counts))
    if (saw?.value === value || replaced === value || wrote?.value === value) return true
  return false
}

function* operationsOn(history: History, key: string | undefined, counts: Filter): Generator<RegisterOperation> {
  const wanted = keyNumber(history, key)
  for (let index = 0; index < history.length; index++) {
    const completion = history.columns.pair[index] as number
    if (!isInvocation(history, index) || completion === NO_PAIR || !counts(index)) continue
    if (wanted !== undefined && history.columns.key[index] !== wanted) continue
    const operation = registerOperation(history, index)
    if (operation !== undefined) yield operation
  }
}

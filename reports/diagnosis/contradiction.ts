/**
 * Two operations on a register that contradict each other: one shows what the value had become, and one that began later shows
 * something older. Most violations of linearizability on registers come down to such a pair, and a reader needs no more.
 */
import type { History } from '../../harness/core/history/history.ts'
import { NO_PAIR } from '../../harness/core/history/history.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { invocationOf, isInvocation, keyNumber } from '../operation-view.ts'
import { type RegisterOperation, type RegisterValue, registerOperation } from './register-values.ts'

export type Contradiction = {
  /** Completed before the other began, and shows the newer value. */
  readonly newer: RegisterOperation
  readonly newerValue: RegisterValue
  readonly later: RegisterOperation
  readonly oldValue: RegisterValue
  /** The old value was there before the newer one; else it was written after that was lost. */
  readonly isOlder: boolean
  /** No operation that began after `later` shows the newer value again. */
  readonly isGone: boolean
}

/** Undefined where the witness is no such pair. */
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
  const isGone = !isShown(history, anomaly.key, newerValue, later.index + 1, history.length)
  const isOlder = oldValue.value === null || isShown(history, anomaly.key, oldValue, 0, newer.index)
  return { newer, newerValue, later, oldValue, isOlder, isGone }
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

/** Whether an operation that was begun between these indexes, and answered, shows the value. */
function isShown(
  history: History,
  key: string | undefined,
  { value }: RegisterValue,
  from: number,
  to: number,
): boolean {
  const wanted = keyNumber(history, key)
  for (let index = from; index < to; index++) {
    if (!isInvocation(history, index) || history.columns.pair[index] === NO_PAIR) continue
    if (wanted !== undefined && history.columns.key[index] !== wanted) continue
    const { saw, wrote } = registerOperation(history, index) ?? {}
    if (saw?.value === value || wrote?.value === value) return true
  }
  return false
}

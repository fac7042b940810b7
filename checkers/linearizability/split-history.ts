/**
 * Splits a history into the operations of each key. Keys are independent objects, so each may be checked alone
 * (locality: Herlihy & Wing, TOPLAS 1990).
 */

import type { Scalar } from 'porcupine-ts'
import {
  type History,
  NO_NAME,
  type Operation as RecordedOperation,
  valueAt,
} from '../../harness/core/history/history.ts'
import type { Json } from '../../harness/core/json.ts'
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'

/** Either the keys in order of first invocation, or a description of the first operation that the model cannot read. */
export type SplitHistory =
  | { readonly type: 'keys'; readonly keys: readonly KeyHistory[]; readonly operationsLeftOut: number }
  | { readonly type: 'problem'; readonly problem: string }

type Growing = { key: string | undefined; operations: KeyOperation[]; failedValues: Map<Scalar | null, number> }

/** Splits the history by key. Operations whose function is in `leftOut` are outside the model and are skipped. */
export function splitHistory(history: History, model: HistoryModel, leftOut: ReadonlySet<string>): SplitHistory {
  const { columns } = history
  const byKey = new Map<number | string, Growing>()
  let operationsLeftOut = 0
  for (const operation of history.operations()) {
    const { invocation, completion, outcome } = operation
    const f = columns.functions[columns.f[invocation] as number] as string
    if (leftOut.has(f)) {
      operationsLeftOut++
      continue
    }
    const asked = valueAt(columns.value, invocation) as Json
    const process = columns.process[invocation] as number
    const translation = model.translate(f, asked, okValue(history, operation), process)
    if (translation.type === 'problem') return { type: 'problem', problem: `op ${invocation}: ${translation.problem}` }
    if (translation.type === 'refused') continue
    const { input } = translation
    const keyHistory = keyOf(history, invocation, translation.key, byKey)
    if (outcome === 'fail') {
      const value = model.effect?.(input, undefined).writes?.value ?? null
      if (!keyHistory.failedValues.has(value)) keyHistory.failedValues.set(value, invocation)
    } else if (outcome === 'info' || completion === undefined) keyHistory.operations.push({ input, call: invocation })
    else keyHistory.operations.push({ input, output: translation.output, call: invocation, return: completion })
  }
  return { type: 'keys', keys: [...byKey.values()], operationsLeftOut }
}

function okValue({ columns }: History, { completion, outcome }: RecordedOperation): Json | undefined {
  return outcome === 'ok' && completion !== undefined ? valueAt(columns.value, completion) : undefined
}

/**
 * Finds or creates the entry of `byKey` that collects the operations on this operation's key. `named` is a key given in
 * the operation's value, and takes precedence over the op's `key` field.
 */
function keyOf(
  { columns }: History,
  invocation: number,
  named: string | undefined,
  byKey: Map<number | string, Growing>,
): Growing {
  const id = named ?? (columns.key[invocation] as number)
  const known = byKey.get(id)
  if (known !== undefined) return known
  const key = typeof id === 'string' ? id : id === NO_NAME ? undefined : columns.keys[id]
  const fresh = { key, operations: [], failedValues: new Map<Scalar | null, number>() }
  byKey.set(id, fresh)
  return fresh
}

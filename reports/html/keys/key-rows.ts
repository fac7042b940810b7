/** The operations of one key as the page's script reads them: in columns of small numbers, which compress well. */
import type { History } from '../../../harness/core/history/history.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { registerOperation } from '../../diagnosis/register-values.ts'
import { type OperationView, operationsOf, operationView } from '../../operation-view.ts'
import { clipped, visibleLine } from '../../visible.ts'
import { MOST_WITNESS_OPERATIONS } from '../witness-window.ts'

const MOST_ANOMALIES = 50
const VALUE_LENGTH = 120

export type KeyRows = {
  /** The time since the invocation in the row above. */
  readonly gapUs: readonly number[]
  /** Null if the operation never completed. */
  readonly tookUs: readonly (number | null)[]
  readonly process: readonly number[]
  readonly node: readonly string[]
  readonly outcome: readonly string[]
  readonly asked: readonly string[]
  readonly result: readonly string[]
  /** The answer so many rows above shows the state before this operation; 0 if none does. */
  readonly before: readonly number[]
  readonly witnesses: readonly { readonly rows: readonly number[]; readonly sentence: string }[]
}

export function keyRows(history: History, invocations: readonly number[], anomalies: readonly Anomaly[]): KeyRows {
  const all = invocations.map((index) => operationView(history, index, VALUE_LENGTH))
  const us = (timeNs = 0) => Math.round(timeNs / 1000)
  return {
    gapUs: all.map(({ startNs }, i) => us(startNs) - us(all[i - 1]?.startNs)),
    tookUs: all.map(({ startNs, endNs }) => (endNs === undefined ? null : us(endNs) - us(startNs))),
    process: all.map(({ process }) => process),
    node: all.map(({ node = '' }) => clipped(visibleLine(node), 40)),
    outcome: all.map(({ outcome }) => (outcome === 'info' ? 'unknown' : outcome)),
    asked: all.map(({ asked }) => asked),
    result: all.map(({ result }) => result),
    before: statesBefore(history, all),
    witnesses: anomalies.slice(0, MOST_ANOMALIES).map(({ ops, sentence }) => ({
      rows: operationsOf(history, ops, MOST_WITNESS_OPERATIONS).operations.map(({ index }) =>
        invocations.indexOf(index),
      ),
      sentence: clipped(visibleLine(sentence), 600),
    })),
  }
}

/** Among the answers that came before each operation began: the one with the highest revision, or else the last one. */
function statesBefore(history: History, operations: readonly OperationView[]): readonly number[] {
  const answers = operations
    .flatMap(({ index, outcome }, row) => {
      if (outcome !== 'ok') return []
      const { wrote, saw } = registerOperation(history, index) ?? {}
      return [{ row, completion: history.columns.pair[index] as number, revision: (wrote ?? saw)?.revision }]
    })
    .sort((a, b) => b.completion - a.completion)
  const hasRevisions = answers.every(({ revision }) => revision !== undefined)
  let newest: (typeof answers)[number] | undefined
  return operations.map(({ index }, row) => {
    while ((answers.at(-1)?.completion ?? index) < index) {
      const answer = answers.pop()
      if (!hasRevisions || (answer?.revision ?? 0) > (newest?.revision ?? -1)) newest = answer
    }
    return newest === undefined ? 0 : row - newest.row
  })
}

/** Lays out the operations on one key for the page's script, in columns of small numbers that compress well. */
import type { History } from '../../../harness/core/history/history.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { registerOperation } from '../../diagnosis/register-values.ts'
import { type OperationView, operationsOf, operationView } from '../../operation-view.ts'
import { clipped, visibleLine } from '../../visible.ts'
import { MOST_WITNESS_OPERATIONS } from '../witness-window.ts'

const MOST_ANOMALIES = 50
const VALUE_LENGTH = 120

export type KeyRows = {
  /** The time from the previous row's invocation to this row's invocation. */
  readonly gapUs: readonly number[]
  /** The duration of each operation, or null if the operation never completed. */
  readonly tookUs: readonly (number | null)[]
  readonly process: readonly number[]
  readonly node: readonly string[]
  readonly outcome: readonly string[]
  readonly asked: readonly string[]
  readonly result: readonly string[]
  /**
   * For each operation, the distance in rows to the earlier answer that shows the state before it, or 0 if there is no
   * such answer.
   */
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

/**
 * For each operation, finds the answer that shows the state before it. Among the ok answers that arrived before the
 * operation began, that is the one with the highest revision, or the latest one if there are no revisions.
 */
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

/** Finds an element that was appended once and that a read of the list shows twice, as after a log is replayed over a newer snapshot. */
import type { History } from '../../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../../operation-text.ts'
import type { KeyHistory } from '../history-model.ts'
import { subject } from './sentences.ts'

export function duplicateElement(history: History, { key, operations }: KeyHistory): KnownAnomaly | undefined {
  const appends = Map.groupBy(operations, ({ input }): unknown => (input.f === 'append' ? input.value : undefined))
  for (const { input, output, call } of operations) {
    if (input.f !== 'read' || !Array.isArray(output) || new Set(output).size === output.length) continue
    for (const [element, { length }] of Map.groupBy(output, (each) => each)) {
      const [append, another] = appends.get(element) ?? []
      if (length === 1 || append === undefined || another !== undefined) continue
      return {
        name: 'duplicate-element',
        formerName: 'nonlinearizable',
        sentence:
          `${subject(key, 'list')}: ${JSON.stringify(element)} was appended once, by ${whoWhen(history, append.call)}, ` +
          `but a read by ${whoWhen(history, call)} shows it ${length === 2 ? 'twice' : `${length} times`}`,
        ops: opsOf(history, [append.call, call]),
        ...(key !== undefined && { key }),
      }
    }
  }
  return undefined
}

/**
 * Rewrites the operations of a register with revisions in words, because nobody can guess that [118, 117] is the value
 * 117 at revision 118.
 */
import type { History } from '../../harness/core/history/history.ts'
import { registerOperation } from '../../harness/core/history/register-values.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { value, withQuotedValues } from '../format.ts'
import type { OperationView } from '../operation-view.ts'
import type { WitnessWindow } from './witness-window.ts'

/** Returns a function that rewrites an operation. In a run of any other model it changes nothing. */
export function plainWords({ results }: RunRecord, history: History): (operation: OperationView) => OperationView {
  if (!results.some(({ stats }) => stats['model'] === 'versioned-register')) return (operation) => operation
  return (operation) => {
    const asked = withQuotedValues(operation.asked)
    const { wrote, saw } = (operation.outcome === 'ok' && registerOperation(history, operation.index)) || {}
    const version = wrote ?? saw
    if (version?.revision === undefined) return { ...operation, asked }
    const seen = version.value === null ? 'no value' : withQuotedValues(value(version.value, 48))
    const answer = wrote === undefined ? `${operation.f === 'cas' ? 'refused, saw ' : ''}${seen}` : 'ok'
    return { ...operation, asked, result: `${answer} (revision ${version.revision})` }
  }
}

export function plainWindow(window: WitnessWindow, record: RunRecord, history: History): WitnessWindow {
  const plain = plainWords(record, history)
  return {
    ...window,
    operations: window.operations.map(plain),
    lanes: window.lanes.map((lane) => ({
      ...lane,
      witness: lane.witness.map(({ operation, number }) => ({ operation: plain(operation), number })),
      context: lane.context.map(plain),
    })),
  }
}

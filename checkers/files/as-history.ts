/** Gives the operations of a file to one of ordeal's checkers, as if a run had recorded them. */
import type { Budget, Checker } from '../../harness/contracts/checker.ts'
import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import { History } from '../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'
import type { Json } from '../../harness/core/json.ts'
import { totalsOf } from '../../harness/core/results/totals.ts'
import { unknownIfRecheckDisagrees } from '../checker-recheck.ts'
import {
  damagedPlaces,
  type FileAnomaly,
  type FileOperation,
  type FileVerdict,
  type Numbering,
  originOf,
  witnessOf,
} from './workload.ts'

/** An operation of a file, with the function and the values that the checker expects. */
export type Reworded = {
  readonly of: FileOperation
  readonly f: string
  readonly asked: Json
  readonly answered?: Json
}

export type Checked = {
  readonly anomalies: readonly FileAnomaly[]
  /** The reason why the checker has no verdict. */
  readonly doubt: Doubt | undefined
  /** Adds the checker's totals and its damaged operations to the verdict that the file gets in the end. */
  withTotals(judged: FileVerdict): FileVerdict
}

export function checkedBy(
  checker: Checker,
  operations: readonly Reworded[],
  values: Numbering,
  budget: Budget,
): Checked {
  // Each operation gets its own process, since an imported history may reuse a process after an `info`. A failed
  // operation completes at its invocation, because the file does not say when it failed and no checker needs that.
  const events = operations
    .flatMap(({ of, f, asked, answered = asked }, nth) => {
      const common = { of, f, process: nth }
      const invocation = { ...common, type: 'invoke', value: asked, at: of.call } as const
      if (of.outcome === 'info') return [invocation]
      return [invocation, { ...common, type: of.outcome, value: answered, at: of.outcome === 'ok' ? of.end : of.call }]
    })
    .sort((a, b) => a.at - b.at || Number(b.type === 'invoke') - Number(a.type === 'invoke'))
  const builder = new HistoryBuilder()
  for (const [index, { of, f, process, type, value }] of events.entries())
    builder.add({ index, time: index, process, type, f, value, ...(of.key === undefined ? {} : { key: of.key }) })
  const operationAt = (index: number) => events[index]?.of as FileOperation
  const history = new History({ ...builder.finish().columns, origin: (index) => originOf(operationAt(index)) })
  const run = { schema: {}, requestedFaults: [], expectsFinalPhase: false }
  const result = unknownIfRecheckDisagrees(checker, checker.check(history, run, budget), history, run)
  return {
    anomalies: result.anomalies.map(({ name, sentence, ops }) => ({
      name,
      sentence: values.restore(sentence),
      ...witnessOf([...new Set(ops.map(operationAt))]),
    })),
    doubt: result.doubts?.[0],
    withTotals: (judged) => {
      const results = [{ ...result, anomalies: judged.anomalies.map((each) => ({ ...each, ops: [] })) }]
      const totals = totalsOf({ results, verdict: judged.verdict, counts: { byFunction: {} } })
      return { ...judged, totals, damaged: damagedPlaces(result.damaged ?? {}, operationAt) }
    },
  }
}

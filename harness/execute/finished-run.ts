import { recheckResults } from '../../checkers/recheck.ts'
import type { History } from '../core/history/history.ts'
import type { RunRecord } from '../core/results/record.ts'
import { runFacts } from '../run/run-facts.ts'
import { workloadNamed } from '../workloads/index.ts'

/** A run that has reached its verdict. */
export type FinishedRun = {
  /** The verdict and all figures. If the verdict is invalid, `confirmation` says whether independent checkers agree. */
  readonly record: RunRecord
  readonly history: History
  /** The folder that holds the files of the run. */
  readonly directory: string
}

/**
 * If the verdict is invalid, runs independent second checkers on the history, and adds to the record whether they
 * confirm the anomalies. Other records stay as they are.
 */
export function withRecheck(record: RunRecord, history: History): RunRecord {
  if (record.verdict !== 'invalid') return record
  const { scenario, results } = record
  const facts = runFacts(scenario, workloadNamed(scenario.workload))
  return { ...record, confirmation: { twin: recheckResults(history, facts, results) } }
}

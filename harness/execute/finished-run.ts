import { recheckResults } from '../../checkers/recheck.ts'
import type { History } from '../core/history/history.ts'
import type { RunRecord } from '../core/results/record.ts'
import { runFacts } from '../run/run-facts.ts'
import { workloadNamed } from '../workloads/index.ts'

/** A run that has reached its verdict. */
export type FinishedRun = {
  /** The record holds the verdict and all figures. If the verdict is invalid, `confirmation` holds the recheck. */
  readonly record: RunRecord
  readonly history: History
  /** The folder that holds the files of the run. */
  readonly directory: string
}

/** Has independent checkers recheck an invalid record, and adds their answers to it. Other records stay as they are. */
export function withRecheck(record: RunRecord, history: History): RunRecord {
  if (record.verdict !== 'invalid') return record
  const { scenario, results } = record
  const facts = runFacts(scenario, workloadNamed(scenario.workload))
  return { ...record, confirmation: { twin: recheckResults(history, facts, results) } }
}

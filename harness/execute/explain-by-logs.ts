/** What happened inside real nodes shows only in their files. This explains a verdict, and does not change it. */
import { summarizeLogs } from '../../checkers/raft/summarize-logs.ts'
import { leadAnomaly } from '../core/results/lead-anomaly.ts'
import type { Findings } from '../run/judge/judge.ts'
import type { CheckedHistory } from '../run/run-scenario.ts'

/** Adds a summary of the Raft logs that were copied from real nodes. */
export function explainByLogs({ findings, facts, history }: CheckedHistory): Findings {
  const anomalies = findings.results.flatMap((result) => result.anomalies)
  const finalLogs = facts.inside && summarizeLogs(facts.inside, history, leadAnomaly(anomalies))
  return { ...findings, ...(finalLogs && { finalLogs }) }
}

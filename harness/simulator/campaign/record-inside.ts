/**
 * Records what happened inside the nodes, for the report of an invalid run. To do so, it repeats the case with a
 * recorder attached.
 */
import { EARLY_MONITORS, type RaftFinding } from '../../../checkers/raft/monitor/monitor.ts'
import type { Case } from '../../core/case.ts'
import type { InsideRecord } from '../../core/results/inside-record.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { FocusFinding } from '../trace/focus.ts'
import { focusOfRecord } from '../trace/focus-of-record.ts'
import { InsideRecorder } from '../trace/inside-recorder.ts'
import type { CaseParts } from './case-parts.ts'
import { type CaseRun, runCase } from './run-case.ts'

/** Returns undefined if the run has no violation, or if the system does not use Raft. */
export function recordInside(
  planned: Case,
  run: CaseRun,
  record: RunRecord,
  parts: CaseParts,
): InsideRecord | undefined {
  const { raft } = parts.system
  if (raft === undefined) return undefined
  const { startUs } = run.cluster
  const findings = explaining(run.monitor.findings, record).map(focusFinding)
  const focus = focusOfRecord(record, run.history, findings, raft)
  if (focus === undefined) return undefined
  const recorder = new InsideRecorder(raft, focus, startUs)
  const again = runCase(planned, { ...parts, observe: recorder })
  return recorder.finish(again.result.simulatedNs)
}

/** Drops findings of broken Raft rules that seldom cause harm, if a client anomaly or a more serious finding explains the failure. */
function explaining(findings: readonly RaftFinding[], { results }: RunRecord): readonly RaftFinding[] {
  const harms = findings.filter(({ checker }) => !EARLY_MONITORS.some((name) => name === checker))
  const hasWitness = results.some(({ anomalies }) => anomalies.some(({ ops }) => ops.length > 0))
  return hasWitness || harms.length > 0 ? harms : findings
}

export function focusFinding({ checker, timeUs, places, sentence }: RaftFinding): FocusFinding {
  return {
    checker,
    timeNs: timeUs * 1000,
    nodes: [...new Set(places.map(({ node }) => node))],
    node: places.at(-1)?.node,
    indexes: [...new Set(places.flatMap(({ index }) => index ?? []))],
    sentence,
  }
}

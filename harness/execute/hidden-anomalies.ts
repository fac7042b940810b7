/** Adds the anomalies that others hide to each kind of result, before `known` or a baseline can excuse it. */
import { withHiddenAnomalies } from '../../checkers/compose.ts'
import type { RunFacts } from '../contracts/checker.ts'
import type { Case } from '../core/case.ts'
import type { History } from '../core/history/history.ts'
import type { RunRecord } from '../core/results/record.ts'
import { whyNotRecovered } from '../run/judge/judge.ts'
import { factsOfRun } from '../run/judge/run-facts.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import type { CaseParts } from '../simulator/campaign/case-parts.ts'
import type { CaseRun } from '../simulator/campaign/run-case.ts'
import type { FinishedRun } from './finished-run.ts'

export function withHiddenInRun({ record, history }: FinishedRun, run: PreparedRun): RunRecord {
  const facts = factsOfRun(
    { ...run, scenario: record.scenario },
    whyNotRecovered(record),
    record.declared?.inForce?.readBack,
  )
  return withHiddenInRecord(record, history, facts)
}

export function withHiddenInRecord(record: RunRecord, history: History, facts: RunFacts): RunRecord {
  // The closing phase settles the question of losses only if one of the workload's checkers has counted them.
  const isCounted = record.closing !== undefined && record.results.some(({ totals }) => totals?.lost !== undefined)
  return withHiddenAnomalies(record, { ...facts, hasClosingPhase: isCounted || undefined }, () => history)
}

export function withHiddenInCase(
  { result, history }: CaseRun,
  drawn: Case,
  { system, workload }: CaseParts,
): CaseRun['result'] {
  const { schema, model } = workload
  const isolation = system.isolation?.(drawn.settings)
  const facts = {
    schema,
    ...(model && { model }),
    ...(isolation && { isolation }),
    requestedFaults: [],
    expectsFinalPhase: drawn.finalReads,
    hasOneLog: system.hasOneLog,
  }
  return withHiddenAnomalies(result, facts, () => history)
}

/**
 * Converts a finished case into the scenario and record that reports need. The scenario is only descriptive: running it
 * with its seed would not reproduce the operations and faults of the case.
 */
import type { Case } from '../../core/case.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { SCENARIO_FORMAT, type Scenario } from '../../core/scenario.ts'
import { judge, withInside } from '../../run/judge/judge.ts'
import type { CaseRun } from './run-case.ts'

const NS_PER_MS = 1_000_000

/** `name` is the name of the folder that holds the run's files. */
export function scenarioOf(planned: Case, name: string): Scenario {
  const { system, settings, nodes, workload, faults, clients, operations, timeNs, deadlineMs, seed } = planned
  const aimed = planned.aimed?.flatMap(({ strikes }) => strikes.map(({ family }) => family)) ?? []
  const families = [...new Set([...faults.map(({ fault }) => fault.type), ...aimed])].sort()
  return {
    format: SCENARIO_FORMAT,
    name,
    system,
    settings: { ...settings },
    nodes,
    workload,
    nemeses: families.map((family) => ({ family })),
    concurrency: clients.length,
    rate: Math.max(0.001, Math.round((operations.length / timeNs) * 1e12) / 1000),
    timeMs: Math.max(1, Math.ceil(timeNs / NS_PER_MS)),
    deadlineMs,
    seed,
  }
}

/** Returns a name such as 'raft-kv-campaign', or 'raft-kv-BUG' if a deliberate bug is enabled. */
export function campaignName({ system, settings }: Pick<Case, 'system' | 'settings'>): string {
  const bug = settings['bug'] ?? 'none'
  return `${system}-${bug === 'none' ? 'campaign' : bug}`
}

export function recordOf(
  planned: Case,
  name: string,
  { result, history }: Pick<CaseRun, 'result' | 'history'>,
  circumstances: Pick<RunRecord, 'versions' | 'startedAt' | 'replay' | 'inside'>,
): RunRecord {
  const { inside, ...common } = circumstances
  const record = judge(scenarioOf(planned, name), history, result.results, { ...common, leftOut: [] })
  return inside === undefined ? record : withInside(record, inside)
}

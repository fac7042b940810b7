/**
 * Judges a history file that belongs to no run. Its system, its faults and its end are unknown, so only what
 * the history shows by itself is judged.
 */

import { basename } from 'node:path'
import { compose } from '../../../checkers/compose.ts'
import { CHECKERS, modelNamed } from '../../../checkers/index.ts'
import { findModel } from '../../../checkers/linearizability/models/index.ts'
import { splitHistory } from '../../../checkers/linearizability/split-history.ts'
import { noWriteDoubt, showsWrite } from '../../../checkers/no-writes.ts'
import { type Budget, DEFAULT_BUDGET, FOR_WEAK_READS } from '../../contracts/checker.ts'
import { type History, NEMESIS } from '../../core/history/history.ts'
import { quoted } from '../../core/replay-command.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { SCENARIO_FORMAT, type Scenario } from '../../core/scenario.ts'
import { type CheckResult, concluded } from '../../core/verdict.ts'
import { judge } from '../../run/judge/judge.ts'

export function recordOfHistory(
  path: string,
  history: History,
  model: string | undefined,
  only: readonly string[] = usualCheckers(),
  budget: Budget = DEFAULT_BUDGET,
  leftOut: readonly string[] = [],
): RunRecord {
  if (model !== undefined) modelNamed(model)
  const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: false, ...(model === undefined ? {} : { model }) }
  const results = compose(only, history, facts, budget).map((result) => unknownWithoutWrite(result, history))
  return judge(placeholderScenario(path, history, model), history, results, {
    versions: {},
    startedAt: 'unknown',
    leftOut,
    replay: `ordeal check ${quoted(path)}${model === undefined ? '' : ` --model ${model}`}`,
  })
}

/** Leaves out the weaker substitutes for `linearizability`. They would add nothing, and would make every file without final reads unknown. */
function usualCheckers(): readonly string[] {
  return CHECKERS.flatMap(({ name }) => (FOR_WEAK_READS.includes(name) ? [] : name))
}

/** Makes a valid result unknown if no write took effect. A file names no workload, so the model decides which operations are writes. */
function unknownWithoutWrite(result: CheckResult, history: History): CheckResult {
  const { model: name } = result.stats
  const historyModel = typeof name === 'string' ? findModel(name) : undefined
  if (result.verdict !== 'valid' || historyModel === undefined) return result
  const { model } = historyModel
  const split = splitHistory(history, historyModel, new Set())
  if (split.type !== 'keys' || split.keys.some(({ operations }) => showsWrite({ model, operations }))) return result
  const counts = { ok: 0, fail: 0, info: 0 }
  for (const { outcome } of history.operations()) counts[outcome]++
  return { ...result, ...concluded([], noWriteDoubt(counts)) }
}

/** Every record needs a scenario, so this function makes a placeholder for a history that belongs to no run. */
function placeholderScenario(path: string, history: History, model: string | undefined): Scenario {
  const { process, nodes, time } = history.columns
  const clients = new Set(process)
  clients.delete(NEMESIS)
  return {
    format: SCENARIO_FORMAT,
    name: basename(path),
    system: 'foreign',
    settings: {},
    nodes: Math.max(1, nodes.length),
    workload: model ?? 'foreign',
    nemeses: [],
    concurrency: Math.max(1, clients.size),
    rate: 1,
    timeMs: Math.max(1, Math.round((time[history.length - 1] ?? 0) / 1e6)),
    deadlineMs: 1,
    seed: 0,
  }
}

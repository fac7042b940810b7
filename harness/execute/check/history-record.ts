/**
 * Judges and prints a history file that belongs to no run. Its system, its faults and its end are unknown, so only what
 * the history shows by itself is judged.
 */

import { basename } from 'node:path'
import { styleText } from 'node:util'
import { compose } from '../../../checkers/compose.ts'
import { shortened } from '../../../checkers/history-file.ts'
import { CHECKERS, modelNamed } from '../../../checkers/index.ts'
import { anomaliesOf, outcomeOf, reasonsOf, VERDICT_SYMBOL } from '../../../reports/run-sentences.ts'
import { witnessLines } from '../../../reports/text/witness.ts'
import { visibleLine } from '../../../reports/visible.ts'
import { type Budget, DEFAULT_BUDGET } from '../../contracts/checker.ts'
import { type History, NEMESIS } from '../../core/history/history.ts'
import { quoted } from '../../core/replay-command.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { SCENARIO_FORMAT, type Scenario } from '../../core/scenario.ts'
import { judge } from '../../run/judge/judge.ts'

const WITNESSES_MAX = 3

export function recordOfHistory(
  path: string,
  history: History,
  model: string | undefined,
  only: readonly string[] = CHECKERS.map((checker) => checker.name),
  budget: Budget = DEFAULT_BUDGET,
  leftOut: readonly string[] = [],
): RunRecord {
  if (model !== undefined) modelNamed(model)
  const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: false, ...(model === undefined ? {} : { model }) }
  return judge(placeholderScenario(path, history, model), history, compose(only, history, facts, budget), {
    versions: {},
    startedAt: 'unknown',
    leftOut,
    replay: `ordeal check ${quoted(path)}${model === undefined ? '' : ` --model ${model}`}`,
  })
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

const COLOUR = { good: 'green', bad: 'red', doubtful: 'yellow' } as const

export function historyFileText(path: string, record: RunRecord, history: History, colour: boolean): string {
  const { ok, fail, info } = record.counts.all
  const label = `${VERDICT_SYMBOL[record.verdict]} ${record.verdict.toUpperCase()}`
  const headline = colour ? styleText(['bold', COLOUR[outcomeOf(record)]], label, { validateStream: false }) : label
  const results = record.results.map(({ checker, verdict, reason }) => {
    return visibleLine(`  ${checker}: ${verdict}${reason === undefined ? '' : ` (${reason})`}`)
  })
  const anomalies = anomaliesOf(record).slice(0, WITNESSES_MAX)
  return [
    `${headline}  ${visibleLine(path)}: ${ok} operations ok, ${fail} fail, ${info} unknown`,
    ...anomalies.flatMap(({ checker, anomaly }) => [
      visibleLine(`Broken: ${checker}, by a ${anomaly.name}`),
      visibleLine(`  ${shortened(anomaly.sentence)}`),
      ...witnessLines(record, history, anomaly).map((line) => visibleLine(shortened(line))),
      ...(anomaly.name === 'garbage-read' ? ['  If the value was there at first, say so by --initial.'] : []),
    ]),
    ...reasonsOf(record).map((reason) => visibleLine(`  - ${reason}`)),
    ...results,
    '',
  ].join('\n')
}

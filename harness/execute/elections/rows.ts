/**
 * Builds the rows of the table that `ordeal elections` prints. Each run gives one row, and the rows of several seeds
 * can be summed.
 */
import { overallVerdict } from '../../../checkers/compose.ts'
import { added } from '../../../checkers/figures.ts'
import { doubtsOf } from '../../core/doubts/doubt.ts'
import { figuresOf, type LeadershipFigures } from '../../core/election.ts'
import { replayCommand } from '../../core/replay-command.ts'
import type { ElectionRow, Example } from '../../core/results/election-table.ts'
import type { Scenario } from '../../core/scenario.ts'
import type { Anomaly, CheckResult } from '../../core/verdict.ts'

export function rowOfRun(scenario: Scenario, faults: string, results: readonly CheckResult[]): ElectionRow {
  const { system, image, version = image, seed } = scenario
  const command = replayCommand(scenario)
  const example = ({ name, sentence }: Anomaly): Example => ({ name, sentence, command })
  const figures = figuresOf(results)
  const doubt = results.find(({ verdict }) => verdict === 'unknown')
  return {
    system,
    ...(version !== undefined && { version }),
    faults,
    runs: { valid: 0, invalid: 0, unknown: 0, [overallVerdict(results)]: 1 },
    ...(figures && { figures }),
    violations: results.flatMap(({ anomalies }) => anomalies.map(example)),
    allowed: results.flatMap(({ allowed = [] }) => allowed.map(example)),
    ...(doubt && { reason: `seed ${seed}: ${doubt.reason}`, doubts: doubtsOf({ results }) }),
    command,
  }
}

export function sumOfRows(a: ElectionRow, b: ElectionRow): ElectionRow {
  return {
    ...b,
    ...a,
    runs: added(a.runs, b.runs) as ElectionRow['runs'],
    ...(a.figures && b.figures && { figures: sumOfFigures(a.figures, b.figures) }),
    violations: firstOfEach(a.violations, b.violations),
    allowed: firstOfEach(a.allowed, b.allowed),
  }
}

function sumOfFigures(a: LeadershipFigures, b: LeadershipFigures): LeadershipFigures {
  const gaps = [a, b].flatMap(({ longestCommitGapMs }) => longestCommitGapMs ?? [])
  return {
    ...a,
    ...added(a, b),
    longestLeaderlessMs: Math.max(a.longestLeaderlessMs, b.longestLeaderlessMs),
    ...(gaps.length > 0 && { longestCommitGapMs: Math.max(...gaps) }),
  }
}

function firstOfEach(known: readonly Example[], more: readonly Example[]): readonly Example[] {
  return [...known, ...more.filter(({ name }) => !known.some((each) => each.name === name))]
}

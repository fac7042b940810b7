/** Judges a stored run again, which needs no engine. */

import { BUILT_IN_CHECKERS } from '../../checkers/index.ts'
import { unrecordedFamilies } from '../../nemesis/own-families.ts'
import { withQuotes } from '../../reports/quote-logs.ts'
import { knownSystem } from '../../systems/lookup.ts'
import { type Budget, WHITE_BOX_CHECKERS } from '../contracts/checker.ts'
import type { System } from '../contracts/system.ts'
import { shownHistory } from '../core/history/before-closing.ts'
import type { History } from '../core/history/history.ts'
import { repeatCommand } from '../core/replay-command.ts'
import type { RunCircumstances, RunRecord } from '../core/results/record.ts'
import { expectedToJudge } from '../core/verdict.ts'
import { insideFacts } from '../run/judge/inside.ts'
import { circumstancesOf, makeRecord } from '../run/judge/judge.ts'
import { faultSummaries } from '../run/judge/summary.ts'
import { judgeHistory } from '../run/judge-history.ts'
import type { StoredRun } from '../run/store/reader.ts'
import { workloadNamed } from '../workloads/index.ts'
import { BROKER_CHECKER, budgetOf, checkersOf, checkRun, raftLogOf } from './checkers-of-run.ts'
import { displayPath } from './display-path.ts'
import { withBlame } from './finished-run.ts'

/** Judges a stored run with this version of ordeal. It uses the checkers in `only`, or else those of the workload. */
export function judgeAgain(
  run: StoredRun,
  history: History,
  only?: readonly string[],
  budget: Budget = budgetOf(run.scenario),
  system: System | undefined = knownSystem(run.scenario.system),
): RunRecord {
  const { scenario, record } = run
  const workload = workloadNamed(scenario.workload)
  // The system is undefined if its plugin is not loaded.
  const { raftLog } = system === undefined ? {} : raftLogOf(system, workload)
  // The nodes' logs are read only if a checker may need them, because decoding them can take longer than the check.
  const reader = only === undefined || only.some(mayUseEvidence) ? raftLog : undefined
  const circumstances = record === undefined ? ofInterrupted(run) : circumstancesOf(record)
  const ownFamilies = record === undefined ? unrecordedFamilies(faultSummaries(history)) : record.ownFamilies
  const inside = insideFacts(run.directory, scenario, reader, history, ownFamilies)
  const seen = { ...inside, ownFamilies, circumstances, record, isSelection: only !== undefined }
  const findings = judgeHistory({ scenario, workload, system }, history, seen, (facts) => {
    const known = history.length < (record?.closing?.ops ?? 0) ? { ...facts, hasClosingPhase: undefined } : facts
    const checked = checkRun(only ?? checkersOf(workload, known), history, known, budget, scenario)
    return only === undefined ? checked : checked.map(expectedToJudge)
  })
  const shown = shownHistory(history, findings.results)
  return withQuotes(run.directory, makeRecord(withBlame(findings, shown, workload), shown), shown)
}

function ofInterrupted({ scenario, directory }: StoredRun): RunCircumstances {
  return {
    versions: {},
    startedAt: 'unknown',
    leftOut: ['the run was cut off before its end'],
    replay: repeatCommand(scenario, displayPath(directory)),
  }
}

function mayUseEvidence(checker: string): boolean {
  return (
    [...WHITE_BOX_CHECKERS, BROKER_CHECKER].includes(checker) || !BUILT_IN_CHECKERS.some(({ name }) => name === checker)
  )
}

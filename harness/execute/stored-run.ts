/** Judges a stored run again, and writes its reports again. Neither needs an engine. */
import { compose } from '../../checkers/compose.ts'
import { BUILT_IN_CHECKERS } from '../../checkers/index.ts'
import { type FailedReport, writeReports, writeScriptReports } from '../../reports/write.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { type Budget, DEFAULT_BUDGET, WHITE_BOX_CHECKERS } from '../contracts/checker.ts'
import { UsageError } from '../core/errors.ts'
import type { History } from '../core/history/history.ts'
import { repeatCommand } from '../core/replay-command.ts'
import type { RunRecord } from '../core/results/record.ts'
import { isScriptRun } from '../run/directed/attempt-files.ts'
import { insideFacts } from '../run/judge/inside.ts'
import { circumstancesOf, judge, seenByTheRun, whyCutOff } from '../run/judge/judge.ts'
import { runFacts } from '../run/judge/run-facts.ts'
import { readHistoryFile, readRun, type StoredRun } from '../run/store/reader.ts'
import { isKnownWorkload, workloadNamed } from '../workloads/index.ts'
import { BROKER_CHECKER, checkersOf, raftLogOf } from './checkers-of-run.ts'
import { judgeStored } from './directed/stored-attempt.ts'
import { displayPath } from './display-path.ts'
import { withBlame } from './finished-run.ts'

/** Judges a stored run with this version of ordeal. It uses the checkers in `only`, or else those of the workload. */
export function judgeAgain(
  run: StoredRun,
  history: History,
  only?: readonly string[],
  budget: Budget = DEFAULT_BUDGET,
): RunRecord {
  const { scenario, record } = run
  const workload = workloadNamed(scenario.workload)
  const system = SYSTEMS.find(({ name }) => name === scenario.system)
  // The system is undefined if its plugin is not loaded.
  const { raftLog } = system === undefined ? {} : raftLogOf(system)
  // The nodes' logs are read only if a checker may need them, because decoding them can take longer than the check.
  const reader = only === undefined || only.some(mayUseEvidence) ? raftLog : undefined
  // A run that was cut off has no record, and so nothing shows that its nodes became ready again.
  const notRecovered = record === undefined ? 'unknown' : circumstancesOf(record).notRecovered
  const facts = {
    ...runFacts(scenario, workload, notRecovered, record?.declared),
    unfinished: record?.eventBridge?.unfinished,
    ownFamilies: record?.ownFamilies,
    ...insideFacts(run.directory, scenario, reader, history, record?.ownFamilies),
  }
  const checked = compose(only ?? checkersOf(workload, facts), history, facts, budget)
  const results = [...checked, ...seenByTheRun(checked, history, record, only !== undefined)]
  if (record !== undefined) return withBlame(judge(scenario, history, results, circumstancesOf(record)), history)
  const interrupted = { versions: {}, startedAt: 'unknown', leftOut: ['the run was cut off before its end'] }
  return judge(scenario, history, results, {
    ...interrupted,
    replay: repeatCommand(scenario, displayPath(run.directory)),
  })
}

function mayUseEvidence(checker: string): boolean {
  return (
    [...WHITE_BOX_CHECKERS, BROKER_CHECKER].includes(checker) || !BUILT_IN_CHECKERS.some(({ name }) => name === checker)
  )
}

/**
 * Returns the stored record. If there is none, or the history was cut off, it judges the run again, unless the run's
 * workload comes from a plugin that is not loaded.
 */
export function recordOfRun(run: StoredRun, history: History): RunRecord {
  const { record } = run
  if (record !== undefined && whyCutOff(history, record) === undefined) return record
  return isKnownWorkload(run.scenario.workload) ? judgeAgain(run, history) : storedRecord(run)
}

/** Returns the record in the run's folder. Throws UsageError NO_RECORD if there is none. */
export function storedRecord({ directory, record }: StoredRun): RunRecord {
  if (record !== undefined) return record
  throw new UsageError('NO_RECORD', `${directory} has no record: the run was cut off before its end`, {
    hint: 'Its workload is a plugin, which --trust-plugins executes to judge the history.',
  })
}

/** Writes the reports of a stored run or attempt again, and returns the files that could not be written. */
export function rewriteReports(directory: string): readonly FailedReport[] {
  if (isScriptRun(directory)) {
    const { record, history } = judgeStored(directory)
    return writeScriptReports(directory, record, history)
  }
  const run = readRun(directory)
  const { history } = readHistoryFile(run.historyPath)
  return writeReports(directory, recordOfRun(run, history), history)
}

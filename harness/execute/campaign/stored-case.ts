/**
 * Writes, reads and rechecks the folder of one simulated test (a case). Besides the usual files of a run, the folder
 * holds the test's definition, its result, and hashes of its events.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { compose, withHiddenLoss } from '../../../checkers/compose.ts'
import type { Budget } from '../../contracts/checker.ts'
import { declaredBy } from '../../contracts/declared-by.ts'
import type { Workload } from '../../contracts/workload.ts'
import { type Case, parseCase } from '../../core/case.ts'
import type { History } from '../../core/history/history.ts'
import { TRANSACTION } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import { nodeNames } from '../../core/node-names.ts'
import { quoted } from '../../core/replay-command.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { UserCode } from '../../plugins/import-plugin.ts'
import { keepSigned } from '../../plugins/signature.ts'
import { circumstancesOf, judge, seenByTheRun, withInside } from '../../run/judge/judge.ts'
import { isNamedByHidden, withoutHidden, withoutProof } from '../../run/judge/lost-write.ts'
import { withNamedDamage } from '../../run/judge/missed-writes.ts'
import { runFacts } from '../../run/judge/run-facts.ts'
import { storeFailures } from '../../run/store/failures.ts'
import { readParsed, type StoredRun } from '../../run/store/reader.ts'
import { CASE_FILE, HISTORY_FILE, RunStore, SCHEDULE_FILE } from '../../run/store/store.ts'
import type { CaseParts } from '../../simulator/campaign/case-parts.ts'
import { recordOf, scenarioOf } from '../../simulator/campaign/case-record.ts'
import { decodePrints, EventPrints, encodePrints } from '../../simulator/campaign/event-prints.ts'
import { checkCase, hasEnded } from '../../simulator/campaign/judge-case.ts'
import { recordInside } from '../../simulator/campaign/record-inside.ts'
import type { StoredRunOfCase } from '../../simulator/campaign/replay-case.ts'
import { runCase } from '../../simulator/campaign/run-case.ts'
import { withoutTurns } from '../../simulator/campaign/turns.ts'
import { refuseUnknownKnobs } from '../../simulator/runtime/options.ts'
import { RoleRecorder } from '../../simulator/trace/role-recorder.ts'
import { workloadNamed } from '../../workloads/index.ts'
import { displayPath } from '../display-path.ts'
import { type FinishedRun, withRecheck } from '../finished-run.ts'
import { ownVersions } from '../version.ts'
import { CASE_BUDGET } from './campaign-parts.ts'

const RESULT_FILE = 'result.json'
const PRINTS_FILE = 'event-prints.txt'

/** Runs the case again, and writes all its files except the reports into a new folder below `out`. */
export function keepCase(
  planned: Case,
  parts: CaseParts,
  out: string,
  name: string,
  plugins: readonly UserCode[] = [],
): FinishedRun {
  const startedAt = new Date()
  const prints = new EventPrints()
  const roles = parts.system.raft && new RoleRecorder(parts.system.raft, nodeNames(planned.nodes))
  const run = runCase(planned, {
    ...parts,
    ...(roles && { observe: roles }),
    onEvent: (cluster) => prints.note(cluster),
  })
  // `ordeal check` does not load user-defined systems, so the promised isolation level is stored in the scenario.
  const isolation = TRANSACTION in parts.workload.schema ? parts.system.isolation?.(planned.settings) : undefined
  const scenario = {
    ...scenarioOf(planned, name),
    ...(plugins.length > 0 && { plugins: plugins.map(({ from }) => from) }),
    ...(isolation !== undefined && { isolation }),
  }
  const store = RunStore.create(out, scenario, startedAt)
  try {
    for (const op of run.history.ops()) store.append(op)
    store.writeJson(CASE_FILE, withoutTurns(planned, run.history) as unknown as Json)
    store.writeJson(SCHEDULE_FILE, planned.faults as unknown as Json)
    store.writeJson(RESULT_FILE, run.result as unknown as Json)
    store.writeText(PRINTS_FILE, encodePrints(prints.all))
    storeFailures(store, run.cluster.failures())
    keepSigned(store, { plugins })
  } finally {
    store.close()
  }
  const circumstances = {
    versions: { ...ownVersions(), ...run.cluster.versions },
    startedAt: startedAt.toISOString(),
    replay: replayOf(store.directory),
  }
  const declared = declaredBy(parts, planned)
  const checked = { ...recordOf(planned, name, run, circumstances), scenario, declared }
  const record = { ...checked, results: withLossOfCase(checked, run.history, parts.workload) }
  const eventsOf = (results: RunRecord['results']) => recordInside(planned, run, { ...record, results }, parts)
  const first = record.verdict === 'invalid' ? eventsOf(withoutHidden(record.results)) : undefined
  const second = isNamedByHidden(record.results, first) ? eventsOf(record.results) : undefined
  const inside = second ? withoutProof(second) : first
  const whole = {
    ...withRecheck(record, run.history, parts.workload),
    ...(roles && { nodeRoles: roles.finish(run.cluster.startUs, record.durationNs) }),
  }
  return { directory: store.directory, history: run.history, record: inside ? withInside(whole, inside) : whole }
}

/** The result of a case has only the anomalies at which its checkers stopped. Its record also names a loss behind them. */
function withLossOfCase(
  { scenario, declared, results }: Pick<RunRecord, 'scenario' | 'declared' | 'results'>,
  history: History,
  workload: Workload,
): RunRecord['results'] {
  const all = withHiddenLoss(results, history, runFacts(scenario, workload, undefined, declared))
  return withNamedDamage({ scenario, results: all }, history)
}

function replayOf(directory: string): string {
  return `ordeal replay ${quoted(displayPath(directory))}`
}

/** Checks a stored simulation's history again. Results that need a live run, such as the Raft monitors', are copied from the old ones. */
export function judgeStoredCase(
  { directory, scenario, record: stored }: StoredRun,
  history: History,
  only?: readonly string[],
  budget: Budget = CASE_BUDGET,
): RunRecord {
  const { planned, result } = readCase(directory)
  const unrecorded = { versions: {}, startedAt: 'unknown', replay: replayOf(directory) }
  const record = stored ?? recordOf(planned, scenario.name, { result, history }, unrecorded)
  const workload = workloadNamed(scenario.workload)
  const checked = checkCase(
    { workload, check: (names, _, facts) => compose(only ?? names, history, facts, budget) },
    history,
    { finalReads: planned.finalReads && hasEnded(result), isolation: runFacts(scenario, workload).isolation },
  )
  const results = [...checked, ...seenByTheRun(checked, history, record, only !== undefined)]
  const named = withLossOfCase({ ...record, scenario, results }, history, workload)
  return judge(scenario, history, named, circumstancesOf(record))
}

function wholeCase(json: unknown): Case {
  const planned = parseCase(json)
  const { nodes, settings, seed, world } = planned
  refuseUnknownKnobs({ nodes, settings, seed, ...world })
  return planned
}

/** Throws UsageError CASE_FORMAT, or UNKNOWN_OPTION if the case has an unknown simulator parameter. */
export function readCase(directory: string): Pick<StoredRunOfCase, 'planned' | 'result'> {
  return {
    planned: readParsed(join(directory, CASE_FILE), wholeCase),
    result: readParsed(join(directory, RESULT_FILE), (json) => json as CaseResult),
  }
}

/** Reads a stored case together with its events and its history, with which a replay is compared. */
export function readCaseRun(directory: string): StoredRunOfCase {
  const text = (file: string) => readFileSync(join(directory, file), 'utf8')
  return { ...readCase(directory), prints: decodePrints(text(PRINTS_FILE)), historyText: text(HISTORY_FILE) }
}

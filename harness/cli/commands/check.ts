/** `ordeal check`: judges a recorded history again. Needs no engine and changes no file. */
import { existsSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { compose } from '../../../checkers/compose.ts'
import { assertNames, budgetIn, showProgress } from '../../../checkers/history-file.ts'
import { BUILT_IN_CHECKERS, checkerNamed } from '../../../checkers/index.ts'
import { jsonReport } from '../../../reports/json.ts'
import { guaranteesText } from '../../../reports/text/guarantees.ts'
import { textReport } from '../../../reports/text/run.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { type Budget, DEFAULT_BUDGET, WHITE_BOX_CHECKERS } from '../../contracts/checker.ts'
import { UsageError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import type { ParsedHistory } from '../../core/history/history-file.ts'
import { guaranteeNamed, isolationName } from '../../core/isolation.ts'
import { replayCommand } from '../../core/replay-command.ts'
import type { RunRecord } from '../../core/results/record.ts'
import { checkersOf, raftLogOf } from '../../execute/checkers-of-run.ts'
import { judgeStored, lacksPlugins } from '../../execute/directed/stored-attempt.ts'
import { displayPath } from '../../execute/display-path.ts'
import { foreignRecord, foreignText } from '../../execute/foreign-history.ts'
import { loadPlugins } from '../../plugins/load-plugins.ts'
import { codeKeptIn } from '../../plugins/plugin-files.ts'
import { loadNamed } from '../../plugins/plugins-of-options.ts'
import { isTrusted, requireTrust } from '../../plugins/trust.ts'
import { isScriptRun, readAttempt } from '../../run/directed/attempt-files.ts'
import { insideFacts } from '../../run/inside.ts'
import { circumstancesOf, judge, runFacts, seenByTheRun, whyCutOff } from '../../run/judge.ts'
import { HISTORY_FILE } from '../../run/store.ts'
import { isRun, readHistoryFile, readRun, type StoredRun } from '../../run/store-reader.ts'
import { isKnownWorkload, workloadNamed } from '../../workloads/index.ts'
import { EXIT, exitCodeOf } from '../exit-codes.ts'
import { coloursOn, print, printColoured, say } from '../terminal/output.ts'
import { checkFile, isOwnHistory, isOwnModel } from './check-file.ts'
import { checkTransactions } from './check-transactions.ts'

export type CheckOptions = {
  readonly checker?: readonly string[]
  readonly model?: string
  /** The level that transactions must keep. */
  readonly isolation?: string
  /** Of a file; see checkers/porcupine-ts/src/formats. Absent or `auto`: found out. */
  readonly format?: string
  readonly json?: boolean
  /** Of a run. The answer for a file is always whole. */
  readonly verbose?: boolean
  /** Executes the plugins in a run's folder, whoever wrote them. */
  readonly trustPlugins?: boolean
  /** What holds a model or checker of the user's. */
  readonly plugin?: readonly string[]
  /** Of a file: false leaves out the replay of a legal order. */
  readonly validate?: boolean
  /** Of a file: so many threads decide its keys. */
  readonly workers?: string
  /** Of a file: the first state, as JSON or EDN. */
  readonly initial?: string
  /** The budget, as it is typed. */
  readonly steps?: string
  readonly memory?: string
  readonly timeLimit?: string
}

export async function check(given: string, options: CheckOptions): Promise<number> {
  if (isScriptRun(given)) return checkAttempt(given, options)
  const { isolation } = options
  const source = historySource(given, isolation !== undefined)
  if (isolation === undefined || source.kind === 'run') await loadAndAssertNames(source, options)
  const { deadline, ...limits } = budgetIn({
    steps: options.steps,
    memory: options.memory,
    timeLimit: options.timeLimit,
  })
  const budget = { ...DEFAULT_BUDGET, ...limits, ...(deadline === undefined ? {} : { signal: signalAfter(deadline) }) }
  const done = showProgress(`checking ${given}`)
  try {
    if (source.kind === 'run') return await checkRun(source.run, source.path, options, budget)
    if (isolation !== undefined) return checkTransactions(source.path, isolation, options, budget)
    if (isOwnHistory(source.path, options)) {
      const exitCode = checkOwnFile(source.path, options, budget)
      if (exitCode !== undefined) return exitCode
    }
    return await checkFile(source.path, options)
  } finally {
    done()
  }
}

/** A misspelt name is reported before a long history is read. */
async function loadAndAssertNames({ kind }: HistorySource, options: CheckOptions): Promise<void> {
  if (kind !== 'run' || options.plugin?.length) await loadNamed({ plugin: options.plugin ?? [] })
  if (kind !== 'run') options.checker?.forEach(checkerNamed)
  const { model: _, ...others } = options
  assertNames(isOwnModel(options.model) ? others : options)
}

function signalAfter(ms: number): { readonly aborted: boolean } {
  const end = performance.now() + ms
  return {
    get aborted() {
      return performance.now() >= end
    },
  }
}

async function checkRun(run: StoredRun, path: string, options: CheckOptions, budget: Budget): Promise<number> {
  const { model, format, initial, checker, json } = options
  refuseWorkers(options)
  if (model !== undefined || format !== undefined || initial !== undefined) {
    throw new UsageError('MODEL_OF_RUN', 'the workload of a run determines its model', {
      hint: 'Leave out --model, --format and --initial, or copy history.jsonl out of the folder to judge it by itself.',
    })
  }
  const { directory, scenario } = run
  // The stored record has no verdict for another level.
  if (options.isolation !== undefined && options.trustPlugins !== true && !isKnownWorkload(scenario.workload))
    requireTrust(directory)
  const canJudge =
    isKnownWorkload(scenario.workload) || (await loadKept(directory, scenario.plugins, options.trustPlugins))
  if (canJudge) checker?.forEach(checkerNamed) // the run's plugins may bring one
  const history = wholeLines(path, readHistoryFile(path))
  const record = canJudge ? judgeAgain(atLevel(run, options), history, checker, budget) : storedRecord(run)
  const reportPath = join(directory, 'report.html')
  const page = existsSync(reportPath) ? { reportPath: displayPath(reportPath) } : {}
  if (json === true) print(jsonReport(record))
  else
    printColoured(
      textReport(record, history, { colour: coloursOn(process.stdout), verbose: options.verbose === true, ...page }),
    )
  return exitCodeOf(record)
}

/** The run as if it had been started with `--set check=LEVEL`. */
function atLevel(run: StoredRun, { isolation, checker }: CheckOptions): StoredRun {
  if (isolation === undefined) return run
  if (checker?.includes('isolation') === false)
    throw new UsageError('BAD_OPTION', '--isolation has no effect without the checker isolation', {
      hint: 'Leave out --checker, or add --checker isolation.',
    })
  const { expect: _, ...scenario } = run.scenario
  if (!workloadNamed(scenario.workload).checkers.includes('isolation'))
    throw new UsageError('NO_TRANSACTIONS', `the workload '${scenario.workload}' has no transactions`, {
      hint: 'Leave out --isolation.',
    })
  return {
    ...run,
    scenario: { ...scenario, settings: { ...scenario.settings, check: isolationName(guaranteeNamed(isolation)) } },
  }
}

/** Loads the plugins that a folder holds. False, and told, where their code may not be executed. */
async function loadKept(directory: string, plugins: readonly string[] = [], trustPlugins = false): Promise<boolean> {
  if (!trustPlugins && !isTrusted(directory)) {
    say('note: this is the stored record: the run was made elsewhere, and judging it again would execute its plugins.')
    say('  Read the files in its folder plugins; --trust-plugins executes them.')
    return false
  }
  await loadPlugins(plugins, codeKeptIn(directory, 'plugins'))
  return true
}

function storedRecord({ directory, record }: StoredRun): RunRecord {
  if (record !== undefined) return record
  throw new UsageError('NO_RECORD', `${directory} has no record: the run was cut off before its end`, {
    hint: 'Its workload is a plugin, which --trust-plugins executes to judge the history.',
  })
}

/**
 * A file in ordeal's own format, by all checkers. Undefined where it is written more freely than that (clients with names,
 * times that go back, numbers of 64 bits, other line ends): then it is judged as the files of other tools are, whose reader
 * refuses whatever it does not understand either.
 */
function checkOwnFile(path: string, options: CheckOptions, budget: Budget): number | undefined {
  const { model, checker, json } = options
  const mayBeOther = model !== undefined && (checker ?? []).every((name) => name === 'linearizability')
  const read = unlessMalformed(() => readHistoryFile(path), mayBeOther)
  if (read === undefined) return undefined
  refuseWorkers(options)
  const history = wholeLines(path, read)
  const leftOut = read.tornBytes > 0 ? ['the last line, which was cut short'] : []
  const record = foreignRecord(path, history, model, checker, budget, leftOut)
  if (json === true) print(jsonReport(record))
  else printColoured(foreignText(path, record, history, coloursOn(process.stdout)))
  return exitCodeOf(record)
}

/** Undefined for what another reader may understand, which needs a model. */
function unlessMalformed<Read>(read: () => Read, mayBeOther: boolean): Read | undefined {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof UsageError && error.code === 'HISTORY_MALFORMED')) throw error
    if (mayBeOther) return undefined
    throw new UsageError(error.code, error.message, {
      hint: `${error.hint}\nWith --model alone, clients with names, times that go back and numbers of 64 bits are read, too.`,
      facts: error.facts,
    })
  }
}

function refuseWorkers({ workers }: CheckOptions): void {
  if (workers === undefined) return
  throw new UsageError('WORKERS_OF_FILE', 'this history is judged by all checkers, on one thread', {
    hint: 'Leave out --workers: it is for files of another format, or of an object that is no register.',
  })
}

function wholeLines(path: string, { history, tornBytes }: ParsedHistory): History {
  if (tornBytes > 0)
    say(
      `note: the last line of ${path} is torn (${tornBytes} bytes): the run was cut off. The ops before it are judged.`,
    )
  return history
}

/** A play of a directed scenario: its facts are judged again from its evidence. */
async function checkAttempt(directory: string, options: CheckOptions): Promise<number> {
  const { checker, model, format, initial, json } = options
  if ([checker, model, format, initial, options.isolation].some((option) => option !== undefined))
    throw new UsageError('PLAY_AS_A_WHOLE', 'an attempt of a directed scenario is checked as a whole', {
      hint: 'Leave out --checker, --model, --isolation and --format, or copy history.jsonl out of the folder to judge it by itself.',
    })
  const { plan } = readAttempt(directory)
  if (lacksPlugins(plan)) await loadKept(directory, plan.plugins, options.trustPlugins)
  const { record } = judgeStored(directory)
  const colour = coloursOn(process.stdout)
  if (json === true) print(`${JSON.stringify(record)}\n`)
  else printColoured(guaranteesText(record.plan, [[{ record, folder: directory }]], colour))
  return EXIT[record.verdict]
}

/** The record of a stored run as this version judges it; `only` names the checkers to ask, absent for the workload's. */
export function judgeAgain(
  run: StoredRun,
  history: History,
  only?: readonly string[],
  budget: Budget = DEFAULT_BUDGET,
): RunRecord {
  const { scenario, record } = run
  const workload = workloadNamed(scenario.workload)
  const system = SYSTEMS.find(({ name }) => name === scenario.system)
  const { raftLog } = system === undefined ? {} : raftLogOf(system) // a user's own has none
  // Decoding the nodes' logs can take longer than the check.
  const reader = only === undefined || only.some(mayUseEvidence) ? raftLog : undefined
  const facts = { ...runFacts(scenario, workload), ...insideFacts(run.directory, scenario, reader) }
  const checked = compose(only ?? checkersOf(workload, facts), history, facts, budget)
  const results = [...checked, ...seenByTheRun(checked, history, record, only !== undefined)]
  if (record !== undefined) return judge(scenario, history, results, circumstancesOf(record))
  const interrupted = { versions: {}, startedAt: 'unknown', leftOut: ['the run was cut off before its end'] }
  return judge(scenario, history, results, { ...interrupted, replay: replayCommand(scenario) })
}

function mayUseEvidence(checker: string): boolean {
  return WHITE_BOX_CHECKERS.includes(checker) || !BUILT_IN_CHECKERS.some(({ name }) => name === checker)
}

/** The stored record, or where there is none or the history is no longer whole, what this version makes of the run. */
export function recordOfRun(run: StoredRun, history: History): RunRecord {
  const { record } = run
  if (record !== undefined && whyCutOff(history, record) === undefined) return record
  return isKnownWorkload(run.scenario.workload) ? judgeAgain(run, history) : storedRecord(run)
}

type HistorySource =
  | { readonly kind: 'run'; readonly path: string; readonly run: StoredRun }
  | { readonly kind: 'foreign'; readonly path: string }

/**
 * What `ordeal check` is given: the folder of a run, its history file, or the history of another tool, with what can be
 * known of each.
 * Throws UsageError NOT_FOUND, or NOT_A_RUN for a folder that holds no run.
 */
function historySource(given: string, mayBeOtherFolder: boolean): HistorySource {
  const stats = statSync(given, { throwIfNoEntry: false })
  if (stats === undefined) throw new UsageError('NOT_FOUND', `there is no file ${given}`, { facts: { path: given } })
  if (stats.isDirectory() && (isRun(given) || !mayBeOtherFolder))
    return { kind: 'run', path: join(given, HISTORY_FILE), run: readRun(given) }
  const folder = dirname(given)
  if (basename(given) === HISTORY_FILE && isRun(folder)) return { kind: 'run', path: given, run: readRun(folder) }
  return { kind: 'foreign', path: given }
}

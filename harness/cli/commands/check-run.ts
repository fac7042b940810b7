/** The part of `ordeal check` that rechecks the stored folder of an ordinary run, a scripted scenario or a generated simulator test. */

import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { checkerNamed } from '../../../checkers/index.ts'
import { jsonReport } from '../../../reports/json.ts'
import { guaranteesText } from '../../../reports/text/guarantees.ts'
import { textReport } from '../../../reports/text/run.ts'
import type { Budget } from '../../contracts/checker.ts'
import { UsageError } from '../../core/errors.ts'
import { beforeClosing, shownHistory } from '../../core/history/before-closing.ts'
import { guaranteeNamed, isolationName } from '../../core/isolation.ts'
import { hasOnlyKnown } from '../../core/results/known.ts'
import { assertOptionNames, type CheckOptions, refuseJobs, withinBudget } from '../../execute/check/check-options.ts'
import { displayPath } from '../../execute/display-path.ts'
import { planPathIn } from '../../execute/finished-run.ts'
import { judgeStored, lacksPlugins } from '../../execute/guarantees/stored-attempt.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { admit, type OpenedAttempt, type OpenedRun, openStored, storedRecord } from '../../execute/stored-folder.ts'
import { withKnownInStored } from '../../execute/with-known.ts'
import { loadNamed } from '../../plugins/plugins-of-options.ts'
import { untrustedDemands } from '../../plugins/trust.ts'
import { readRunHistory, type StoredRun } from '../../run/store/reader.ts'
import { CLOSING_FILE, HISTORY_FILE, storedKind } from '../../run/store/store.ts'
import { isKnownWorkload, workloadNamed } from '../../workloads/index.ts'
import { EXIT, exitCodeOf } from '../exit-codes.ts'
import { coloursOn, print, printColoured, printMessage } from '../terminal/output.ts'

/** Checks a stored folder, or returns undefined if the caller should read the path as another tool's history. */
export async function checkStored(given: string, options: CheckOptions): Promise<number | undefined> {
  const isFolder = statSync(given).isDirectory()
  const directory = isFolder ? given : dirname(given)
  if (storedKind(directory) === undefined) {
    if (options.isolation !== undefined) return undefined
    throw new UsageError('NOT_A_RUN', `${directory} is not the folder of a run, and holds no history of another tool`, {
      hint: "Give a file, a folder such as runs/latest, a Jepsen test's folder with its history.edn, or an etcd robustness report.",
    })
  }
  if (options.report !== undefined)
    throw new UsageError(
      'BAD_OPTION',
      `--report is for a history without a run, and ${directory} is the folder of a run`,
      {
        hint: 'Leave out --report. `ordeal report FOLDER` writes the page of a run.',
      },
    )
  const stored = openStored(directory)
  if (stored.kind === 'attempt') return checkAttempt(stored, options)
  if (options.plugin?.length) await loadNamed({ plugin: options.plugin })
  assertOptionNames(options)
  const steps = options.steps === undefined && { steps: stored.budget.steps }
  const bytes = options.memory === undefined && { bytes: stored.budget.bytes }
  return withinBudget(given, options, (budget) =>
    checkRun(stored, isFolder ? join(given, HISTORY_FILE) : given, options, { ...budget, ...steps, ...bytes }),
  )
}

async function checkRun(run: OpenedRun, path: string, options: CheckOptions, budget: Budget): Promise<number> {
  const { model, format, initial, checker, json } = options
  refuseJobs(options)
  if (model !== undefined || format !== undefined || initial !== undefined) {
    throw new UsageError('MODEL_OF_RUN', 'the workload of a run determines its model', {
      hint: 'Leave out --model, --format and --initial, or copy history.jsonl out of the folder to judge it by itself.',
    })
  }
  const { directory, scenario } = run
  // With --isolation, refuse a run whose workload comes from an untrusted plugin. Judging at another level must execute
  // that plugin.
  if (options.isolation !== undefined && !isKnownWorkload(scenario.workload))
    await admit(directory, { plugins: scenario.plugins }, options)
  const canJudge =
    isKnownWorkload(scenario.workload) || (await loadKept(directory, scenario.plugins, options.trustPlugins))
  // Validate the checker names only now, because a plugin of the run may define them.
  if (canJudge) checker?.forEach(checkerNamed)
  const { history, tornBytes } = readRunHistory(path)
  const lastFile = beforeClosing(history) === history ? path : join(dirname(path), CLOSING_FILE)
  if (tornBytes > 0)
    printMessage(
      `note: the last line of ${lastFile} is torn (${tornBytes} bytes): the run was cut off. The ops before it are judged.`,
    )
  const judged = canJudge ? run.judge(atLevel(run, options), history, checker, budget) : storedRecord(run)
  // `known` accepts only a finished run that all its checkers have judged, since the missing part could hide something else.
  const isComplete = canJudge && run.record !== undefined && checker === undefined
  const record = isComplete ? withKnownInStored(judged, history) : judged
  const reportPath = join(directory, 'report.html')
  const page = { ...planPathIn(directory), ...(existsSync(reportPath) && { reportPath: displayPath(reportPath) }) }
  if (json === true) print(jsonReport(record))
  else
    printColoured(
      pasteable(
        textReport(record, shownHistory(history, record.results), {
          colour: coloursOn(process.stdout),
          verbose: options.verbose === true,
          ...page,
        }),
      ),
    )
  return exitCodeOf(record)
}

/** Returns the run as if it had been started with `--set check=LEVEL`. */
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

/** Loads the plugins stored in a run's folder. If they are not trusted, it prints a note and returns false. */
async function loadKept(directory: string, plugins: readonly string[] = [], trustPlugins = false): Promise<boolean> {
  const demands = trustPlugins ? [] : untrustedDemands({ directory, loadsCopies: true }, { plugins })
  if (demands.length > 0) {
    printMessage('note: this is the stored record, because no run on this machine signed the folder. Judging it would:')
    for (const demand of demands) printMessage(`  ${demand}`)
    printMessage('Read these first. To allow them, add --trust-plugins.')
    return false
  }
  await admit(directory, { plugins }, { trustPlugins })
  return true
}

/**
 * Evaluates the assertions of a scripted scenario again on the stored history, logs and messages of one execution.
 * Prints the result and resolves with the exit code.
 */
async function checkAttempt({ directory, spec }: OpenedAttempt, options: CheckOptions): Promise<number> {
  const { checker, model, format, initial, json } = options
  if ([checker, model, format, initial, options.isolation].some((option) => option !== undefined))
    throw new UsageError('PLAY_AS_A_WHOLE', 'an attempt of a scenario is checked as a whole', {
      hint: 'Leave out --checker, --model, --isolation and --format, or copy history.jsonl out of the folder to judge it by itself.',
    })
  if (lacksPlugins(spec)) await loadKept(directory, spec.plugins, options.trustPlugins)
  const { record } = judgeStored(directory)
  const colour = coloursOn(process.stdout)
  if (json === true) print(`${JSON.stringify(record)}\n`)
  else printColoured(guaranteesText(record.plan, [[{ record, folder: directory }]], colour))
  return hasOnlyKnown([record], spec.known) ? EXIT.valid : EXIT[record.verdict]
}

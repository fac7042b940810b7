/** `ordeal run` prepares runs from options, scenario files or stored folders, executes them, and prints their verdicts. */

import { jsonReport } from '../../../reports/json.ts'
import { textReport } from '../../../reports/text/run.ts'
import { messageOf, UsageError } from '../../core/errors.ts'
import { readOption } from '../../core/option-rows.ts'
import { findingNamed } from '../../core/results/finding.ts'
import { displayPath } from '../../execute/display-path.ts'
import { type FinishedRun, planPathIn } from '../../execute/finished-run.ts'
import { withHiddenInRun } from '../../execute/hidden-anomalies.ts'
import { pasteable } from '../../execute/pasteable.ts'
import type { Repetition } from '../../execute/repetition.ts'
import { confirmRun } from '../../execute/rerun.ts'
import { tryRisks } from '../../execute/try-risks.ts'
import { writeRunReports } from '../../execute/write-reports.ts'
import { storedKind } from '../../run/store/store.ts'
import { exitCodeAfter } from '../../runtime/host/cleanup.ts'
import { allFamilies } from '../../scenario/all-families.ts'
import { substitutesOf } from '../../scenario/meant-faults.ts'
import { asksForAll } from '../../scenario/nemesis-option.ts'
import { loadPreparerWithRisks } from '../../scenario/prepare-risks.ts'
import type { PreparedRun, RunPreparer } from '../../scenario/prepare-run.ts'
import { randomSeed } from '../../scenario/random-seed.ts'
import type { ScenarioOptions } from '../../scenario/scenario-options.ts'
import { EXIT, exitCodeOf, worstExitCode } from '../exit-codes.ts'
import { interruptible, wasInterrupted } from '../terminal/interruptible.ts'
import { openPage } from '../terminal/open-page.ts'
import { coloursOn, MESSAGES, print, printColoured, printMessage } from '../terminal/output.ts'
import { executeAtTerminal } from '../terminal/run-at-terminal.ts'
import { refuseMisplacedName, withSystemArguments } from './bare-names.ts'
import { printDryRun } from './dry-run.ts'
import { type AnyRecord, FindingTally, findingsStoredIn } from './repeated-findings.ts'

export type RunCommandOptions = ScenarioOptions & { readonly out: string }

type Output = { readonly json: boolean; readonly verbose: boolean; readonly open: boolean }
type Ended = { readonly exitCode: number; readonly record: AnyRecord | undefined }

/** Repeats these stored runs in turn, changed by the options, or else makes the run that the options describe. Resolves with the exit code. */
export async function run(args: readonly string[], typed: RunCommandOptions): Promise<number> {
  const [paths, options] = withSystemArguments(args, typed, (arg) => storedKind(arg) !== undefined)
  for (const path of paths) await refuseMisplacedName(path)
  const {
    out,
    json = false,
    verbose = false,
    open = false,
    confirm: _,
    repeat: __,
    trustPlugins = false,
    dryRun = false,
    ...choices
  } = options
  const reruns = readOption(options, 'confirm') ?? 0
  const prepare = async (preparer: RunPreparer) => {
    const prepared = await prepareFromOptions(preparer, choices, dryRun)
    const { scenario, system, refusals } = prepared
    notePlainWorkload(choices.workload, scenario.workload)
    for (const line of substitutesOf({ ...scenario, refusals }, system)) printMessage(`warning: ${line}`)
    return prepared
  }
  const preparer = paths.length === 0 ? await loadPreparerWithRisks(choices, trustPlugins) : undefined
  const fromOptions = preparer === undefined ? [] : [await prepare(preparer)]
  const tasks = fromOptions.map((prepared): Repetition => ({ kind: 'run', prepared }))
  // Load the scenario files one at a time, because paths in a plugin are resolved relative to the file that is being
  // loaded.
  for (const path of paths) {
    const { prepareRepetition } = await import('../../execute/repetition.ts')
    tasks.push(await prepareRepetition(path, choices, { trustPlugins, onMessage: printMessage, prepare }))
  }
  if (reruns > 0) requireConfirmable(tasks, reruns, options)
  if (dryRun) {
    for (const task of tasks) await printDryRun(task, out, json)
    return EXIT.valid
  }
  // The stored findings are read before any run begins, because a new run moves the link runs/latest.
  const sought = paths.map(findingsStoredIn)
  const exitCodes: number[] = []
  for (const [i, task] of tasks.entries()) {
    // Unless the user has given a seed or a folder, each further run draws its own.
    const taskOf = async (number: number): Promise<Repetition> =>
      preparer && number > 0 ? { kind: 'run', prepared: await prepare(preparer) } : task
    const own = sought[i] ?? []
    const once = async (number: number) =>
      executeAndPrint(await taskOf(number), out, reruns, { json, verbose, open }, own)
    exitCodes.push(...(await repeated(once, readOption(options, 'repeat') ?? 1, own)))
    if (wasInterrupted()) return exitCodeAfter('SIGINT')
  }
  return worstExitCode(exitCodes)
}

function requireConfirmable(tasks: readonly Repetition[], reruns: number, { nemesis }: ScenarioOptions): void {
  if (tasks.some(({ kind }) => kind === 'attempt'))
    throw new UsageError('BAD_OPTION', '--confirm does not apply to an attempt of a scenario', {
      hint: `Use \`ordeal guarantees\` with --repeat ${reruns}. The command is under \`replay\` in record.json.`,
    })
  if (tasks.some((task) => task.kind === 'run' && task.prepared.trials))
    throw new UsageError('NOT_TOGETHER', `--confirm repeats one run, and --nemesis ${nemesis} makes several`, {
      hint: `Leave it out, and confirm one of them afterwards: ordeal run FOLDER --confirm ${reruns}`,
    })
}

/** Resolves with the exit codes, and says how often each finding came. `sought` has those of the stored run. */
async function repeated(
  once: (number: number) => Promise<Ended>,
  times: number,
  sought: readonly string[],
): Promise<readonly number[]> {
  const tally = new FindingTally(sought)
  const exitCodes: number[] = []
  try {
    while (exitCodes.length < times && !wasInterrupted()) {
      if (times > 1) printMessage(`run ${exitCodes.length + 1} of ${times}`)
      const { exitCode, record } = await once(exitCodes.length)
      exitCodes.push(exitCode)
      if (record !== undefined) tally.note(record)
    }
  } finally {
    for (const line of tally.lines()) printMessage(line)
  }
  return exitCodes
}

async function executeAndPrint(
  task: Repetition,
  out: string,
  reruns: number,
  output: Output,
  sought: readonly string[],
): Promise<Ended> {
  if (task.kind === 'attempt')
    return (await import('./guarantees.ts')).repeatAttempt(task.prepared, out, output.json, output.open)
  const first =
    task.kind === 'case'
      ? task.execute(out)
      : await tryRisks(task.prepared, MESSAGES, (each) => executeAtTerminal(each, out, !task.prepared.trials))
  // Write the reports before any re-runs (--confirm), so that the violation is on disk even if those fail.
  const reportPath = writeRunReports(first, MESSAGES)
  if (first.record.verdict === 'invalid' && reruns > 0 && !wasInterrupted()) {
    const simulated = task.kind === 'case' || task.prepared.system.runtime === 'sim'
    // Rerun with the configuration that the first run recorded, so that the same container images are used.
    const { scenario } = first.record
    const rerun = async (root: string) =>
      task.kind === 'case' ? task.execute(root) : executeAtTerminal({ ...task.prepared, scenario }, root)
    const confirmed = await confirmRun({ ...first, simulated }, reruns, rerun, MESSAGES)
    printRun(confirmed, output, writeRunReports(confirmed, MESSAGES), await tryToBundle(confirmed.directory))
  } else printRun(first, output, reportPath)
  if (output.open && reportPath !== undefined) openPage(reportPath)
  // An exploration also lists the anomalies that others hide, so a finding that seems absent may be among those.
  const mayBeHidden = task.kind === 'run' && sought.some((name) => !findingNamed(first.record, name))
  return {
    exitCode: exitCodeOf(first.record),
    record: mayBeHidden ? withHiddenInRun(first, task.prepared) : first.record,
  }
}

function notePlainWorkload(asked: string | undefined, chosen: string): void {
  if (chosen !== `plain-${asked}`) return
  const late = asked === 'set' ? "; if an add may show only later, use 'eventually'" : ''
  printMessage(`workload   '${asked}' runs as '${chosen}', because the client has plain values${late}`)
}

async function prepareFromOptions(
  preparer: RunPreparer,
  options: ScenarioOptions,
  isDry: boolean,
): Promise<PreparedRun> {
  const seed = randomSeed()
  if (isDry) return preparer.prepareOffline(seed)
  if (!asksForAll(options.nemesis ?? '')) return preparer.prepare(seed)
  const prepared = await interruptible(
    (terminal) => preparer.prepare(seed, terminal),
    () => 'removing what was started',
  )
  const { scenario, system, refusals } = prepared
  const names = scenario.nemeses.map(({ family, target }) => (target === 'all' ? `${family}:all` : family))
  printMessage(`fault rotation (${scenario.intensity}): ${names.join(', ')}`)
  const { leftOut } = allFamilies(system, { ...scenario, refusals }, scenario.nemeses)
  if (leftOut.length > 0) printMessage(`left out of 'all': ${leftOut.join('; ')}`)
  return prepared
}

/** A bundle that cannot be written causes only a warning, as a report does. */
async function tryToBundle(directory: string): Promise<string | undefined> {
  try {
    const { bundleRun } = await import('../../execute/bundle-run.ts')
    return displayPath(await bundleRun(directory))
  } catch (error) {
    printMessage(`warning: the bundle was not written: ${messageOf(error)}`)
    return undefined
  }
}

function printRun(
  { record, history, directory }: FinishedRun,
  { json, verbose }: Output,
  reportPath?: string,
  bundlePath?: string,
): void {
  const paths = { ...planPathIn(directory), ...(reportPath && { reportPath }), ...(bundlePath && { bundlePath }) }
  if (json) print(jsonReport(record))
  else printColoured(pasteable(textReport(record, history, { colour: coloursOn(process.stdout), verbose, ...paths })))
}

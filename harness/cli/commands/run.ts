/**
 * `ordeal run`: puts the parts of a run together by the names in its scenario, and shows what came of it.
 * The line itself is harness/run/run.ts.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { recheckResults } from '../../../checkers/recheck.ts'
import { jsonReport } from '../../../reports/json.ts'
import { textReport } from '../../../reports/text/run.ts'
import { systemNamed } from '../../../systems/index.ts'
import { UsageError } from '../../core/errors.ts'
import type { Scenario } from '../../core/scenario.ts'
import { displayPath } from '../../execute/display-path.ts'
import { type Planned, type Played, playScenario } from '../../execute/execute-run.ts'
import { runAgain } from '../../execute/rerun.ts'
import { writeRunReports } from '../../execute/write-reports.ts'
import { ATTACHED, registerAttached, withoutSecrets } from '../../plugins/attached-system.ts'
import { codeOf } from '../../plugins/import-plugin.ts'
import { loadOwnNemeses, usersFamilies } from '../../plugins/load-nemeses.ts'
import { loadPlugins } from '../../plugins/load-plugins.ts'
import { codeKeptIn } from '../../plugins/plugin-files.ts'
import { loadNamed } from '../../plugins/plugins-of-options.ts'
import { requireTrust, requireTrustedFile } from '../../plugins/trust.ts'
import { runFacts } from '../../run/judge.ts'
import { SCENARIO_FILE } from '../../run/store.ts'
import { inFile, readScenario } from '../../run/store-reader.ts'
import { allFamilies } from '../../scenario/all-families.ts'
import { type AttachOptions, attachedBy } from '../../scenario/attach-option.ts'
import { checkScenario } from '../../scenario/check-scenario.ts'
import { asksForAll, nemesisFilesIn, tryForAll } from '../../scenario/nemesis-option.ts'
import { integer, type ScenarioOptions, scenarioFromOptions } from '../../scenario/scenario-options.ts'
import { workloadNamed } from '../../workloads/index.ts'
import { exitCodeOf, worstExitCode } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { coloursOn, print, printColoured, say } from '../terminal/output.ts'
import { bundleRun } from './bundle.ts'

export type RunOptions = ScenarioOptions &
  AttachOptions & {
    readonly out: string
    readonly json?: boolean
    readonly verbose?: boolean
    readonly confirm?: string
    /** Executes the plugins of a run's folder, whoever wrote them. */
    readonly trustPlugins?: boolean
  }

type Format = 'short' | 'verbose' | 'json'

/** `confirm`: how often a plan that ended invalid is run again. */
type OutputOptions = { readonly out: string; readonly format: Format; readonly confirm: number }

const CONFIRM_MAX = 1000

/** Runs the scenarios of these files one after the other, or the one that the options make. Resolves with the exit code. */
export async function run(paths: readonly string[], options: RunOptions): Promise<number> {
  const {
    out,
    json = false,
    verbose = false,
    confirm: confirmText = '0',
    trustPlugins = false,
    ...scenarioOptions
  } = options
  const confirm = integer('confirm', confirmText, 0, CONFIRM_MAX)
  if (paths.length > 0) refuseTogether(scenarioOptions)
  const planned =
    paths.length > 0
      ? await inOrder(paths, (path) => scenarioAt(path, trustPlugins))
      : [await planFrom(scenarioOptions)]
  const format = json ? 'json' : verbose ? 'verbose' : 'short'
  const exitCodes: number[] = []
  for (const each of planned.map(fitToStore)) exitCodes.push(await runOne(each, { out, format, confirm }))
  return worstExitCode(exitCodes)
}

function fitToStore(planned: Planned): Planned {
  const { scenario } = planned
  if (scenario.attached === undefined) return planned
  return { ...planned, scenario: { ...scenario, attached: withoutSecrets(scenario.attached) } }
}

/** One after the other: what a file names is relative to the file that is being loaded. */
async function inOrder<Item, Result>(items: readonly Item[], act: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = []
  for (const item of items) results.push(await act(item))
  return results
}

async function planFrom(typed: ScenarioOptions & AttachOptions): Promise<Planned> {
  const { options: named, plugins } = await loadNamed(typed)
  const running = await attachedBy(named)
  const options = running?.attached.client === undefined ? named : { ...named, system: ATTACHED }
  const { nemesis = '' } = options
  const own = await loadOwnNemeses(nemesisFilesIn(nemesis))
  if (asksForAll(nemesis))
    await interruptible(
      () => tryForAll(options),
      () => 'removing the container that tries links',
    )
  const scenario = scenarioFromOptions(options, randomBytes(4).readUInt32LE(), own, running)
  if (asksForAll(nemesis)) sayWhatAllIs(scenario)
  return { scenario, own: [...own.values()].flat(), nemeses: codeOf(own.keys()), plugins }
}

function sayWhatAllIs(scenario: Scenario): void {
  say(`fault rotation (${scenario.intensity}): ${scenario.nemeses.map(({ family }) => family).join(', ')}`)
  const { leftOut } = allFamilies(systemNamed(scenario.system), scenario)
  if (leftOut.length > 0) say(`left out of 'all': ${leftOut.join('; ')}`)
}

function refuseTogether(options: ScenarioOptions): void {
  const given = Object.keys(options).map(
    (name) => `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`,
  )
  if (given.length === 0) return
  throw new UsageError('SCENARIO_AND_OPTIONS', `a scenario file makes every choice: leave out ${given.join(', ')}`, {
    hint: 'Only --out, --json, --verbose and --confirm may go with it. To change a choice, copy the replay command and change it there.',
    facts: { given },
  })
}

export async function scenarioAt(path: string, trustPlugins: boolean): Promise<Planned> {
  const inside = join(path, SCENARIO_FILE)
  const file = existsSync(inside) ? inside : path
  const scenario = readScenario(file)
  const named = scenario.nemeses.flatMap(({ from }) => from ?? [])
  // A run's folder has the files as they were; they may lie nowhere else, and not be the same there.
  const isKept = existsSync(inside)
  if (!trustPlugins) isKept ? requireTrust(path) : requireTrustedFile(file, scenario)
  const plugins = await loadPlugins(scenario.plugins ?? [], isKept ? codeKeptIn(path, 'plugins') : undefined)
  if (scenario.attached !== undefined) registerAttached(scenario.attached, scenario.workload)
  const kept = isKept ? codeKeptIn(path, 'nemeses') : undefined
  const families = await loadOwnNemeses(named, kept)
  const own = usersFamilies(families)
  const complete = inFile(file, () => checkScenario(scenario, own))
  return { scenario: complete, own, nemeses: codeOf(families.keys(), kept), plugins }
}

/** Runs it, and where it is invalid asks who else says so, as far as that was wished for. */
async function runOne(planned: Planned, { out, format, confirm }: OutputOptions): Promise<number> {
  const { history, directory, ...played } = await playScenario(planned, out)
  if (played.record.verdict !== 'invalid') {
    showResult({ record: played.record, history, directory }, format)
    return exitCodeOf(played.record)
  }
  const { scenario } = planned
  const twin = recheckResults(history, runFacts(scenario, workloadNamed(scenario.workload)), played.record.results)
  const record = { ...played.record, confirmation: { twin } }
  if (confirm === 0) showResult({ record, history, directory }, format)
  else {
    // What was found is kept, whatever becomes of the further runs.
    writeRunReports(directory, record, history)
    const simulated = systemNamed(scenario.system).runtime === 'sim'
    const reruns = await runAgain({ record, directory, simulated }, confirm, async (root) => {
      const again = await playScenario(planned, root)
      writeRunReports(again.directory, again.record, again.history)
      return again
    })
    await showBundled({ record: { ...record, confirmation: { twin, reruns } }, history, directory }, format)
  }
  return exitCodeOf(record)
}

/** Writes the reports into the run's folder and prints the verdict. */
function showResult(run: Played, format: Format): void {
  printResult(run, format, writeRunReports(run.directory, run.record, run.history))
}

/** The same, with the run's bundle beside its folder. */
async function showBundled(run: Played, format: Format): Promise<void> {
  const reportPath = writeRunReports(run.directory, run.record, run.history)
  printResult(run, format, reportPath, await bundled(run.directory))
}

/** As with reports: one that cannot be written changes no verdict. */
async function bundled(directory: string): Promise<string | undefined> {
  try {
    return displayPath(await bundleRun(directory))
  } catch (error) {
    say(`warning: the bundle was not written: ${error instanceof Error ? error.message : String(error)}`)
    return undefined
  }
}

function printResult({ record, history }: Played, format: Format, reportPath?: string, bundlePath?: string): void {
  if (format === 'json') print(jsonReport(record))
  else {
    const paths = {
      ...(reportPath === undefined ? {} : { reportPath }),
      ...(bundlePath === undefined ? {} : { bundlePath }),
    }
    printColoured(
      textReport(record, history, { colour: coloursOn(process.stdout), verbose: format === 'verbose', ...paths }),
    )
  }
}

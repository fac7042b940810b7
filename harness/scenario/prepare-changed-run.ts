/** Prepares `ordeal run FOLDER --option`, which repeats a stored run with a change and keeps everything else. */
import { isDeepStrictEqual } from 'node:util'
import { declaredBy } from '../contracts/declared-by.ts'
import { CONFIG_PARTS, only, pathsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import { dashed, type TypedOptions } from '../core/option-rows.ts'
import { replayCommand, replayOptions } from '../core/replay-command.ts'
import { RISKS, SAFE_RISKS } from '../core/results/risks.ts'
import { risksCommand } from '../core/risk-warnings.ts'
import type { Scenario } from '../core/scenario.ts'
import { isPluginPath } from '../plugins/import-plugin.ts'
import { differences, mergedOptions, spelledOutOptions, typedOptions } from './changed-options.ts'
import { checkScenario, withAllSettings } from './check-scenario.ts'
import { loadFaults } from './load-faults.ts'
import { itemsOf } from './nemesis-items.ts'
import type { ResolvedScenario } from './parts.ts'
import { loadRunPreparer, type PreparedRun, type RunPreparer } from './prepare-run.ts'
import { openStoredRun, prepareStoredRun } from './prepare-stored-run.ts'
import { scenarioWith, scheduleDrawnBy } from './stored-schedule.ts'

export type ChangeContext = {
  readonly trustPlugins: boolean
  readonly onMessage: (line: string) => void
  /** Prepares a run with other faults, for which the caller may want to probe the engine. */
  readonly prepare: (preparer: RunPreparer) => Promise<PreparedRun>
}

/** If one of these fields changes, the stored schedule no longer fits. */
const OF_SCHEDULE: readonly (keyof Scenario)[] = [
  'seed',
  'timeMs',
  'intensity',
  'beyondPromises',
  'faultTime',
  'quietTime',
  'pace',
  'nodes',
  'roles',
  'workload',
]

/** Rejects as `prepareStoredRun` does, and with UsageError SCENARIO_AND_OPTIONS for a change that would make it another test. */
export async function prepareChangedRun(
  folder: string,
  changes: TypedOptions,
  context: ChangeContext,
): Promise<PreparedRun> {
  const { nemesis } = changes
  return nemesis === undefined
    ? withStoredFaults(folder, changes, context)
    : withOtherFaults(folder, { ...changes, nemesis }, context)
}

async function withStoredFaults(
  folder: string,
  changes: TypedOptions,
  { trustPlugins, onMessage }: ChangeContext,
): Promise<PreparedRun> {
  // This loads the folder's copies of plugins. A process loads each path once, so the same paths in the options then mean the copies.
  const stored = await prepareStoredRun(folder, trustPlugins, onMessage)
  refuseOtherTest(stored, changes)
  const copies = { folder, verbFiles: stored.scenario.plans?.flatMap(({ families = [] }) => families) ?? [] }
  const prepare = async (options: TypedOptions) =>
    (await loadRunPreparer(options, trustPlugins, copies)).prepareOffline(0)
  const asTyped = await ifSameSettings(stored, prepare(typedOptions(stored)))
  const options = asTyped ? typedOptions(stored) : withoutFiles(stored, changes, onMessage)
  // Files that no longer give the stored settings must leave the scenario, or the replay command would be false.
  const base = asTyped ?? {
    ...(await prepare(spelledOutOptions(stored, {}))).scenario,
    configuration: stored.scenario.configuration,
  }
  const run = withOnlyChanges(stored, base, await prepare(mergedOptions(stored, options, changes)))
  sayChanges(stored, run, faultsSentence(stored, run), onMessage)
  return run
}

/** The stored faults are not loaded, so they may be damaged, or may need code that only the user's program had. */
async function withOtherFaults(
  folder: string,
  changes: TypedOptions & { readonly nemesis: string },
  context: ChangeContext,
): Promise<PreparedRun> {
  const { trustPlugins, onMessage } = context
  const { stored: scenario, tested } = await openStoredRun(folder, trustPlugins, onMessage)
  const stored = { ...tested, scenario: withAllSettings(scenario, tested) }
  refuseOtherTest(stored, changes)
  const faultFree = mergedOptions(stored, typedOptions(stored), { nemesis: 'none' })
  const asTyped = await ifSameSettings(
    stored,
    loadRunPreparer(faultFree).then((preparer) => preparer.prepareOffline(0)),
  )
  const options = asTyped ? typedOptions(stored) : withoutFiles(stored, changes, onMessage)
  const { plans } = await loadFaults(itemsOf(changes.nemesis), { trustPlugins })
  const run = await context.prepare(await loadRunPreparer(mergedOptions(stored, options, changes, plans), trustPlugins))
  sayChanges(stored, run, 'those of --nemesis, in place of the stored ones', onMessage)
  return run
}

/** Returns the scenario if it has the stored settings. The user's files may have changed or gone, and ordeal's defaults may have changed. */
async function ifSameSettings(
  stored: ResolvedScenario,
  preparing: Promise<PreparedRun>,
): Promise<Scenario | undefined> {
  const settingsOf = ({ settings, configuration }: Scenario) => [settings, configuration?.omitted]
  try {
    const { scenario } = await preparing
    return isDeepStrictEqual(settingsOf(scenario), settingsOf(stored.scenario)) ? scenario : undefined
  } catch (error) {
    if (error instanceof UsageError) return undefined
    throw error
  }
}

function withoutFiles(
  stored: ResolvedScenario,
  changes: TypedOptions,
  onMessage: ChangeContext['onMessage'],
): TypedOptions {
  const files = CONFIG_PARTS.flatMap((part) =>
    changes[`${part}Config`] ? [] : pathsOf(stored.scenario.configuration, part),
  )
  if (files.length > 0)
    onMessage(
      `note: the run's configuration can no longer be read from its files, so its stored settings take the place of ${files.join(', ')}`,
    )
  return spelledOutOptions(stored, changes)
}

function sayChanges(
  stored: ResolvedScenario,
  run: PreparedRun,
  faults: string,
  onMessage: ChangeContext['onMessage'],
): void {
  onMessage(`changed    ${differences(stored.scenario, run.scenario).join(', ') || 'no option or setting'}`)
  onMessage(`faults     ${faults}`)
}

function refuseOtherTest(stored: ResolvedScenario, changes: TypedOptions): void {
  const { scenario } = stored
  const { nemesis, workload = '' } = changes
  if (nemesis === RISKS || nemesis === SAFE_RISKS)
    throw new UsageError('SCENARIO_AND_OPTIONS', `--nemesis ${nemesis} makes runs of its own, and repeats none`, {
      hint: `To try the risks of this run: ${risksCommand(scenario, declaredBy(stored, scenario), nemesis)}`,
      facts: { given: ['--nemesis'] },
    })
  const had = replayOptions(scenario)
  const otherCluster = (['attach', 'compose', 'servers'] as const).filter((name) => had[name] === undefined)
  const fixed = ['system', 'plugin', ...otherCluster, ...(isPluginPath(workload) ? ['workload'] : [])]
  const given = Object.keys(only(changes, (name) => fixed.includes(name))).map((name) => `--${dashed(name)}`)
  if (given.length === 0) return
  throw new UsageError(
    'SCENARIO_AND_OPTIONS',
    `a stored run keeps its system, its plugins and its kind of cluster: leave out ${given.join(', ')}`,
    { hint: `To test something else, change this command: ${replayCommand(scenario)}`, facts: { given } },
  )
}

/**
 * Takes from `changed` only the fields in which it differs from `base`, the scenario that the stored options give today. So the run
 * keeps what no option can say, such as the checks of an earlier release, and it keeps its schedule if that still fits.
 */
function withOnlyChanges(
  stored: PreparedRun,
  base: Partial<Record<keyof Scenario, unknown>>,
  changed: PreparedRun,
): PreparedRun {
  const fields = Object.keys({ ...base, ...changed.scenario }) as (keyof Scenario)[]
  const differing = fields.filter((field) => !isDeepStrictEqual(base[field], changed.scenario[field]))
  const isChanged = (field: string) => field === 'storedSchedule' || differing.some((each) => each === field)
  const merged = { ...only(stored.scenario, (field) => !isChanged(field)), ...only(changed.scenario, isChanged) }
  const run = { ...changed, scenario: checkScenario(merged as Scenario, changed, changed.faultPlans) }
  const schedule = stored.schedule ?? scheduleDrawnBy(stored)
  if (OF_SCHEDULE.some(isChanged) || isDeepStrictEqual(schedule, scheduleDrawnBy(run))) return run
  return { ...run, schedule, scenario: checkScenario(scenarioWith(schedule, run.scenario), run, run.faultPlans) }
}

function faultsSentence(stored: PreparedRun, run: PreparedRun): string {
  const [before, after] = [stored, run].map((each) => each.schedule ?? scheduleDrawnBy(each))
  const hasPlans = run.scenario.plans !== undefined
  if (!isDeepStrictEqual(before, after))
    return `drawn anew, because the stored schedule does not fit this change${hasPlans ? '; the stored plans are kept' : ''}`
  const kept = [...(after?.length ? ['the stored schedule'] : []), ...(hasPlans ? ['the stored plans'] : [])]
  return kept.join(' and ') || 'none, as in the stored run'
}

/** Merges the options of `ordeal run FOLDER --option` with those of the stored run, and describes what differs. */
import type { Settings } from '../contracts/options.ts'
import { optionsOfRun } from '../contracts/workload.ts'
import { assignmentsOf, CONFIG_PARTS, only, partOf } from '../core/configuration.ts'
import { CRASH_POINTS } from '../core/crash-points.ts'
import type { Typed } from '../core/option-kinds.ts'
import { dashed, type OptionName, ROWS, type TypedOptions } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { flagsText, replayOptions } from '../core/replay-command.ts'
import type { Scenario } from '../core/scenario.ts'
import { SERVICE_STEPS } from '../core/service.ts'
import { workloadOfOption } from '../workloads/index.ts'
import { spelled } from './configure.ts'
import type { LoadedPlans } from './load-faults.ts'
import { itemsOf } from './nemesis-items.ts'
import { asksForAll } from './nemesis-option.ts'
import type { ResolvedScenario } from './parts.ts'

/** A given option also takes the place of these stored ones. */
const REPLACES: { readonly [name in OptionName]?: readonly OptionName[] } = {
  version: ['image', 'sameImage'],
  image: ['version', 'sameImage'],
  upgradeTo: ['sameImage'],
  client: ['producer'],
  expect: ['known'],
  nemesis: ['skipFault'],
}

/** The name and the expectation describe the stored run, and may be false of the changed one. */
const NEVER_KEPT: readonly OptionName[] = ['name', 'expect']

function withoutOptions(options: TypedOptions, names: readonly string[]): TypedOptions {
  return only(options, (name, value) => value !== undefined && !names.includes(name))
}

/** Returns the options of the stored run as its user may have typed them, so that a new file can decide a setting that has its default. */
export function typedOptions(run: ResolvedScenario): TypedOptions {
  const set = run.scenario.configuration?.set ?? withoutDefaults(run, run.scenario.settings)
  return withoutOptions({ ...(replayOptions(run.scenario) as TypedOptions), set: assignmentsOf(set) }, [])
}

/** Returns options that name each stored setting, and so need none of the user's files. The files in `changes` replace their part. */
export function spelledOutOptions(run: ResolvedScenario, changes: TypedOptions): TypedOptions {
  const { settings, configuration, attached } = run.scenario
  const replaced = CONFIG_PARTS.filter((part) => changes[`${part}Config`] !== undefined)
  const implied = aliasesOf(run).flatMap(({ setting, keys }) => (keys.some((key) => key in settings) ? setting : []))
  const isReplaced = (name: string) => replaced.some((part) => part === partOf(name)) && !configuration?.set[name]
  const kept = only(settings, (name) => !implied.includes(name) && !isReplaced(name))
  // The credentials for a cluster of the user's are never stored, so they still come from the clients' file.
  const files = CONFIG_PARTS.filter((part) => part !== 'client' || attached === undefined).map(
    (part) => `${part}Config`,
  )
  const set = assignmentsOf(replaced.length === 0 ? kept : withoutDefaults(run, kept))
  return withoutOptions({ ...typedOptions(run), set }, files)
}

function withoutDefaults({ system, workload }: ResolvedScenario, settings: Settings): Settings {
  const table = optionsOfRun(system, workload)
  return only(settings, (name, value) => value !== table[name]?.default)
}

function aliasesOf({ system }: ResolvedScenario) {
  return system.configuration?.aliases ?? []
}

/** `plans` holds the plans that the given `--nemesis` names. */
export function mergedOptions(
  run: ResolvedScenario,
  stored: TypedOptions,
  changes: TypedOptions,
  plans: LoadedPlans = new Map(),
): TypedOptions {
  const { concurrency, nodes } = run.scenario
  const replaced = ROWS.flatMap(({ name }) => (changes[name] === undefined ? [] : (REPLACES[name] ?? [])))
  const unfit = changes.nemesis === undefined ? [] : unfitFor(changes.nemesis, { ...stored, ...changes }, plans)
  const variableOf = (assignment: string) => assignment.split('=')[0]
  const variables = stored.env?.filter((each) => !changes.env?.map(variableOf).includes(variableOf(each))) ?? []
  return {
    ...withoutOptions(stored, [...NEVER_KEPT, ...replaced, ...unfit]),
    // Otherwise some of the nodes of a larger cluster would have no client.
    ...(changes.nodes && concurrency % nodes === 0 && { concurrency: `${concurrency / nodes}n` }),
    ...changes,
    ...(changes.env && { env: [...variables, ...changes.env] }),
    set: assignmentsOf(mergedSettings(run, parseSettings(stored.set ?? []), changes)),
  }
}

/** Lists the stored options that do not apply to other faults. A plan decides the length of its run, as it does without a folder. */
function unfitFor(nemesis: string, { intensity }: TypedOptions, plans: LoadedPlans): readonly OptionName[] {
  const random = itemsOf(nemesis).filter((item) => !plans.has(item) && item !== 'none')
  const isSeveral = asksForAll(nemesis) || new Set(random.map((item) => item.split(':')[0])).size > 1
  const rotates = isSeveral || (random.length > 0 && (intensity ?? 'normal') !== 'normal')
  const stalls = [...plans.values()].some(({ request }) => [CRASH_POINTS, SERVICE_STEPS].includes(request.name))
  return [
    plans.size > 0 ? 'time' : 'tolerance',
    ...(random.length > 0 ? [] : (['faultTime', 'quietTime'] as const)),
    ...(rotates ? [] : (['intensity', 'beyondPromises'] as const)),
    ...(stalls ? [] : (['stallTime'] as const)),
    ...(asksForAll(nemesis) || /\bupgrade\b/.test(nemesis) ? [] : (['upgradeTo'] as const)),
  ]
}

/** A given setting replaces the stored one under each of its names, such as `fsync` and `server.unsafe-no-fsync`. */
function mergedSettings(run: ResolvedScenario, stored: Settings, changes: TypedOptions): Settings {
  const { system, workload } = run
  const given = spelled(system.configuration, parseSettings(changes.set ?? []))
  const aliases = aliasesOf(run)
  const synonyms = aliases.flatMap(({ setting, keys, values }) => {
    if (setting in given) return keys
    if (!keys.some((key) => key in given)) return []
    // The keys of a tuning setting, such as two timeouts, are no synonyms of each other.
    const same = aliases.filter((other) => values && other.values && other.setting === setting)
    return [setting, ...same.flatMap((other) => other.keys)]
  })
  const table = optionsOfRun(system, changes.workload ? workloadOfOption(system, changes.workload) : workload)
  const replaced = [...synonyms, ...(changes.weakReads ? ['check'] : [])]
  return { ...only(stored, (name) => !replaced.includes(name) && (name in table || !!partOf(name))), ...given }
}

/** Returns a text such as 'reads=linearizable (was serializable)' for each setting and option that differs. */
export function differences(stored: Scenario, changed: Scenario): readonly string[] {
  const settings = Object.keys({ ...stored.settings, ...changed.settings }).flatMap((name) => {
    const [before, after] = [stored.settings[name], changed.settings[name]]
    if (before === after) return []
    return after === undefined ? `no ${name} (was ${before})` : `${name}=${after} (was ${before ?? 'not set'})`
  })
  // No option gives a plan that was an object, so its name stands for it.
  const plans = stored.plans?.map(({ name, from = name }) => ({ name, from })) ?? []
  const [before, after] = [replayOptions({ ...stored, plans }), replayOptions(changed)]
  const options = ROWS.filter(({ name }) => !['set', 'name', 'sameImage'].includes(name)).flatMap(({ name }) => {
    const [was, is] = [before, after].map((each) => flagsText({ [name]: each[name] as Typed }))
    if (was === is) return []
    const value = was?.replaceAll(`--${dashed(name)} `, '')
    return is === '' ? `no ${was}` : `${is} (was ${value || 'not given'})`
  })
  return [...settings, ...options]
}

/** Finds the settings that the user gave to a stored run, and prepares the same run without some of them. */
import { defaultsOf } from '../../contracts/declared-by.ts'
import { defaultsOfLength, type Settings } from '../../contracts/options.ts'
import { impliedBy } from '../../contracts/settings-in-force.ts'
import { optionsOfRun } from '../../contracts/workload.ts'
import { assignmentsOf, only, partOf } from '../../core/configuration.ts'
import { UsageError } from '../../core/errors.ts'
import type { Scenario } from '../../core/scenario.ts'
import { checkScenario } from '../../scenario/check-scenario.ts'
import { configure } from '../../scenario/configure.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'

/** Returns the assignments that came from `--set` or from a configuration file, and that differ from what ordeal would have chosen. */
export function givenSettings(run: PreparedRun): readonly string[] {
  const { settings, configuration } = run.scenario
  const [defaults, usual] = [defaultsOf(run), usualSettings(run)]
  const assumed = vendorDefaults(run)
  const isGiven = (name: string): boolean => {
    if (configuration === undefined || name in configuration.set) return true
    return partOf(name) !== undefined && hasFiles(run.scenario) && !assumed.includes(`${name}=${settings[name]}`)
  }
  return assignmentsOf(only(settings, (name, value) => isGiven(name) && ![defaults[name], usual[name]].includes(value)))
}

/** Returns the run with only these of the settings that the `original` was given. Throws UsageError if it is then impossible or less safe. */
export function withOnlySettings(run: PreparedRun, original: PreparedRun, kept: readonly string[]): PreparedRun {
  const removed = givenSettings(original).filter((each) => !kept.includes(each))
  if (removed.length === 0) return run
  const { system } = run
  const { configuration: _, ...scenario } = run.scenario
  const { upgradeTo, isolation, election } = scenario
  const set = assignmentsOf(asOptions(original)).filter((each) => !removed.includes(each))
  const options = { set, ...(upgradeTo && { upgradeTo }) }
  const { configuration, ...chosen } = configure(system, options, placeOf(run))
  const settings = { ...usualSettings(run), ...chosen.defaults, ...chosen.settings }
  const unsafe = newlyUnsafe(run, settings)
  // The same finding could then come from that setting, and would no longer show the user's problem.
  if (unsafe !== undefined)
    throw new UsageError('BAD_OPTION', `the run would have ${unsafe}, which gives up a guarantee`)
  const changed = {
    ...scenario,
    settings,
    ...(configuration && { configuration }),
    ...(isolation && { isolation: system.isolation?.(settings) }),
    ...(election && { election: system.election?.(settings) }),
  }
  return { ...run, scenario: checkScenario(changed, run, run.faultPlans) }
}

/** Returns one of these `settings` that the run lacks, and that gives up a guarantee without providing any. */
function newlyUnsafe({ system, scenario }: PreparedRun, settings: Settings): string | undefined {
  const before = assignmentsOf(scenario.settings)
  return assignmentsOf(settings).find((each) => {
    const rows = before.includes(each) ? [] : system.promises.filter((row) => row.settings.includes(each))
    return (
      rows.some(({ promised }) => promised === 'not promised') && rows.every(({ promised }) => promised !== 'promised')
    )
  })
}

/** Returns the assignments that a run gets for the keys that the user's files omit. */
function vendorDefaults(run: PreparedRun): readonly string[] {
  const { settings: given, configuration } = run.scenario
  if (configuration === undefined) return []
  const rows =
    run.system.configuration?.safety?.({ ...placeOf(run), given, files: configuration.files, entries: [] }) ?? []
  const values = [...(configuration.safety ?? []), ...rows.flatMap(({ isIdle, omitted }) => (isIdle && omitted) || [])]
  return values.flatMap(({ name, value, isDefault }) => (isDefault ? `${name}=${value}` : []))
}

function usualSettings(run: PreparedRun): Settings {
  const { system, workload, scenario } = run
  const ofLength = defaultsOfLength(optionsOfRun(system, workload), (scenario.rate * scenario.timeMs) / 1000)
  return { ...defaultsOf(run), ...ofLength, ...system.usual?.settings?.(scenario.nodes, []) }
}

/** Returns the arguments of `--set` that give the run's settings without its files, since a key cannot be taken out of the user's file. */
function asOptions(run: PreparedRun): Settings {
  const { settings, configuration, attached } = run.scenario
  if (configuration !== undefined && !hasFiles(run.scenario) && attached === undefined) return configuration.set
  const [defaults, usual] = [defaultsOf(run), usualSettings(run)]
  // The vendor's keys imply these settings of ordeal again, as long as they are there.
  const implied = impliedBy(run.system.configuration?.aliases ?? [], settings).flatMap(({ alias }) =>
    alias.values ? alias.setting : [],
  )
  const isChosen = (name: string, value: string) =>
    value !== usual[name] || value !== defaults[name] || configuration?.set[name] !== undefined
  return only(settings, (name, value) => isChosen(name, value) && !implied.includes(name))
}

function placeOf({ scenario: { nodes, version, attached }, workload }: PreparedRun) {
  const functions = Object.keys(workload.schema)
  return { nodes, version, isAttached: attached !== undefined, functions, workloadOptions: workload.options }
}

function hasFiles({ configuration }: Scenario): boolean {
  return Object.keys(configuration?.files ?? {}).length > 0
}

/**
 * Builds the command line that runs a scenario again. Every choice is spelled out, so that a later change of a default
 * does not change its meaning. harness/scenario/scenario-options.ts does the inverse, and a test checks the round trip.
 */

import { assignmentsOf, CONFIG_PARTS, pathsOf } from './configuration.ts'
import { CRASH_POINTS } from './crash-points.ts'
import { formatDurationMs } from './duration.ts'
import type { Typed } from './option-kinds.ts'
import { dashed, type NamedRow, type OptionName, ROWS, storedValue } from './option-rows.ts'
import { nodesWithClients, type Roles, roleNames } from './roles.ts'
import type { AttachedCluster, Scenario } from './scenario.ts'
import { outputsOf, SERVICE_STEPS } from './service.ts'

/** A scenario's default name lists at most this many fault families, and as many plans. */
const NAMED_MAX = 5

/**
 * Returns a scenario's default name, made of its system, workload, plans and fault families. With many families, it
 * has 'rotation' and the intensity in their place.
 */
export function scenarioName({
  system,
  workload,
  nemeses,
  plans = [],
  intensity,
}: Pick<Scenario, 'system' | 'workload' | 'nemeses' | 'plans' | 'intensity'>): string {
  const start = [system, workload, ...new Set(plans.slice(0, NAMED_MAX).map(({ name }) => name))]
  const families = [...new Set(nemeses.map(({ family }) => family))]
  if (families.length > NAMED_MAX) return [...start, 'rotation', intensity ?? 'own-pace'].join('-')
  const pace = intensity === undefined || intensity === 'normal' ? [] : [intensity]
  return [...start, ...(families.length + plans.length === 0 ? ['calm'] : families), ...pace].join('-')
}

/**
 * Returns the command that repeats the run in `folder`. If the faults came from a stored schedule or from a plan object
 * passed in code, no command-line option can express them, so the command is `ordeal run FOLDER`. No command can load
 * the fault families that such a plan got as objects (`withoutFile`), so the result is then a shell comment that says what to do.
 */
export function repeatCommand(scenario: Scenario, folder: string, withoutFile: readonly string[] = []): string {
  const hasPlanObject = scenario.plans?.some(({ from }) => from === undefined) === true
  if (hasPlanObject && withoutFile.length > 0)
    return `# Run your test or program again with seed ${scenario.seed}: only it has the code of ${withoutFile.join(', ')}.`
  return hasPlanObject || scenario.storedSchedule === true ? `ordeal run ${quoted(folder)}` : replayCommand(scenario)
}

/** Returns the replay command, quoted for a POSIX shell where needed. */
export function replayCommand(scenario: Scenario): string {
  return `ordeal run ${flagsText(replayOptions(scenario))}`
}

/** Replay commands keep this order in every release, so that they can be compared. Any other option follows these. */
const ORDER =
  `plugin system version upgradeTo image serverConfig topicConfig queueConfig clientConfig set workload nemesis
  intensity beyondPromises pace faultTime quietTime tolerance nodes attach compose env others servers port client before kill start
  nodeMemory nodeProcesses nodeLog concurrency rate time deadline seed maxOutage probes stopOnViolation expect name`.split(
    /\s+/,
  )

type Written = { readonly [name in OptionName]?: Typed | undefined }

/** Returns the options that give this scenario. */
export function replayOptions(scenario: Scenario): Written {
  const { name, nodes, roles, attached, pace = 'fixed', timeMs, untilPlansEnd } = scenario
  return {
    ...storedOptions(scenario),
    nemesis: nemesisText(scenario),
    ...(scenario.alsoTo && { to: outputsOf(scenario) }),
    pace,
    // A system with roles fixes the number of nodes, and so does a cluster of the user's.
    nodes: (roles ?? attached) === undefined ? String(nodes) : undefined,
    time: untilPlansEnd ? undefined : formatDurationMs(timeMs),
    // A shrunk or edited plan takes the place of the crash points, and has their stalls as steps.
    ...(!scenario.plans?.some((plan) => [CRASH_POINTS, SERVICE_STEPS].includes(plan.name)) && { stallTime: undefined }),
    name: name === scenarioName(scenario) ? undefined : name,
  }
}

/** Returns the options that runs and attempts store alike. */
export function storedOptions(
  spec: Partial<Pick<Scenario, 'settings' | 'configuration' | 'attached' | 'roles' | 'limits'>>,
): Written {
  const stored = ROWS.filter((row) => storedValue(spec, row) !== undefined)
  const merged = CONFIG_PARTS.filter((part) => spec.configuration?.moreFiles?.[part])
  return {
    ...Object.fromEntries(stored.map((row) => [row.name, row.kind.write(storedValue(spec, row))])),
    ...Object.fromEntries(merged.map((part) => [`${part}Config`, pathsOf(spec.configuration, part)])),
    // With configuration files, only explicit `--set` values are repeated, since defaults would override the files.
    set: assignmentsOf(spec.configuration?.set ?? spec.settings),
    ...(spec.attached && clusterOptions(spec.attached, spec.roles)),
  }
}

/** Returns the row and the value of each given option, in the order of a replay command. */
export function inReplayOrder(options: Written, order = ORDER): readonly (readonly [NamedRow, Typed])[] {
  const rank = ({ name }: NamedRow) => (order.includes(name) ? order.indexOf(name) : order.length)
  return ROWS.toSorted((a, b) => rank(a) - rank(b)).flatMap((row) => {
    const value = options[row.name] ?? []
    return Array.isArray(value) && value.length === 0 ? [] : [[row, value] as const]
  })
}

/** Writes options as a shell takes them, beginning with those in `first`. */
export function flagsText(options: Written, first: readonly string[] = []): string {
  const flags = inReplayOrder(options, [...first, ...ORDER]).flatMap(([{ name }, value]) =>
    [value]
      .flat()
      .map((each) =>
        typeof each === 'boolean' ? `--${each ? '' : 'no-'}${dashed(name)}` : `--${dashed(name)} ${quoted(each)}`,
      ),
  )
  return flags.join(' ')
}

/** Returns the options that say which nodes of the user's cluster the clients call. */
function clusterOptions({ compose, containers = [], port, services }: AttachedCluster, roles?: Roles): Written {
  const called = nodesWithClients(containers, roles)
  const uncalled = roleNames(roles?.filter(({ clients }) => clients === false))
  // `--others` is not needed if `--port` lists services, since that list already says which of them clients call.
  const otherServices = services === undefined ? uncalled : []
  const others = compose === undefined ? containers.filter((name) => !called.includes(name)) : otherServices
  const ports = services?.map((each) => `${uncalled.includes(each.service) ? ',' : '+'}${each.service}:${each.port}`)
  return {
    attach: compose === undefined && called.length > 0 ? called.join() : undefined,
    others: others.join() || undefined,
    port: ports?.join('').slice(1) ?? port?.toString(),
  }
}

function nemesisText({ nemeses, plans = [] }: Scenario): string {
  const args = nemeses.map(({ family, target, role = target, from = family }) =>
    role === undefined ? from : `${from}:${role}`,
  )
  return [...new Set(args), ...plans.flatMap(({ from }) => from ?? [])].join(',') || 'none'
}

/** Quotes an argument for a POSIX shell if it needs quoting. */
export function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}

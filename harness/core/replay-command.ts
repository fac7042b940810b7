/**
 * Builds the command line that runs a scenario again. Every choice is spelled out, so that a later change of a default
 * does not change its meaning. harness/scenario/scenario-options.ts does the inverse, and a test checks the round trip.
 */
import { formatDurationMs } from './duration.ts'
import { formatBytes, LIMIT_OPTIONS, type NodeLimits } from './node-limits.ts'
import { expectedText } from './results/expectation.ts'
import { nodesWithClients, type Roles, roleNames } from './roles.ts'
import type { AttachedCluster, Scenario, TimeRange } from './scenario.ts'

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

/**
 * Returns the replay command, with options in the order of `ordeal run --help` and quoted for a POSIX shell where
 * needed.
 */
export function replayCommand(scenario: Scenario): string {
  return ['ordeal', 'run', ...replayArgs(scenario).map(quoted)].join(' ')
}

export function replayArgs(scenario: Scenario): readonly string[] {
  const { version, image, intensity, expect } = scenario
  const args = [...(scenario.plugins ?? []).flatMap((path) => ['--plugin', path]), '--system', scenario.system]
  if (version !== undefined) args.push('--version', version)
  if (scenario.upgradeTo !== undefined) args.push('--upgrade-to', scenario.upgradeTo)
  if (image !== undefined) args.push('--image', image)
  args.push(...configurationArgs(scenario))
  args.push('--workload', scenario.workload, '--nemesis', nemesisText(scenario))
  if (intensity !== undefined) args.push('--intensity', intensity)
  if (scenario.beyondPromises === true) args.push('--beyond-promises')
  args.push(...paceArgs(scenario))
  if (scenario.toleranceMs !== undefined) args.push('--tolerance', formatDurationMs(scenario.toleranceMs))
  args.push(
    ...(scenario.attached === undefined ? nodesArgs(scenario) : attachedArgs(scenario.attached, scenario.roles)),
    ...limitArgs(scenario.limits),
    '--concurrency',
    String(scenario.concurrency),
  )
  args.push('--rate', String(scenario.rate))
  if (scenario.untilPlansEnd !== true) args.push('--time', formatDurationMs(scenario.timeMs))
  args.push('--deadline', formatDurationMs(scenario.deadlineMs), '--seed', String(scenario.seed))
  if (scenario.maxOutageMs !== undefined) args.push('--max-outage', formatDurationMs(scenario.maxOutageMs))
  if (scenario.stopOnViolation === true) args.push('--stop-on-violation')
  if (expect !== undefined) {
    args.push('--expect', expectedText(expect))
  }
  if (scenario.name !== scenarioName(scenario)) args.push('--name', scenario.name)
  args.push(...sameImageArgs(scenario))
  return args
}

/** If the user gave configuration files, only explicit `--set` values are repeated, since listing defaults would override the files. */
export function configurationArgs({
  settings,
  configuration,
}: Pick<Scenario, 'settings' | 'configuration'>): readonly string[] {
  return [
    ...Object.entries(configuration?.files ?? {}).flatMap(([part, path]) => [`--${part}-config`, path]),
    ...Object.entries(configuration?.set ?? settings).flatMap((pair) => ['--set', pair.join('=')]),
  ]
}

function paceArgs({ pace, faultTime, quietTime }: Scenario): readonly string[] {
  const text = ({ minMs, maxMs }: TimeRange): string => [...new Set([minMs, maxMs])].map(formatDurationMs).join('..')
  return [
    ...['--pace', pace ?? 'fixed'],
    ...(faultTime === undefined ? [] : ['--fault-time', text(faultTime)]),
    ...(quietTime === undefined ? [] : ['--quiet-time', text(quietTime)]),
  ]
}

/** `--nodes` is omitted if the nodes have roles, because the system then fixes their number. */
function nodesArgs({ nodes, roles }: Scenario): readonly string[] {
  return roles === undefined ? ['--nodes', String(nodes)] : []
}

/** Returns the arguments that name a cluster of the user's. */
export function attachedArgs(
  { compose, variables = {}, containers = [], servers, port, services, standIn: _, ...commands }: AttachedCluster,
  roles: Roles | undefined,
): readonly string[] {
  const called = nodesWithClients(containers, roles)
  const others = containers.filter((name) => !called.includes(name))
  const uncalled = roleNames(roles?.filter(({ clients }) => clients === false))
  // `--others` is not needed if `--port` lists services, since that list already says which of them clients call.
  const otherServices = services === undefined ? uncalled : []
  const [place, besides] =
    compose === undefined ? [['--attach', called.join()], others] : [['--compose', compose], otherServices]
  const ports =
    services
      ?.map((each) => `${uncalled.includes(each.service) ? ',' : '+'}${each.service}:${each.port}`)
      .join('')
      .slice(1) ?? port
  return [
    ...(called.length === 0 ? [] : place),
    ...Object.entries(variables).flatMap(([name, value]) => ['--env', `${name}=${value}`]),
    ...(besides.length === 0 ? [] : ['--others', besides.join()]),
    ...(servers === undefined ? [] : ['--servers', servers.join()]),
    ...(ports === undefined ? [] : ['--port', String(ports)]),
    ...Object.entries(commands).flatMap(([name, command]) => (command === undefined ? [] : [`--${name}`, command])),
  ]
}

/** Returns the arguments that name a run's images by digest. They are long, so they belong at the end of a command. */
export function sameImageArgs({ sameImages = [] }: Pick<Scenario, 'sameImages'>): readonly string[] {
  return sameImages.flatMap((pin) => ['--same-image', pin])
}

/** Returns the command-line arguments that set these node limits. */
export function limitArgs({ memoryBytes, processes, logBytes }: NodeLimits = {}): readonly string[] {
  return [
    ...(memoryBytes === undefined ? [] : [LIMIT_OPTIONS.memoryBytes, formatBytes(memoryBytes)]),
    ...(processes === undefined ? [] : [LIMIT_OPTIONS.processes, String(processes)]),
    ...(logBytes === undefined ? [] : [LIMIT_OPTIONS.logBytes, formatBytes(logBytes)]),
  ]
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

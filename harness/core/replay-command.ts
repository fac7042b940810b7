/**
 * The command line that runs a scenario again: every choice spelled out, so that a later change of a default does not
 * change what it means.
 * Pure; its inverse is harness/scenario/scenario-options.ts, and a test makes the round trip.
 */
import { formatDurationMs } from './duration.ts'
import { formatBytes, LIMIT_OPTIONS, type NodeLimits } from './node-limits.ts'
import { nodesWithClients, type Roles } from './roles.ts'
import type { AttachedCluster, Scenario } from './scenario.ts'

/** More families than that are not named one by one. */
const NAMED_MAX = 5

/** The name of a scenario that was given none: what is tested, by what, under which faults, or which turns of many. */
export function scenarioName({
  system,
  workload,
  nemeses,
  intensity,
}: Pick<Scenario, 'system' | 'workload' | 'nemeses' | 'intensity'>): string {
  const families = [...new Set(nemeses.map(({ family }) => family))]
  if (families.length > NAMED_MAX) return [system, workload, 'rotation', intensity ?? 'own-pace'].join('-')
  const pace = intensity === undefined || intensity === 'normal' ? [] : [intensity]
  return [system, workload, ...(families.length === 0 ? ['calm'] : families), ...pace].join('-')
}

/** Words in the order of `ordeal run --help`, quoted for a POSIX shell where they need it. */
export function replayCommand(scenario: Scenario): string {
  const { version, image, intensity, expect } = scenario
  const words = [...(scenario.plugins ?? []).flatMap((path) => ['--plugin', path]), '--system', scenario.system]
  if (version !== undefined) words.push('--version', version)
  if (scenario.upgradeTo !== undefined) words.push('--upgrade-to', scenario.upgradeTo)
  if (image !== undefined) words.push('--image', image)
  for (const [name, value] of Object.entries(scenario.settings)) words.push('--set', `${name}=${value}`)
  words.push('--workload', scenario.workload, '--nemesis', nemesisText(scenario))
  if (intensity !== undefined) words.push('--intensity', intensity)
  if (scenario.beyondPromises === true) words.push('--beyond-promises')
  words.push(
    ...(scenario.attached === undefined ? nodesWords(scenario) : attachedWords(scenario.attached, scenario.roles)),
    ...limitWords(scenario.limits),
    '--concurrency',
    String(scenario.concurrency),
  )
  words.push('--rate', String(scenario.rate), '--time', formatDurationMs(scenario.timeMs))
  words.push('--deadline', formatDurationMs(scenario.deadlineMs), '--seed', String(scenario.seed))
  if (scenario.stopOnViolation === true) words.push('--stop-on-violation')
  if (expect !== undefined) {
    words.push('--expect', expect.anomaly === undefined ? expect.verdict : `${expect.verdict}:${expect.anomaly}`)
  }
  if (scenario.name !== scenarioName(scenario)) words.push('--name', scenario.name)
  return ['ordeal', 'run', ...words.map(quoted)].join(' ')
}

/** Where nodes have roles, the system says how many there are. */
function nodesWords({ nodes, roles }: Scenario): readonly string[] {
  return roles === undefined ? ['--nodes', String(nodes)] : []
}

function attachedWords(
  { containers = [], servers, port, ...commands }: AttachedCluster,
  roles: Roles | undefined,
): readonly string[] {
  const called = nodesWithClients(containers, roles)
  const others = containers.filter((name) => !called.includes(name))
  return [
    ...(called.length === 0 ? [] : ['--attach', called.join()]),
    ...(others.length === 0 ? [] : ['--others', others.join()]),
    ...(servers === undefined ? [] : ['--servers', servers.join()]),
    ...(port === undefined ? [] : ['--port', String(port)]),
    ...Object.entries(commands).flatMap(([name, command]) => (command === undefined ? [] : [`--${name}`, command])),
  ]
}

/** The options that set these limits of nodes. */
export function limitWords({ memoryBytes, processes, logBytes }: NodeLimits = {}): readonly string[] {
  return [
    ...(memoryBytes === undefined ? [] : [LIMIT_OPTIONS.memoryBytes, formatBytes(memoryBytes)]),
    ...(processes === undefined ? [] : [LIMIT_OPTIONS.processes, String(processes)]),
    ...(logBytes === undefined ? [] : [LIMIT_OPTIONS.logBytes, formatBytes(logBytes)]),
  ]
}

function nemesisText({ nemeses }: Scenario): string {
  if (nemeses.length === 0) return 'none'
  const words = nemeses.map(({ family, target, role = target, from = family }) =>
    role === undefined ? from : `${from}:${role}`,
  )
  return [...new Set(words)].join(',')
}

/** For a POSIX shell, where it needs that. */
export function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}

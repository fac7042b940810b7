/**
 * Turns the options of `ordeal run` into a scenario that fixes every choice. The caller passes in the random seed to
 * use if the options name none.
 */

import { defaultsOfLength } from '../contracts/options.ts'
import type { System } from '../contracts/system.ts'
import { optionsOfRun } from '../contracts/workload.ts'
import type { ConfigOptions } from '../core/configuration.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { UsageError } from '../core/errors.ts'
import { TRANSACTION } from '../core/isolation.ts'
import { formatBytes, type NodeLimits, parseBytes } from '../core/node-limits.ts'
import { nodeNames } from '../core/node-names.ts'
import { duration, expectationOf, integer, malformed, SEED_MAX } from '../core/option-values.ts'
import { scenarioName } from '../core/replay-command.ts'
import { nodesWithClients, type Roles } from '../core/roles.ts'
import { type AttachedCluster, IMAGE_PIN, SCENARIO_FORMAT, type Scenario } from '../core/scenario.ts'
import { familiesWith, type OwnNemeses } from '../plugins/load-nemeses.ts'
import { type SystemOptions, systemAmong } from '../plugins/plugins-of-options.ts'
import { workloadOn } from '../workloads/index.ts'
import { lengthOfPlans } from './check-plans.ts'
import { checkScenario } from './check-scenario.ts'
import { configure, resolveAll } from './configure.ts'
import { defaultFaults } from './default-faults.ts'
import { defaultWorkload } from './default-workload.ts'
import type { LoadedPlans } from './load-faults.ts'
import { type NemesisOptions, nemesesOf, plansOf } from './nemesis-option.ts'
import { type PaceOptions, paceOf } from './pace-options.ts'
import type { Parts } from './parts.ts'

/**
 * The options as the user typed them. Options that were not given are absent, because this file applies all defaults.
 */
export type ScenarioOptions = NemesisOptions &
  PaceOptions &
  ConfigOptions &
  SystemOptions &
  LimitOptions & {
    readonly name?: string
    /** The plugin files that define the systems, workloads or checkers that other options name. */
    readonly plugin?: readonly string[]
    readonly version?: string
    readonly upgradeTo?: string
    readonly image?: string
    readonly sameImage?: readonly string[]
    readonly set?: readonly string[]
    readonly workload?: string
    readonly nodes?: string
    readonly concurrency?: string
    readonly rate?: string
    readonly time?: string
    readonly deadline?: string
    readonly seed?: string
    readonly maxOutage?: string
    readonly stopOnViolation?: boolean
    readonly expect?: string
  }

/** The limits on the resources that each node may use. */
export type LimitOptions = {
  readonly nodeMemory?: string
  readonly nodeProcesses?: string
  readonly nodeLog?: string
}

/**
 * The largest accepted concurrency. A higher one is almost certainly a typo, since each worker is a client that may
 * hold a connection.
 */
const CONCURRENCY_MAX = 1_000
const RATE_MAX = 1_000_000

/** A cluster that was already running, with the roles of its nodes if they differ. `keepsData` says that a compose file gives each node a volume. */
export type RunningCluster = { readonly attached: AttachedCluster; readonly roles?: Roles; readonly keepsData?: true }

/** Looks up the system and the workload that the options name. `own` holds the fault families of the files that `--nemesis` names. */
export function partsOfOptions(options: ScenarioOptions, own: OwnNemeses = new Map()): Parts {
  const system = systemAmong(options.ownSystems, options.system ?? DEFAULTS.system)
  const workload = options.workload === undefined ? defaultWorkload(system) : workloadOn(system, options.workload)
  return { system, workload, families: familiesWith(own) }
}

/**
 * `own` holds the fault families and `plans` the plans that `--nemesis` names. `running` is the cluster to test, if it
 * is already running. Throws UsageError for the first wrong option, with the given value and the valid ones.
 */
export function scenarioFromOptions(
  options: ScenarioOptions,
  randomSeed: number,
  own: OwnNemeses = new Map(),
  running?: RunningCluster,
  plans: LoadedPlans = new Map(),
  parts: Parts = partsOfOptions(options, own),
): Scenario {
  const faultPlans = [...plans.values()].map(({ plan }) => plan)
  const lasting = (length: Length) => uncheckedScenario(options, length, { ...parts, randomSeed, own, running, plans })
  const draft = lasting({ timeMs: duration('time', options.time ?? DEFAULTS.time) })
  // Some settings depend on the run's length, so the scenario is built again once the plans have determined that length.
  const isOpen = options.time === undefined && plans.size > 0
  const scenario = isOpen ? lasting(lengthOfPlans({ ...parts, scenario: draft }, faultPlans)) : draft
  checkScenario(scenario, parts, faultPlans)
  return scenario
}

type Length = Pick<Scenario, 'timeMs' | 'untilPlansEnd'>

type Loaded = Parts & {
  readonly randomSeed: number
  readonly own: OwnNemeses
  readonly running: RunningCluster | undefined
  readonly plans: LoadedPlans
}

function uncheckedScenario(options: ScenarioOptions, length: Length, loaded: Loaded): Scenario {
  const { system, workload, refusals, randomSeed, own, running, plans } = loaded
  const { nodes, roles } = running === undefined ? nodesOf(system, options) : nodesRunning(running)
  const rate = options.rate === undefined ? (workload.pace ?? DEFAULTS).rate : rateOf(options.rate)
  const table = optionsOfRun(system, workload)
  const usual = { ...defaultsOfLength(table, (rate * length.timeMs) / 1000), ...system.usual?.settings?.(nodes) }
  // Assume no default version for a cluster that the user started, since it may run any version.
  const version = running !== undefined && options.version === undefined ? undefined : versionOf(system, options)
  const where = { version, isAttached: running !== undefined, functions: Object.keys(workload.schema) }
  const { defaults, configuration, settings: given } = configure(system, options, where)
  const settings = resolveAll(system, table, { ...usual, ...defaults, ...given }, where)
  const place = { system, refusals, settings: { ...settings }, nodes, roles }
  const election = 'leads' in workload.schema ? system.election?.(settings) : undefined
  const run = { ...place, ...length, version, election, workload: workload.name }
  const nemesis = options.nemesis ?? defaultFaults(system, run, running)
  const faults = {
    ...nemesesOf(nemesis, options, { ...place, attached: running?.attached }, own, plans),
    ...plansOf(options, plans),
  }
  return {
    format: SCENARIO_FORMAT,
    name: options.name ?? scenarioName({ system: system.name, workload: workload.name, ...faults }),
    ...(options.plugin === undefined || options.plugin.length === 0 ? {} : { plugins: [...options.plugin] }),
    system: system.name,
    ...(version === undefined ? {} : { version }),
    ...(options.upgradeTo !== undefined && { upgradeTo: options.upgradeTo }),
    ...(options.image === undefined ? {} : { image: options.image }),
    ...sameImagesOf(options),
    settings: place.settings,
    ...(configuration && { configuration }),
    ...(TRANSACTION in workload.schema && system.isolation && { isolation: system.isolation(settings) }),
    ...(election && { election }),
    nodes,
    ...(roles === undefined ? {} : { roles: [...roles] }),
    ...(running === undefined ? {} : { attached: running.attached }),
    ...limitsOf(options),
    workload: workload.name,
    ...faults,
    ...paceOf(options, system, { nemeses: faults.nemeses, election }),
    concurrency: concurrencyOf(
      options.concurrency,
      nodesWithClients(nodeNames(nodes), roles).length,
      workload.pace ?? DEFAULTS,
    ),
    rate,
    ...length,
    deadlineMs: duration('deadline', options.deadline ?? DEFAULTS.deadline),
    seed: options.seed === undefined ? randomSeed : integer('seed', options.seed, 0, SEED_MAX),
    ...judgingOf(options, system),
  }
}

function judgingOf(
  options: ScenarioOptions,
  system: System,
): Pick<Scenario, 'maxOutageMs' | 'monitors' | 'stopOnViolation' | 'stopOnMonitors' | 'expect'> {
  const hasMonitors = system.runtime === 'sim' && (system.raft ?? system.monitored) !== undefined
  const stops = options.stopOnViolation === true
  const expect = options.expect === undefined ? undefined : expectationOf(options.expect)
  return {
    ...(options.maxOutage !== undefined && { maxOutageMs: duration('max-outage', options.maxOutage) }),
    ...(hasMonitors && { monitors: true }),
    ...(stops && { stopOnViolation: true }),
    // If an anomaly is expected, monitors must not stop the run, because they often see the bug long before that anomaly appears.
    ...(stops && hasMonitors && expect?.anomaly === undefined && { stopOnMonitors: true }),
    ...(expect && { expect }),
  }
}

type Nodes = { readonly nodes: number; readonly roles?: Roles | undefined }

export function nodesOf({ name, nodes, roles, usual }: System, options: Pick<ScenarioOptions, 'nodes'>): Nodes {
  if (options.nodes === undefined)
    return { nodes: roles?.length ?? usual?.nodes ?? Math.min(Math.max(DEFAULTS.nodes, nodes.min), nodes.max), roles }
  if (roles === undefined) return { nodes: integer('nodes', options.nodes, 1, 1_000) }
  throw new UsageError('NODES_OF_ROLES', `the definition of ${name} says how many nodes each role has`, {
    hint: 'Leave out --nodes. To have more nodes, change `roles` in the definition.',
  })
}

function nodesRunning({ attached: { containers, servers = [] }, roles }: RunningCluster): Nodes {
  return { nodes: (containers ?? servers).length, roles }
}

/**
 * Returns the version to test: the given one, or else the first that the system lists. An image or a simulated system has
 * no default.
 */
export function versionOf(
  system: System,
  { version, image }: Pick<ScenarioOptions, 'version' | 'image'>,
): string | undefined {
  if (version !== undefined && image !== undefined) {
    throw new UsageError('VERSION_AND_IMAGE', '--version and --image exclude each other', {
      hint: "--version names the vendor's image or one that ordeal builds; --image names any other.",
    })
  }
  if (version !== undefined || image !== undefined || system.runtime === 'sim') return version
  return system.versions[0]
}

/** Checks the values of `--same-image`, and returns an empty object if there is none. */
export function sameImagesOf({ sameImage = [] }: Pick<ScenarioOptions, 'sameImage'>): {
  readonly sameImages?: string[]
} {
  const wrong = sameImage.find((pin) => !IMAGE_PIN.test(pin))
  if (wrong !== undefined) throw malformed('same-image', wrong, 'NAME@sha256:DIGEST, as in the replay command of a run')
  return sameImage.length === 0 ? {} : { sameImages: [...sameImage] }
}

/** The container engine refuses a lower memory limit than this. */
const MEMORY_MIN = 6 * 2 ** 20
const PROCESSES_MAX = 4_194_304 // This is Linux's upper limit on process ids.
const LOG_MIN = 1024

/** Parses the nodes' resource limits, and returns an empty object if none is given. */
export function limitsOf({ nodeMemory, nodeProcesses, nodeLog }: LimitOptions): { readonly limits?: NodeLimits } {
  const limits: NodeLimits = {
    ...(nodeMemory !== undefined && { memoryBytes: size('node-memory', nodeMemory, MEMORY_MIN) }),
    ...(nodeProcesses !== undefined && { processes: integer('node-processes', nodeProcesses, 1, PROCESSES_MAX) }),
    ...(nodeLog !== undefined && { logBytes: size('node-log', nodeLog, LOG_MIN) }),
  }
  return Object.keys(limits).length === 0 ? {} : { limits }
}

function size(option: string, text: string, min: number): number {
  const bytes = parseBytes(text)
  if (bytes !== undefined && bytes >= min) return bytes
  throw malformed(option, text, `a size such as 512m or 2g, at least ${formatBytes(min)}`)
}

/** Parses `--concurrency`: a total such as '10', or '2n' for two workers per node that clients call. */
function concurrencyOf(
  text: string | undefined,
  nodes: number,
  { workersPerNode }: { readonly workersPerNode: number },
): number {
  if (text === undefined) return workersPerNode * nodes
  const perNode = /^(\d+)n$/.exec(text)
  const total = perNode === null ? text : String(Number(perNode[1]) * nodes)
  return integer('concurrency', total, 1, CONCURRENCY_MAX, text)
}

function rateOf(text: string): number {
  const rate = /^\d+(\.\d+)?$/.test(text) ? Number(text) : Number.NaN
  if (rate >= 0.001 && rate <= RATE_MAX) return rate
  throw malformed('rate', text, `operations a second, from 0.001 to ${RATE_MAX}`)
}

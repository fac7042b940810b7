/**
 * Turns the arguments of `ordeal guarantees` into plans for attempts. Each plan names a scenario and one of its forms,
 * and fixes every other choice.
 */

import { optionsOfSystem } from '../../contracts/file-system.ts'
import { resolveSettings, type Settings } from '../../contracts/options.ts'
import type { DirectedScenario, ScenarioForm } from '../../contracts/script.ts'
import type { System } from '../../contracts/system.ts'
import { acceptsAnyFunction, optionsOfRun, unsupported, type Workload, workloadFor } from '../../contracts/workload.ts'
import { invariant, UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { nodeNames } from '../../core/node-names.ts'
import { limitArgs, quoted, sameImageArgs } from '../../core/replay-command.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT } from '../../core/results/script-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import { SCENARIOS } from '../../directed/index.ts'
import type { UserCode } from '../../plugins/import-plugin.ts'
import { systemAmong } from '../../plugins/plugins-of-options.ts'
import { readsRaftLogs } from '../../run/directed/attempt-clients.ts'
import { familiesOf } from '../../run/directed/attempt-on-runtime.ts'
import { checkCombination, checkVersion } from '../../scenario/check-scenario.ts'
import { DEFAULTS } from '../../scenario/defaults.ts'
import { integer, parseSettings, SEED_MAX } from '../../scenario/option-values.ts'
import { lacking, type Refusals } from '../../scenario/possible-families.ts'
import { type LimitOptions, limitsOf, sameImagesOf, versionOf } from '../../scenario/scenario-options.ts'
import { workloadNamed, workloadOn } from '../../workloads/index.ts'

export type ScriptOptions = LimitOptions & {
  /** The files or packages that hold the user's scenarios or systems. The caller has already loaded them. */
  readonly plugin?: readonly string[]
  readonly system?: string
  readonly ownSystems?: readonly System[]
  readonly version?: string
  readonly image?: string
  readonly sameImage?: readonly string[]
  readonly set?: readonly string[]
  readonly by?: string
  readonly seed?: string
}

export type PreparedAttempt = {
  readonly scenario: DirectedScenario
  readonly system: System
  /** The plan for the first execution of the scenario's script. The plans of repetitions and retries derive from it. */
  readonly plan: AttemptSpec
  /** The plugins, if they were loaded from the copies in a stored folder. */
  readonly copies?: readonly UserCode[]
}

const DEFAULT_SYSTEM = 'etcd'
const WAYS: readonly ScenarioForm['by'][] = ['messages', 'packets', 'clients']
/** This setting makes a system in containers route the messages between its nodes through a proxy. */
const PROXIED: Settings = { peers: 'proxied' }
/** An attempt keeps every message between the nodes, so its workload is slower than that of a run unless it says otherwise. */
const LOAD_RATE = 100

/**
 * Plans the named directed scenarios. Without names, it plans every variant that the system can run, except for
 * scenarios that reproduce an upstream bug, and forms that need other settings, of which it tells `onLeftOut`. A simulated
 * system uses `randomSeed` unless the options give a seed.
 * Throws UsageError for an unknown name, variant, system or setting, and if nothing is left to run.
 */
export function planScripts(
  names: readonly string[],
  options: ScriptOptions,
  randomSeed: number,
  onLeftOut?: (note: string) => void,
): readonly PreparedAttempt[] {
  const system = systemAmong(options.ownSystems, options.system ?? DEFAULT_SYSTEM)
  const way = wayNamed(options.by)
  const asked = names.length > 0 ? names.flatMap((name) => formsNamed(name)) : formsOfGuarantees(system)
  const chosen = asked.filter(({ form }) => way === undefined || form.by === way)
  if (chosen.length === 0)
    throw new UsageError('NO_SCENARIO', `none of the scenarios has a form by ${way ?? 'any way'} for ${system.name}`, {
      hint: 'A scenario for a known bug runs only if you name it. `ordeal list scenarios NAME` shows the forms of one.',
    })
  const choices = choicesOf(system, options, randomSeed)
  const conflicts = chosen.map((each) => (names.length > 0 ? undefined : conflictOf(system, each, options)))
  const fitting = chosen.filter((_, i) => conflicts[i] === undefined)
  // If no form fits, planning the first one reports its conflict.
  const plans = (fitting.length > 0 ? fitting : chosen).map(({ scenario, form }) =>
    planAttempt(system, scenario, form, options, choices),
  )
  for (const conflict of conflicts) if (conflict !== undefined) onLeftOut?.(`${conflict}, so it is left out`)
  return plans
}

type Chosen = { readonly scenario: DirectedScenario; readonly form: ScenarioForm }

/** Looks up the scenario and the system that a stored plan names. Throws UsageError if either is unknown. */
export function attemptPlanOf(plan: AttemptSpec, ownSystems?: readonly System[]): PreparedAttempt {
  return { scenario: scenarioNamed(plan.scenario), system: systemAmong(ownSystems, plan.system), plan }
}

/** Plans a stored try again. Anybody may have edited its file, so its choices pass the same checks as options do. */
export function planAgain(stored: AttemptSpec, ownSystems: readonly System[]): PreparedAttempt {
  const { plugins: plugin = [], sameImages: sameImage = [], system, version, image, settings, seed = 0 } = stored
  const set = Object.entries(settings).map((pair) => pair.join('='))
  const options = { plugin, system, ownSystems, sameImage, set, ...(version && { version }), ...(image && { image }) }
  const [prepared] = planScripts([`${stored.scenario}:${stored.form}`], options, seed)
  invariant(prepared !== undefined, 'a named form is planned or refused')
  const { limits, load, attempt } = stored
  return { ...prepared, plan: { ...prepared.plan, ...(limits && { limits }), ...(load && { load }), attempt } }
}

/** Returns the command line that repeats the attempt. */
export function replayOf(plan: AttemptSpec): string {
  const { plugins = [], scenario, form, system, version, image, settings, limits, seed } = plan
  const args = ['ordeal', 'guarantees', `${scenario}:${form}`, ...plugins.flatMap((path) => ['--plugin', path])]
  args.push('--system', system)
  if (version !== undefined) args.push('--version', version)
  if (image !== undefined) args.push('--image', image)
  for (const [name, value] of Object.entries(settings)) args.push('--set', `${name}=${value}`)
  args.push(...limitArgs(limits))
  if (seed !== undefined) args.push('--seed', String(seed))
  return [...args, ...sameImageArgs(plan)].map(quoted).join(' ')
}

/**
 * Returns the forms (variants of scenarios) that the system can run. Scenarios that reproduce an upstream bug are left
 * out, since they run only by name. On containers so are those with disk faults, whose helper has more rights than others.
 */
function formsOfGuarantees(system: System): readonly Chosen[] {
  const needsHelper = (scenario: DirectedScenario) =>
    system.runtime === 'containers' && familiesOf(scenario).some(({ needs }) => needs.includes('disk'))
  return SCENARIOS.filter(({ upstream }) => upstream === undefined)
    .flatMap(allForms)
    .filter(({ scenario, form }) => whyNot(system, scenario, form) === undefined && !needsHelper(scenario))
}

function allForms(scenario: DirectedScenario): readonly Chosen[] {
  return scenario.forms.map((form) => ({ scenario, form }))
}

/**
 * Returns all forms for a name such as 'leader-crash-after-commit', and one form for 'leader-crash-after-commit:full'.
 */
function formsNamed(text: string): readonly Chosen[] {
  const [name = '', form, ...more] = text.split(':')
  const scenario = scenarioNamed(name)
  if (form === undefined) return allForms(scenario)
  const found = allForms(scenario).filter((each) => each.form.name === form)
  if (found.length === 0 || more.length > 0) {
    const wanted = [form, ...more].join(':')
    throw unknownName(
      'UNKNOWN_FORM',
      `form of ${name}:`,
      wanted,
      scenario.forms.map((each) => each.name),
    )
  }
  return found
}

/** Throws UsageError UNKNOWN_SCENARIO, which suggests the most similar name. */
function scenarioNamed(name: string): DirectedScenario {
  const found = SCENARIOS.find((scenario) => scenario.name === name)
  if (found === undefined)
    throw unknownName(
      'UNKNOWN_SCENARIO',
      'scenario',
      name,
      SCENARIOS.map((each) => each.name),
    )
  return found
}

function wayNamed(text: string | undefined): ScenarioForm['by'] | undefined {
  if (text === undefined) return undefined
  const way = WAYS.find((each) => each === text)
  if (way === undefined) throw unknownName('UNKNOWN_WAY', 'way of --by:', text, WAYS)
  return way
}

/**
 * Returns the part of a plan that the options choose: the seed for a simulated system, or the version, image and
 * resource limits for a system in containers.
 */
function choicesOf(
  system: System,
  options: ScriptOptions,
  randomSeed: number,
): Pick<AttemptSpec, 'version' | 'image' | 'sameImages' | 'limits' | 'seed'> {
  const { image, seed } = options
  const version = versionOf(system, options)
  const runs = {
    ...(version === undefined ? {} : { version }),
    ...(image === undefined ? {} : { image }),
    ...sameImagesOf(options),
    ...limitsOf(options),
  }
  checkVersion(runs, system)
  if (system.runtime === 'sim') return { seed: seed === undefined ? randomSeed : integer('seed', seed, 0, SEED_MAX) }
  if (seed !== undefined)
    throw new UsageError('NOT_SIMULATED', `${system.name} runs in containers: no seed fixes what it does`, {
      hint: 'Leave out --seed.',
    })
  return runs
}

function planAttempt(
  system: System,
  scenario: DirectedScenario,
  form: ScenarioForm,
  options: ScriptOptions,
  choices: Pick<AttemptSpec, 'version' | 'image' | 'sameImages' | 'limits' | 'seed'>,
): PreparedAttempt {
  const why = whyNot(system, scenario, form)
  if (why !== undefined)
    throw new UsageError('NOT_ON_SYSTEM', `${scenario.name}:${form.name} cannot run on ${system.name}: ${why}`)
  const conflict = conflictOf(system, { scenario, form }, options)
  if (conflict !== undefined) throw new UsageError('SETTING_NEEDED', conflict)
  const { plugin = [] } = options
  const workload = backgroundWorkload(system, scenario)
  const table = workload === undefined ? optionsOfSystem(system) : optionsOfRun(system, workload)
  const plan: AttemptSpec = {
    format: SCRIPT_RECORD_FORMAT,
    ...(plugin.length === 0 ? {} : { plugins: plugin }),
    scenario: scenario.name,
    form: form.name,
    system: system.name,
    ...choices,
    settings: { ...resolveSettings(table, { ...parseSettings(options.set ?? []), ...neededBy(system, form) }) },
    nodes: form.nodes,
    ...(workload && { load: paced(workload, scenario, nodesWithClients(nodeNames(form.nodes), system.roles).length) }),
    ...(system.runtime === 'sim' && system.raft && { monitors: true }),
    attempt: 1,
  }
  checkCombination(system, { ...plan, functions: functionsOf(system, scenario) })
  familiesOf(scenario) // This refuses an unknown name before a cluster starts.
  if (system.runtime === 'sim') refuseLacking(scenario, system, plan)
  return { scenario, system, plan }
}

function neededBy(system: System, form: ScenarioForm): Settings {
  const isProxied = form.by === 'messages' && system.runtime === 'containers'
  return { ...form.settings, ...(isProxied ? PROXIED : {}) }
}

/** Names a setting that the form needs and the options contradict, or returns undefined if there is none. */
function conflictOf(system: System, { scenario, form }: Chosen, options: ScriptOptions): string | undefined {
  const given = parseSettings(options.set ?? [])
  const against = Object.entries(neededBy(system, form)).find(([name, value]) => (given[name] ?? value) !== value)
  return against && `${scenario.name}:${form.name} needs ${against.join('=')}, not ${given[against[0]]}`
}

/** Throws UsageError NOT_ON_SYSTEM if a family in `uses` is impossible. */
export function refuseLacking(
  scenario: DirectedScenario,
  system: System,
  { form, settings }: AttemptSpec,
  refusals?: Refusals,
): void {
  const lacks = familiesOf(scenario).flatMap((family) =>
    lacking(family, system, settings, refusals).map((lack) => `${family.type}: ${lack}`),
  )
  if (lacks.length > 0)
    throw new UsageError('NOT_ON_SYSTEM', `${scenario.name}:${form} cannot run on ${system.name}: ${lacks.join('; ')}`)
}

/** Returns the client functions that the script and its workload call. */
export function functionsOf(system: System, scenario: DirectedScenario): readonly string[] {
  const workload = backgroundWorkload(system, scenario)
  return [...scenario.functions, ...Object.keys(workload === undefined ? {} : workloadFor(workload, system).schema)]
}

function backgroundWorkload(system: System, { load }: DirectedScenario): Workload | undefined {
  return load === undefined ? undefined : workloadOn(system, typeof load === 'string' ? load : load.workload)
}

function paced({ name, pace }: Workload, { load }: DirectedScenario, nodes: number): NonNullable<AttemptSpec['load']> {
  const usual = pace ?? DEFAULTS
  const { rate = Math.min(usual.rate, LOAD_RATE), concurrency = usual.workersPerNode * nodes } =
    typeof load === 'object' ? load : {}
  return { workload: name, rate, concurrency }
}

function whyNot(system: System, scenario: DirectedScenario, form: ScenarioForm): string | undefined {
  if (scenario.systems !== undefined && !scenario.systems.includes(system.name))
    return `it is about ${scenario.systems.join(', ')}`
  const missing = scenario.functions.filter((f) => !system.functions.includes(f) && !acceptsAnyFunction(system))
  if (missing.length > 0) return `its client has no ${missing.join(', ')}`
  if (system.followsLeader === true)
    return 'its client follows the leader, and a script calls the nodes that it chooses'
  const { workload: name } = scenario
  const workload = name === undefined ? { plainValues: false } : workloadNamed(name)
  const background = backgroundWorkload(system, scenario)
  const { reason } = unsupported(background ?? { ...workload, schema: {} }, system) ?? {}
  if (reason !== undefined) return reason
  const needsLogs = readsRaftLogs(scenario, background?.name)
  if (system.runtime === 'sim') {
    const isBlackBox =
      form.by !== 'messages' && !needsLogs && (background !== undefined || scenario.facts === undefined)
    return system.raft === undefined && !isBlackBox ? 'nothing understands its messages' : undefined
  }
  if (form.by === 'messages' && system.startPeerProxy === undefined) return 'nothing understands its messages'
  return needsLogs && system.raftLog === undefined ? 'its log cannot be read' : undefined
}

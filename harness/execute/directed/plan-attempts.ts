/**
 * Turns the arguments of `ordeal guarantees` into plans for attempts. Each plan names a scenario and one of its forms,
 * and fixes every other choice.
 */

import { optionsOfSystem } from '../../contracts/file-system.ts'
import { resolveSettings } from '../../contracts/options.ts'
import type { DirectedScenario } from '../../contracts/script.ts'
import type { System } from '../../contracts/system.ts'
import { optionsOfRun, type Workload, workloadFor } from '../../contracts/workload.ts'
import { invariant, UsageError } from '../../core/errors.ts'
import { nodeNames } from '../../core/node-names.ts'
import { limitArgs, quoted, sameImageArgs } from '../../core/replay-command.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT } from '../../core/results/script-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import type { UserCode } from '../../plugins/import-plugin.ts'
import { systemAmong } from '../../plugins/plugins-of-options.ts'
import { familiesOf } from '../../run/directed/attempt-on-runtime.ts'
import { checkCombination, checkNodeCount, checkVersion } from '../../scenario/check-scenario.ts'
import { DEFAULTS } from '../../scenario/defaults.ts'
import { integer, parseSettings, SEED_MAX } from '../../scenario/option-values.ts'
import { lacking, type Refusals } from '../../scenario/possible-families.ts'
import { type LimitOptions, limitsOf, nodesOf, sameImagesOf, versionOf } from '../../scenario/scenario-options.ts'
import { chooseForms, type FormOptions, fullName, type LeftOut, scenarioNamed } from './choose-forms.ts'
import { backgroundWorkload, type Chosen, neededBy, nodesFor, type Tested } from './form-needs.ts'

export type ScriptOptions = LimitOptions &
  FormOptions & {
    /** The files or packages that hold the user's scenarios or systems. The caller has already loaded them. */
    readonly plugin?: readonly string[]
    readonly system?: string
    readonly ownSystems?: readonly System[]
    readonly version?: string
    readonly image?: string
    readonly sameImage?: readonly string[]
    readonly set?: readonly string[]
    readonly nodes?: string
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
/** An attempt keeps every message between the nodes, so its workload is slower than that of a run unless it says otherwise. */
const LOAD_RATE = 100

/**
 * Plans the forms that `chooseForms` chooses, and tells `onLeftOut` of the others. A simulated system uses `randomSeed` unless
 * the options give a seed.
 * Throws UsageError for an unknown name, variant, system or setting, and if nothing is left to run.
 */
export function planScripts(
  names: readonly string[],
  options: ScriptOptions,
  randomSeed: number,
  onLeftOut?: (note: string, form?: LeftOut) => void,
): readonly PreparedAttempt[] {
  const system = systemAmong(options.ownSystems, options.system ?? DEFAULT_SYSTEM)
  const nodes = options.nodes === undefined ? undefined : nodesOf(system, options).nodes
  if (nodes !== undefined) checkNodeCount(system, nodes)
  const tested = { system, settings: parseSettings(options.set ?? []), nodes, attached: undefined }
  const { chosen, leftOut } = chooseForms(names, tested, options)
  const choices = choicesOf(system, options, randomSeed)
  const plans = chosen.map((each) => planAttempt(tested, each, options, choices))
  for (const each of leftOut) onLeftOut?.(`${fullName(each)} ${each.reason}, so it is left out`, each)
  return plans
}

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
  tested: Tested,
  { scenario, form }: Chosen,
  options: ScriptOptions,
  choices: Pick<AttemptSpec, 'version' | 'image' | 'sameImages' | 'limits' | 'seed'>,
): PreparedAttempt {
  const { system, settings } = tested
  const nodes = nodesFor(tested, form)
  const usual = form.by === 'outside' ? system.usual?.settings?.(nodes) : {}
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
    settings: { ...resolveSettings(table, { ...usual, ...settings, ...neededBy(system, form) }) },
    nodes,
    ...(workload && { load: paced(workload, scenario, nodesWithClients(nodeNames(nodes), system.roles).length) }),
    ...(system.runtime === 'sim' && system.raft && { monitors: true }),
    attempt: 1,
  }
  checkCombination(system, { ...plan, functions: functionsOf(system, scenario) })
  familiesOf(scenario, form.name) // This refuses an unknown name before a cluster starts.
  if (system.runtime === 'sim') refuseLacking(scenario, system, plan)
  return { scenario, system, plan }
}

/** Throws UsageError NOT_ON_SYSTEM if a family in `uses` is impossible. */
export function refuseLacking(
  scenario: DirectedScenario,
  system: System,
  { form, settings }: AttemptSpec,
  refusals?: Refusals,
): void {
  const lacks = familiesOf(scenario, form).flatMap((family) =>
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

function paced({ name, pace }: Workload, { load }: DirectedScenario, nodes: number): NonNullable<AttemptSpec['load']> {
  const usual = pace ?? DEFAULTS
  const { rate = Math.min(usual.rate, LOAD_RATE), concurrency = usual.workersPerNode * nodes } =
    typeof load === 'object' ? load : {}
  return { workload: name, rate, concurrency }
}

/** Turns options or a stored scenario into a plan: a checked scenario, with the user's code that it needs loaded. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { Scenario } from '../core/scenario.ts'
import { ATTACHED, registerAttached, withoutSecrets } from '../plugins/attached-system.ts'
import type { UserCode } from '../plugins/import-plugin.ts'
import { codeOf } from '../plugins/import-plugin.ts'
import { loadOwnNemeses, usersFamilies } from '../plugins/load-nemeses.ts'
import { loadPlugins } from '../plugins/load-plugins.ts'
import { codeKeptIn } from '../plugins/plugin-files.ts'
import { loadNamed } from '../plugins/plugins-of-options.ts'
import { requireTrust, requireTrustedFile } from '../plugins/trust.ts'
import { SCENARIO_FILE } from '../run/store.ts'
import { inFile, readScenario } from '../run/store-reader.ts'
import type { ImageObserver } from '../runtime/docker/images/image-progress.ts'
import { type AttachOptions, attachedBy } from './attach-option.ts'
import { checkScenario } from './check-scenario.ts'
import { nemesisFilesIn, tryForAll } from './nemesis-option.ts'
import { type ScenarioOptions, scenarioFromOptions } from './scenario-options.ts'

export type RunPlan = {
  readonly scenario: Scenario
  /** The fault families that come from the user's files. */
  readonly own: readonly FaultFamily[]
  /** The source code of the user's fault families, which the run keeps in its folder. */
  readonly nemeses: readonly UserCode[]
  /** The source code of the user's plugins, which the run keeps in its folder. */
  readonly plugins: readonly UserCode[]
}

export type RunPlanner = Pick<RunPlan, 'nemeses' | 'plugins'> & {
  /**
   * Validates every option and returns a provisional scenario, without contacting the container engine. With `--nemesis
   * all`, it may therefore include faults that the engine's kernel cannot inject.
   */
  draft(): Scenario
  /**
   * Plans a run with this seed, unless the options name another. For `--nemesis all`, it probes the engine's kernel, and
   * `observer` follows the build of the image for that.
   */
  plan(seed: number, observer?: ImageObserver): Promise<RunPlan>
}

/** Loads the plugins and fault families that the options name. Rejects with UsageError or PluginError. */
export async function runPlanner(typed: ScenarioOptions & AttachOptions): Promise<RunPlanner> {
  const { options: named, plugins } = await loadNamed(typed)
  const running = await attachedBy(named)
  const options = running?.attached.client === undefined ? named : { ...named, system: ATTACHED }
  const own = await loadOwnNemeses(nemesisFilesIn(options.nemesis ?? ''))
  const nemeses = codeOf(own.keys())
  return {
    nemeses,
    plugins,
    draft: () => scenarioFromOptions(options, 0, own, running),
    async plan(seed, observer = {}) {
      await tryForAll(options, observer)
      const scenario = withSecretsHidden(scenarioFromOptions(options, seed, own, running))
      return { scenario, own: [...own.values()].flat(), nemeses, plugins }
    },
  }
}

/**
 * Plans a run from a scenario file or from the folder of a run. Unless `trustPlugins` is set, it refuses to execute
 * code that came from another machine.
 */
export async function planStoredRun(path: string, trustPlugins: boolean): Promise<RunPlan> {
  const inside = join(path, SCENARIO_FILE)
  const file = existsSync(inside) ? inside : path
  const scenario = readScenario(file)
  const named = scenario.nemeses.flatMap(({ from }) => from ?? [])
  // Given a run's folder, load its copies of the user's code, because the originals may have changed or be gone.
  const isKept = existsSync(inside)
  if (!trustPlugins) isKept ? requireTrust(path) : requireTrustedFile(file, scenario)
  const plugins = await loadPlugins(scenario.plugins ?? [], isKept ? codeKeptIn(path, 'plugins') : undefined)
  if (scenario.attached !== undefined) registerAttached(scenario.attached, scenario.workload)
  const kept = isKept ? codeKeptIn(path, 'nemeses') : undefined
  const families = await loadOwnNemeses(named, kept)
  const own = usersFamilies(families)
  const complete = inFile(file, () => checkScenario(scenario, own))
  return { scenario: withSecretsHidden(complete), own, nemeses: codeOf(families.keys(), kept), plugins }
}

/**
 * Replaces the secrets in an attached cluster's shell commands with placeholders, because the scenario is stored with
 * the run.
 */
function withSecretsHidden(scenario: Scenario): Scenario {
  return scenario.attached === undefined ? scenario : { ...scenario, attached: withoutSecrets(scenario.attached) }
}

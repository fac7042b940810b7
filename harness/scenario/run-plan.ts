/** Turns options into what a run needs: a checked scenario, with the user's code and plans of faults loaded. */
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import type { Schedule } from '../core/results/record.ts'
import type { Scenario } from '../core/scenario.ts'
import { ATTACHED, registerAttached, withoutSecrets } from '../plugins/attached-system.ts'
import type { UserCode } from '../plugins/import-plugin.ts'
import { loadNamed } from '../plugins/plugins-of-options.ts'
import type { ImageObserver } from '../runtime/docker/images/image-progress.ts'
import { type AttachOptions, attachedBy } from './attach-option.ts'
import { DEFAULTS } from './defaults.ts'
import { type LoadedFaults, loadFaults } from './load-faults.ts'
import { itemsOf } from './nemesis-items.ts'
import { asksForAll, tryForAll } from './nemesis-option.ts'
import { type ScenarioOptions, scenarioFromOptions } from './scenario-options.ts'

export type PreparedRun = {
  readonly scenario: Scenario
  /** The fault families that come from the user's files. */
  readonly own: readonly FaultFamily[]
  /** The plans of faults, in the order of `scenario.plans`. */
  readonly faultPlans?: readonly FaultPlan[]
  /** The random faults to execute in place of those that the seed draws. */
  readonly schedule?: Schedule
  /** True for `--nemesis all`, whose run may start again (retry-missed.ts). Stored runs and replay commands repeat exactly. */
  readonly retriesMissed?: boolean
  /** The source code of the user's fault families and TypeScript plans, which the run keeps in its folder. */
  readonly nemeses: readonly UserCode[]
  /** The files among `nemeses` that export families, as they were typed. */
  readonly familyFiles?: readonly string[]
  /** The texts of the YAML and JSON plans, which the run keeps in its folder. */
  readonly planFiles?: readonly UserCode[]
  /** The source code of the user's plugins, which the run keeps in its folder. */
  readonly plugins: readonly UserCode[]
}

export type RunPlanner = {
  /** The user's plugins, families and plans, as they were loaded. */
  readonly code: readonly UserCode[]
  /**
   * Validates every option and returns a provisional scenario, without contacting the container engine. With `--nemesis
   * all`, it may therefore include faults that the engine's kernel cannot inject.
   */
  draft(): Scenario
  /** Plans a run as `plan` does, but never contacts the engine, and so has the same caveat as `draft`. */
  planOffline(seed: number): PreparedRun
  /**
   * Plans a run with this seed, unless the options name another. For `--nemesis all`, it probes the engine's kernel, and
   * `observer` follows the build of the image for that.
   */
  plan(seed: number, observer?: ImageObserver): Promise<PreparedRun>
}

/** Loads the plugins, fault families and plans that the options name. Rejects with UsageError or PluginError. */
export async function runPlanner(typed: ScenarioOptions & AttachOptions, trustPlugins = false): Promise<RunPlanner> {
  const { options: named, plugins } = await loadNamed(typed)
  const running = await attachedBy(named)
  const options = running?.attached.client === undefined ? named : { ...named, system: ATTACHED }
  const register = () => running && registerAttached(running.attached, options.workload ?? DEFAULTS.workload)
  register() // The probes for `--nemesis all` look the system up before there is a scenario.
  const faults = await loadFaults(itemsOf(options.nemesis ?? ''), { trustPlugins })
  const scenarioOf = (seed: number) => {
    register() // Another cell of a suite may have registered its own client since.
    return scenarioFromOptions(options, seed, faults.own, running, faults.plans)
  }
  const retry = asksForAll(options.nemesis ?? '') && { retriesMissed: true }
  const planOffline = (seed: number) => ({ ...runPlanOf(scenarioOf(seed), faults, plugins), ...retry })
  return {
    code: [...plugins, ...faults.code, ...faults.planFiles],
    draft: () => scenarioOf(0),
    planOffline,
    async plan(seed, observer = {}) {
      await tryForAll(options, observer)
      return planOffline(seed)
    },
  }
}

export function runPlanOf(scenario: Scenario, faults: LoadedFaults, plugins: readonly UserCode[]): PreparedRun {
  const { own, plans, code, planFiles } = faults
  const { attached } = scenario
  return {
    // The scenario is stored with the run, so the secrets in an attached cluster's commands give way to placeholders.
    scenario: attached === undefined ? scenario : { ...scenario, attached: withoutSecrets(attached) },
    own: [...own.values()].flat(),
    faultPlans: [...plans.values()].map(({ plan }) => plan),
    nemeses: code,
    familyFiles: [...own].flatMap(([path, families]) => (families.length === 0 ? [] : path)),
    planFiles,
    plugins,
  }
}

/**
 * Looks up the system, the workload and the fault families for a case, which is one generated run of a campaign and
 * stores only their names.
 */

import { compose } from '../../../checkers/compose.ts'
import { FAULT_FAMILIES, faultFamily } from '../../../nemesis/index.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { type Budget, DEFAULT_BUDGET } from '../../contracts/checker.ts'
import { resolveSettings, type Settings } from '../../contracts/options.ts'
import type { SimSystem } from '../../contracts/sim-system.ts'
import type { System } from '../../contracts/system.ts'
import { unsupported } from '../../contracts/workload.ts'
import type { Case } from '../../core/case.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { parseSettings } from '../../core/option-values.ts'
import type { LoadedPlugin } from '../../plugins/load-plugins.ts'
import { systemAmong } from '../../plugins/plugins-of-options.ts'
import { CAMPAIGN_LOADS, campaignLoad, REGISTER } from '../../simulator/campaign/campaign-loads.ts'
import type { CaseParts } from '../../simulator/campaign/case-parts.ts'
import { BUG_SETTING, type CampaignSubject, type DrawOptions } from '../../simulator/campaign/draw/draw-options.ts'
import { workloadNamed } from '../../workloads/index.ts'

/**
 * The checkers' search budget in a campaign. A generated run has few operations per register, so if its check needs
 * more search steps, the time is better spent on another seed.
 */
export const CASE_BUDGET: Budget = { ...DEFAULT_BUDGET, steps: 2_000_000 }

/**
 * Returns the simulated system of this name, if campaigns can run on it. Throws UsageError UNKNOWN_SYSTEM,
 * WORKLOAD_UNSUPPORTED, or NOT_SIMULATED for a system that runs in containers.
 */
export function simulatedSystem(name: string, ownSystems?: readonly System[]): SimSystem {
  const system = systemAmong(ownSystems, name)
  if (system.runtime !== 'sim')
    throw new UsageError('NOT_SIMULATED', `${name} runs in containers: there is no replay of it, and no campaign`, {
      hint: 'Campaigns need a simulated system, such as raft-kv. For one in containers, write `explore: true`, or use `ordeal run`.',
    })
  if (workloadsOf(system).length === 0)
    throw new UsageError('WORKLOAD_UNSUPPORTED', `${name} can run none of the workloads of campaigns`, {
      hint: `Use \`ordeal run --system ${name} --workload NAME --seed N\`. The same seed gives the same run.`,
    })
  return system
}

/** Keeps only the plugins that define the system. A campaign's random tests use only built-in workloads and faults. */
export function pluginsOfCampaign(system: string, loaded: readonly LoadedPlugin[]): readonly LoadedPlugin[] {
  return loaded.filter(({ systems }) => systems.some(({ name }) => name === system))
}

function workloadsOf(system: SimSystem): readonly string[] {
  return CAMPAIGN_LOADS.flatMap(({ name }) => (unsupported(workloadNamed(name), system) === undefined ? name : []))
}

/**
 * Returns the workload of every case of a campaign: the one that was asked for, or else `watch` for a deliberate bug of
 * watches. Returns no workload if each seed draws its own. Throws UsageError UNKNOWN_WORKLOAD or WORKLOAD_UNSUPPORTED.
 */
export function workloadFromOptions(
  system: SimSystem,
  given: { readonly workload?: string | undefined; readonly standard?: boolean | undefined },
  bug: string | undefined,
): Pick<DrawOptions, 'workload' | 'standard'> {
  const standard = given.standard === true
  const workload = given.workload ?? (standard ? REGISTER : isOfWatches(bug) ? 'watch' : undefined)
  if (workload === undefined) return {}
  const possible = workloadsOf(system)
  if (!possible.includes(campaignLoad(workload).name))
    throw new UsageError('WORKLOAD_UNSUPPORTED', `${system.name} cannot run the workload '${workload}'`, {
      hint: `Campaigns run these workloads there: ${possible.join(', ')}`,
    })
  if (standard && workload !== REGISTER)
    throw new UsageError('WORKLOAD_UNSUPPORTED', `standard cases have the workload ${REGISTER}, and not ${workload}`, {
      hint: 'Leave out --standard or --workload.',
    })
  return { workload, standard }
}

function isOfWatches(bug: string | undefined): boolean {
  return WATCH_BUGS.some(({ name }) => name === bug)
}

/** Throws UsageError WORKLOAD_UNSUPPORTED if the workload cannot expose the deliberately injected bug, so that every test would pass. */
export function requireBugCanShow({ settings, workload, standard }: DrawOptions): void {
  const bug = settings[BUG_SETTING]
  const needed = isOfWatches(bug) ? ['watch'] : BUGS.find(({ name }) => name === bug)?.workloads
  if (workload === undefined || needed === undefined || needed.includes(workload)) return
  throw new UsageError('WORKLOAD_UNSUPPORTED', `the bug ${bug} cannot show in the workload ${workload}`, {
    hint: `It needs one of these: ${needed.join(', ')}.${standard ? ' Leave out --standard, whose cases have only registers.' : ''}`,
  })
}

/**
 * Returns the system's settings for every run of a campaign. If a deliberate bug is chosen, they also switch it on and
 * include the settings that expose it. Throws UsageError UNKNOWN_SETTING, SETTING_VALUE or UNKNOWN_BUG.
 */
export function settingsFromOptions(system: SimSystem, given: readonly string[], bug: string | undefined): Settings {
  const settings = parseSettings(given)
  resolveSettings(system.options, settings)
  if (bug === undefined) return settings
  if (!system.bugs.includes(bug)) throw unknownName('UNKNOWN_BUG', 'bug', bug, system.bugs)
  return { ...neededBy(bug), ...settings, [BUG_SETTING]: bug }
}

/**
 * Returns the names of the settings that shrinking must not change: the case's bug, and the settings that the bug
 * needs.
 */
export function settingsNeeded({ settings }: Pick<Case, 'settings'>): readonly string[] {
  return [BUG_SETTING, ...Object.keys(neededBy(settings[BUG_SETTING]))]
}

export function defaultsOf({ options }: SimSystem): Settings {
  return Object.fromEntries(Object.entries(options).map(([name, option]) => [name, option.default]))
}

function neededBy(bug: string | undefined): Settings {
  return BUGS.find(({ name }) => name === bug)?.settings ?? {}
}

/**
 * Campaigns draw from these fault families, in this order. Adding one changes every draw, so the known failing seeds
 * must then be searched again (`npm run seeds`).
 */
const DRAWN_FAMILIES = [
  'kill',
  'pause',
  'power',
  'partition',
  'packet',
  'clock',
  'clock-jump',
  'disk',
  'transfer',
  'members',
  'lying-disk',
  'bit-flip',
]

export function subjectOf(name: string, ownSystems?: readonly System[]): CampaignSubject {
  const system = simulatedSystem(name, ownSystems)
  return { system, families: DRAWN_FAMILIES.map((type) => faultFamily(type)), workloads: workloadsOf(system) }
}

export function partsOf(
  { system, workload }: Pick<Case, 'system' | 'workload'>,
  ownSystems?: readonly System[],
): CaseParts {
  return {
    system: simulatedSystem(system, ownSystems),
    families: FAULT_FAMILIES,
    workload: workloadNamed(workload),
    check: (names, history, facts) => compose(names, history, facts, CASE_BUDGET),
  }
}

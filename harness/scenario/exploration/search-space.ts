/** Works out what an exploration may draw, from the system's declaration and the user's options. It needs no engine. */
import { upgrade } from '../../../nemesis/families/upgrade.ts'
import type { System } from '../../contracts/system.ts'
import { acceptsAnyFunction, unsupported } from '../../contracts/workload.ts'
import { CONFIG_PARTS, partOf } from '../../core/configuration.ts'
import { UsageError } from '../../core/errors.ts'
import { parseSettings } from '../../core/option-values.ts'
import type { Variations } from '../../core/variations.ts'
import { WORKLOADS, workloadOn } from '../../workloads/index.ts'
import { spelled } from '../configure.ts'
import { loadRunPreparer, type RunPreparer } from '../prepare-run.ts'
import type { ScenarioOptions } from '../scenario-options.ts'
import { Draft, draftOrError, type Fixed } from './draft.ts'

export type SearchSpace = {
  /** The preparer of the user's options alone. */
  readonly preparer: RunPreparer
  readonly fixed: Fixed
  readonly variations: Variations
  /** A draft for each workload, with the settings that it needs. Every seed begins with one of them. */
  readonly starts: readonly [Draft, ...Draft[]]
  readonly hasDiskFaults: boolean
  /** The version to which a seed may upgrade the cluster: the user's, or else the newest that the system accepts. */
  readonly upgradeTo: string | undefined
}

/** Rejects with UsageError or PluginError if no workload can run with the user's options. */
export async function loadSearchSpace(typed: ScenarioOptions): Promise<SearchSpace> {
  const { powerLoss, upgradeTo, ...rest } = typed
  // An upgrade is one fault among many, unless the user has chosen the faults too.
  const options = typed.nemesis === undefined || upgradeTo === undefined ? rest : { ...rest, upgradeTo }
  const preparer = await loadRunPreparer(options)
  if (preparer.system.runtime === 'sim')
    throw new UsageError('BAD_OPTION', `${preparer.system.name} is simulated, and this explores real clusters`, {
      hint: 'In a suite, write `campaign: true` for a simulated system.',
    })
  const entries = workloadEntries(preparer, options)
  const preparers = new Map<string | undefined, RunPreparer>()
  for (const { workload } of entries)
    if (!preparers.has(workload))
      preparers.set(workload, workload === undefined ? preparer : await loadRunPreparer({ ...options, workload }))
  const fixed = { options, settings: fixedSettings([preparer, ...preparers.values()], options) }
  const outcomes = entries.map((entry) => startOf(preparers.get(entry.workload) as RunPreparer, fixed, entry))
  const [first, ...others] = outcomes.filter((each) => each instanceof Draft)
  if (first === undefined) throw outcomes[0]
  const upgraded = upgradeTo !== undefined && first.orError({ upgradeTo, nemesis: upgrade.type })
  if (upgraded instanceof UsageError) throw upgraded
  const variations = withoutUsersChoices(preparer.variations, options)
  const starts = [first, ...others] as const
  return {
    preparer,
    fixed,
    variations,
    starts,
    hasDiskFaults: powerLoss === true,
    upgradeTo: upgradeTo ?? newestUpgrade(first),
  }
}

/** A workload, and the assignments that it needs. Without a name it is the user's choice, or else the system's own. */
type WorkloadEntry = { readonly workload?: string; readonly set: readonly string[] }

function workloadEntries(
  { system, variations }: RunPreparer,
  { workload, client }: ScenarioOptions,
): readonly WorkloadEntry[] {
  // Nobody knows what else a client can do that does not list its functions.
  const isUnlisted = client !== undefined || acceptsAnyFunction(system)
  const entries = (variations.workloads ?? (isUnlisted ? [] : supportedWorkloads(system))).map((text) => {
    const [name = '', ...set] = text.trim().split(/\s+/)
    // A misspelled name must be refused, and not left out.
    return { workload: workloadOn(system, name).name, set }
  })
  const chosen = entries.filter((entry) => workload === undefined || entry.workload === workload)
  return chosen.length > 0 ? chosen : [{ set: [] }]
}

function supportedWorkloads(system: System): readonly string[] {
  const names = WORKLOADS.map(({ name }) => workloadOn(system, name))
    .filter((workload) => unsupported(workload, system) === undefined)
    .map(({ name }) => name)
  return [...new Set(names)]
}

/** Returns the error if this workload cannot run with the user's options. */
function startOf(preparer: RunPreparer, fixed: Fixed, { workload, set }: WorkloadEntry): Draft | UsageError {
  const free = set.filter((assignment) => !fixed.settings.has(assignment.replace(/=.*/s, '')))
  const draft = draftOrError(preparer, fixed, { ...(workload && { workload }), set: free })
  if (!(draft instanceof Draft)) return draft
  const { system, scenario } = draft.run
  const hasClientImage = system.runtime === 'containers' && system.clientImage?.(scenario.settings) !== undefined
  if (scenario.attached === undefined || !hasClientImage) return draft
  return new UsageError('CLIENT_NEEDS_CLUSTER', `this client of ${system.name} cannot reach a compose project`, {
    hint: 'Choose another client, or let ordeal start the nodes.',
  })
}

/** Returns the names of the settings that the user has decided. One of ordeal's settings and the vendor's keys behind it count as one. */
function fixedSettings(preparers: readonly RunPreparer[], options: ScenarioOptions): ReadonlySet<string> {
  const { system } = preparers[0] as RunPreparer
  const drafts = preparers.map((each) => startOf(each, { options, settings: new Set() }, { set: [] }))
  const { settings = {}, attached } = drafts.find((each) => each instanceof Draft)?.run.scenario ?? {}
  const given = [
    ...Object.keys(spelled(system.configuration, parseSettings(options.set ?? []))),
    ...Object.keys(settings).filter((name) => partOf(name) !== undefined),
    // The servers of a compose file keep their own configuration.
    ...(attached === undefined ? [] : (system.configuration?.ofServers ?? [])),
  ]
  const synonyms = (system.configuration?.aliases ?? []).map(({ setting, keys }) => [setting, ...keys])
  return new Set([...given, ...synonyms.filter((names) => names.some((name) => given.includes(name))).flat()])
}

/** A configuration file also decides the size, and the settings that it leaves out. Only thresholds may differ from its defaults. */
function withoutUsersChoices(variations: Variations, options: ScenarioOptions): Variations {
  const hasFiles = CONFIG_PARTS.some((part) => options[`${part}Config`] !== undefined)
  return hasFiles ? { ...variations, nodes: [], settings: {} } : variations
}

function newestUpgrade(draft: Draft): string | undefined {
  const { system, scenario } = draft.run
  const { version } = scenario
  if (system.runtime === 'sim' || version === undefined || draft.options.nemesis !== undefined) return undefined
  const order = new Intl.Collator('en', { numeric: true }).compare
  const newer = system.versions.filter((each) => order(each, version) > 0).sort((a, b) => order(b, a))
  return newer.find((upgradeTo) => draft.with({ upgradeTo, nemesis: upgrade.type }))
}

/** Works out what an exploration may draw, from the system's declaration and the user's options. It needs no engine. */
import { upgrade } from '../../../nemesis/families/upgrade.ts'
import { isLocal, type System } from '../../contracts/system.ts'
import { acceptsAnyFunction, unsupported } from '../../contracts/workload.ts'
import { CONFIG_PARTS } from '../../core/configuration.ts'
import { UsageError } from '../../core/errors.ts'
import type { Variations } from '../../core/variations.ts'
import { WORKLOADS, workloadOn } from '../../workloads/index.ts'
import { versionsToTry } from '../choose-version.ts'
import { survivesRestart } from '../default-faults.ts'
import { Draft, draftOrError, type Fixed, fixedSettings } from '../draft.ts'
import { loadRunPreparer, type RunPreparer } from '../prepare-run.ts'
import type { ScenarioOptions } from '../scenario-options.ts'
import { refuseUnfitOptions } from '../unfit-options.ts'

export type SearchSpace = {
  /** The preparer of the user's options alone. */
  readonly preparer: RunPreparer
  readonly fixed: Fixed
  readonly variations: Variations
  /** A draft for each workload, with the settings that it needs. Every seed begins with one of them. */
  readonly starts: readonly [Draft, ...Draft[]]
  readonly sizes: readonly number[]
  readonly hasDiskFaults: boolean
  /** False if a server that is restarted may have lost its data by design. */
  readonly keepsData: boolean
  /** True if the user has given a configuration file. It also decides the size, and the settings that it leaves out. */
  readonly hasFiles: boolean
  /** The version to which a seed may upgrade the cluster: the user's, or else the newest that the system accepts. */
  readonly upgradeTo: string | undefined
}

const USUAL_SIZES = [3, 3, 3, 5]

/** Rejects with UsageError or PluginError if no workload can run with the user's options. */
export async function loadSearchSpace({ powerLoss, upgradeTo, ...typed }: ScenarioOptions): Promise<SearchSpace> {
  const preparer = await loadRunPreparer(typed)
  const { system, running } = preparer
  if (system.runtime === 'sim')
    throw new UsageError('BAD_OPTION', `${system.name} is simulated, and this explores real clusters`, {
      hint: 'In a suite, write `campaign: true` for a simulated system.',
    })
  if (powerLoss) refuseUnfitOptions(system, running ?? {}, { powerLoss })
  // A run falls back to another version if it must, whereas all runs of an exploration must test the same.
  const [version] = versionsToTry(system, typed, running)
  // An upgrade is one fault among many, unless the user has chosen the faults too.
  const options = { ...typed, ...(version && { version }), ...(typed.nemesis && upgradeTo && { upgradeTo }) }
  const declared = { ...system.explore, ...running?.variations }
  const { fixed, starts } = await startsOf(preparer, workloadEntries(system, declared, options), options)
  const [first] = starts
  const upgraded = upgradeTo !== undefined && first.orError({ upgradeTo, nemesis: upgrade.type })
  if (upgraded instanceof UsageError) throw upgraded
  const hasFiles = CONFIG_PARTS.some((part) => options[`${part}Config`] !== undefined)
  const { election: _, ...run } = first.run.scenario
  return {
    preparer,
    fixed,
    variations: hasFiles ? { ...declared, settings: {}, timeouts: {} } : declared,
    starts,
    sizes:
      hasFiles || running !== undefined ? [] : (declared.nodes ?? (run.nodes === USUAL_SIZES[0] ? USUAL_SIZES : [])),
    hasDiskFaults: powerLoss === true,
    keepsData: isLocal(system) || survivesRestart(system, run, running),
    hasFiles,
    upgradeTo: upgradeTo ?? newestUpgrade(first),
  }
}

async function startsOf(
  preparer: RunPreparer,
  entries: readonly WorkloadEntry[],
  options: ScenarioOptions,
): Promise<Pick<SearchSpace, 'fixed' | 'starts'>> {
  const preparers = new Map<string | undefined, RunPreparer>([[undefined, preparer]])
  for (const { workload } of entries)
    if (workload && !preparers.has(workload)) preparers.set(workload, await loadRunPreparer({ ...options, workload }))
  const plain = [...preparers.values()].map((each) => startOf(each, { options, settings: new Set() }, { set: [] }))
  const given = plain.find((each) => each instanceof Draft)
  const fixed = { options, settings: fixedSettings(preparer.system, options, given?.run.scenario) }
  const outcomes = entries.map((entry) => startOf(preparers.get(entry.workload) as RunPreparer, fixed, entry))
  const possible = outcomes.filter((each) => each instanceof Draft)
  // A workload's own settings must not take back a risk that the user has chosen, unless no workload runs without that.
  const faithful = possible.filter(({ risks }) => given?.risks.isSubsetOf(risks) ?? true)
  const [first, ...others] = faithful.length > 0 ? faithful : possible
  if (first === undefined) throw outcomes[0]
  return { fixed, starts: [first, ...others] }
}

/** A workload, and the assignments that it needs. Without a name it is the user's choice, or else the system's own. */
type WorkloadEntry = { readonly workload?: string; readonly set: readonly string[] }

function workloadEntries(
  system: System,
  variations: Variations,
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

function newestUpgrade(draft: Draft): string | undefined {
  const { system, scenario } = draft.run
  const { version } = scenario
  if (system.runtime === 'sim' || version === undefined || draft.options.nemesis !== undefined) return undefined
  const order = new Intl.Collator('en', { numeric: true }).compare
  const newer = system.versions.filter((each) => order(each, version) > 0).sort((a, b) => order(b, a))
  return newer.find((upgradeTo) => draft.with({ upgradeTo, nemesis: upgrade.type }))
}

/** Loads what the items of `--nemesis` name beyond the built-in families: the user's families, and plans of faults. */

import { existsSync, realpathSync } from 'node:fs'
import { dirname, isAbsolute, join, parse, relative, resolve } from 'node:path'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import type { Plan } from '../contracts/plan.ts'
import { crashPointsPlan } from '../core/crash-points.ts'
import { UsageError } from '../core/errors.ts'
import { unknownName } from '../core/nearest.ts'
import { planMistake } from '../core/plan/mistake.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import { INLINE } from '../core/plan/text.ts'
import type { PlanRequest } from '../core/scenario.ts'
import { readCopy, requireSecretsOf } from '../plugins/code-secrets.ts'
import { parseData } from '../plugins/data-file.ts'
import { codeOf, fileWithWord, type UserCode } from '../plugins/import-plugin.ts'
import { FaultFiles, type OwnNemeses } from '../plugins/load-nemeses.ts'
import { isInline, isPlanFile, type ParsedPlan, parsedPlan, parsePlanText, readPlanText } from '../plugins/plan-file.ts'
import { codeKeptIn } from '../plugins/plugin-files.ts'
import { requireTrustedCode, requireTrustedCommands } from '../plugins/trust.ts'
import { storedKind } from '../run/store/store.ts'
import { UNDRAWN } from './aimed-nemesis.ts'
import { freeName, placesOfItem, valueOfItem } from './nemesis-items.ts'
import { serviceStepsPlan } from './service-options.ts'
import { shippedPlans } from './shipped-plans.ts'

/** The plans, by the item of `--nemesis` that names each. */
export type LoadedPlans = ReadonlyMap<string, { readonly request: PlanRequest; readonly plan: FaultPlan }>

export type LoadedFaults = {
  readonly own: OwnNemeses
  readonly plans: LoadedPlans
  /** The source code of the user's fault families and of the TypeScript plans. */
  readonly code: readonly UserCode[]
  /** The texts of the YAML and JSON plans. */
  readonly planFiles: readonly UserCode[]
}

export type LoadOptions = {
  /** The folder of a stored run, whose copies are loaded in place of the files that `--nemesis` names. */
  readonly folder?: string | undefined
  /** The folder of a scenario file that is run directly. Its plans may run only code and commands that were signed in that folder. */
  readonly around?: string | undefined
  /** The files that define the fault families from which the stored run drew its random faults. */
  readonly randomFiles?: readonly string[]
  /** The files whose fault families the stored run's plans may use. */
  readonly verbFiles?: readonly string[]
  readonly trustPlugins: boolean
}

/** The name of a plan that has neither a name of its own nor a file. */
const UNNAMED = 'plan'

type Found = { readonly plan: FaultPlan; readonly from?: string; readonly file?: UserCode }

/** Rejects with UsageError or PluginError. Items that name a built-in family, or nothing at all, are left to the caller. */
export async function loadFaults(items: readonly string[], options: LoadOptions): Promise<LoadedFaults> {
  const loader = new Loader(options)
  await loader.files.load(options.randomFiles ?? [])
  // Load all code files first, so that a plan's steps can use the faults that any other `--nemesis` item defines.
  await loader.loadCode([...(options.verbFiles ?? []), ...items.flatMap((item) => scriptOf(item)?.from ?? [])])
  const found = new Map<string, Found>()
  for (const item of new Set(items)) {
    const plan = await loader.planOf(item)
    if (plan === undefined) continue
    found.set(item, plan)
    if (isInline(item) || plan.file !== undefined) loader.checkCommands(plan)
  }
  const { own } = loader.files
  const families = [...own].flatMap(([path, ofFile]) => (ofFile.length === 0 ? [] : path))
  const plans = new Map<string, { request: PlanRequest; plan: FaultPlan }>()
  for (const [item, { plan, from }] of found) {
    // Plan names must be unique, because the run's record identifies plans by name.
    const name = freeName(
      plan.name,
      [...plans.values()].map(({ request }) => request.name),
    )
    const request = { name, ...(from !== undefined && { from }), ...(families.length > 0 && { families }) }
    plans.set(item, { request, plan: { ...plan, name } })
  }
  const planFiles = [...found.values()].flatMap(({ file }) => file ?? [])
  return { own, plans, code: codeOf(own.keys(), loader.keptCode), planFiles }
}

/** Returns what `loadFaults` gives for a plan that is drawn from the seed, or no plan for any other item. */
export function undrawnPlans(item: string): LoadedPlans {
  const plan = UNDRAWN.get(item)
  return new Map(plan && [[item, { request: { name: plan.name, from: item }, plan }]])
}

/** Returns the files that these `--nemesis` items name, and the fault family files that their plans list. No file is executed. */
export function filesOfItems(items: readonly string[]): readonly string[] {
  return items.flatMap((item) => {
    if (isInline(item)) return parsePlanText(item, INLINE).families
    if (!isPlanFile(item)) return scriptOf(item)?.from ?? []
    return [item, ...familyPaths(parsePlanText(readPlanText(item), item), item)]
  })
}

/** The paths of a plan's fault family files are relative to the plan's own folder. */
export function familyPaths({ families }: Pick<ParsedPlan, 'families'>, planPath: string): readonly string[] {
  return families.map((file) => (isAbsolute(file) ? file : pathFromHere(join(dirname(planPath), file))))
}

/** Returns the path as a user would type it in the working folder. */
export function pathFromHere(path: string): string {
  const short = relative('.', path)
  return short.startsWith('..') || isAbsolute(short) ? resolve(path) : `./${short}`
}

class Loader {
  readonly keptCode: ReadonlyMap<string, string>
  readonly files: FaultFiles
  readonly #keptPlans: ReadonlyMap<string, string>
  readonly #options: LoadOptions

  constructor(options: LoadOptions) {
    const { folder } = options
    this.#options = options
    this.keptCode = folder === undefined ? new Map() : codeKeptIn(folder, 'nemeses')
    this.#keptPlans = folder === undefined ? new Map() : codeKeptIn(folder, 'plans')
    this.files = new FaultFiles(this.keptCode)
  }

  /** Loads the user's code files. If a stored run's plan names them, this machine must have signed them in that run's folder. */
  async loadCode(paths: readonly string[], run?: string): Promise<void> {
    const directory = this.#untrustedFolder(run)
    if (directory !== undefined) for (const path of paths) requireTrustedCode(directory, path, this.files.fileOf(path))
    await this.files.load(paths)
  }

  checkCommands({ plan, file }: Found): void {
    const directory = this.#untrustedFolder(file && runAround(file.from))
    if (directory !== undefined) requireTrustedCommands(directory, plan, this.files.families)
  }

  #untrustedFolder(run: string | undefined): string | undefined {
    const { folder, around, trustPlugins } = this.#options
    return trustPlugins ? undefined : (folder ?? around ?? run)
  }

  async planOf(item: string): Promise<Found | undefined> {
    const value = valueOfItem(item)
    if (value !== undefined) return { plan: value }
    const undrawn = UNDRAWN.get(item)
    if (undrawn !== undefined) return { plan: undrawn, from: item }
    if (isInline(item)) return this.#inline(item)
    if (isPlanFile(item)) return this.#file(withoutLatest(item))
    const script = scriptOf(item)
    if (script !== undefined) return exportedPlan(script, this.files.plansOf(script.from), this.files.own)
    if (FAULT_FAMILIES.some(({ type }) => type === item)) return undefined
    const search = crashPointsPlan(item) ?? serviceStepsPlan(item)
    if (search !== undefined) return { plan: search, from: item }
    const shipped = this.#keptPlans.get(item) ?? shippedPlans().get(item)
    return shipped === undefined ? undefined : this.#file(item, shipped)
  }

  async #inline(item: string): Promise<Found> {
    const { value } = parseData(item, INLINE, 'core', (message, _, hint) =>
      planMistake({ file: INLINE }, message, hint),
    )
    const parsed = parsedPlan(value, UNNAMED, placesOfItem(item))
    await this.loadCode(parsed.families)
    return { plan: parsed.read(this.files.families), from: item }
  }

  /** Loads a plan file. If `from` is the name of a built-in plan, `shipped` is its path. */
  async #file(from: string, shipped?: string): Promise<Found> {
    const path = shipped ?? this.#keptPlans.get(from) ?? from
    const text = this.#keptPlans.has(from) ? readCopy(path, from) : readPlanText(path)
    requireSecretsOf([{ path, text }])
    const parsed = parsePlanText(text, shipped === undefined ? from : `${from}.yaml`)
    // Load the custom fault files that the plan lists. For a stored run's plan they are already loaded, under their recorded paths.
    if (!this.#keptPlans.has(from)) await this.loadCode(familyPaths(parsed, from), runAround(path))
    return { plan: parsed.read(this.files.families), from, file: { from, files: [{ path: resolve(path), text }] } }
  }
}

function scriptOf(item: string): ReturnType<typeof fileWithWord> {
  if (isInline(item) || isPlanFile(item)) return undefined
  const [, file] = /^(.*):[^/]*$/.exec(item) ?? []
  if (file === undefined || !isPlanFile(file)) return fileWithWord(item)
  throw new UsageError('UNKNOWN_TARGET', `${file} is a plan, and its steps choose their own nodes`, {
    hint: `Leave out the target: --nemesis ${file}`,
  })
}

/**
 * Returns the exported fault plan that `--nemesis ./mine.ts` or `./mine.ts:NAME` selects. Returns undefined if the
 * argument selects the file's custom fault types instead, as in './mine.ts:leader', where `leader` is their target.
 */
function exportedPlan(
  { from, word }: NonNullable<ReturnType<typeof fileWithWord>>,
  plans: ReadonlyMap<string, Plan>,
  own: OwnNemeses,
): Found | undefined {
  const names = [...plans.keys()]
  if (names.length === 0 || (word !== undefined && !plans.has(word) && own.get(from)?.length !== 0)) return undefined
  const exported = word ?? (names.length === 1 ? (names[0] as string) : 'default')
  const plan = plans.get(exported)
  if (plan === undefined && word !== undefined) throw unknownName('UNKNOWN_NEMESIS', `plan in ${from}:`, word, names)
  if (plan === undefined)
    throw new UsageError('PLUGIN_NAMES', `${from} exports several plans: ${names.join(', ')}`, {
      hint: `Name the one to run: --nemesis ${from}:${names[0]}`,
    })
  const fallback = exported === 'default' ? parse(from).name : exported
  const name = plan.name === UNNAMED ? fallback : plan.name
  return { plan: { ...plan, name }, from: word === undefined ? from : `${from}:${word}` }
}

/** Resolves the symlink `latest` in a path. It will soon point to the new run, so a replay command with it would load another plan. */
function withoutLatest(path: string): string {
  return path.split('/').includes('latest') && existsSync(path) ? pathFromHere(realpathSync(path)) : path
}

/** Returns the stored run's folder that contains this plan file, if any. Runs can be shared, so such a plan may be untrusted. */
function runAround(file: string): string | undefined {
  const folder = dirname(file)
  // A run's folder stores copies of its plans in plans/, plans/2/ and so on.
  return [folder, folder.replace(/(^|\/)plans(\/\d+)?$/, '$1.')].find(storedKind)
}

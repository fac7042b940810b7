/**
 * Loads a user's fault families and TypeScript plans, as in `--nemesis ./mine.ts`. A file exports plans, or its default
 * export is a FaultFamily or an array of them. The families are validated before a run starts, and the results of their
 * functions at every call, so that a bug in them is reported as the plugin's.
 */

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import * as v from 'valibot'
import { FAULT_FAMILIES, REPLACEABLE_FAMILIES } from '../../nemesis/index.ts'
import { checkParameters } from '../../nemesis/own-parameters.ts'
import { FAULT_EFFECTS, type FaultFamily } from '../contracts/nemesis.ts'
import { isPlan, type Plan } from '../contracts/plan.ts'
import { PORT_NAMES } from '../contracts/ports.ts'
import { PluginError, UsageError } from '../core/errors.ts'
import { EVERY_TARGET } from '../core/faults/fault.ts'
import { nearestName } from '../core/nearest.ts'
import { declaredParameters } from '../core/plan/declaration.ts'
import { quoted } from '../core/replay-command.ts'
import { requireSecretsOf } from './code-secrets.ts'
import { defaultExport, importModule, isScript, type Module } from './import-plugin.ts'
import { nonEmpty, requireShape } from './shape.ts'

/** The fault families that each of the user's files exports, keyed by the path as the user typed it. */
export type OwnNemeses = ReadonlyMap<string, readonly FaultFamily[]>

const ERRORS = {
  notLoaded: 'NEMESIS_NOT_LOADED',
  noDefault: 'NEMESIS_NO_DEFAULT',
  hint: 'export default { type, summary, needs, targets, plan, apply, verify, heal }, or export default plan(...)',
}

/** The user's fault files for one run, with the fault families and the plans that they export. */
export class FaultFiles {
  readonly #own = new Map<string, readonly FaultFamily[]>()
  readonly #kept: ReadonlyMap<string, string>
  /** The exports by absolute path, so that './mine.ts' and 'mine.ts' count as one file. */
  readonly #exports = new Map<string, Exports & { readonly file: string }>()

  /** `kept` maps a path to a stored copy to load in its place. */
  constructor(kept: ReadonlyMap<string, string> = new Map()) {
    this.#kept = kept
  }

  get own(): OwnNemeses {
    return this.#own
  }

  get families(): readonly FaultFamily[] {
    return [...this.#exports.values()].flatMap(({ families }) => families)
  }

  /** Returns the file that is executed for this path. */
  fileOf(path: string): string {
    return this.#kept.get(path) ?? this.#exports.get(resolve(path))?.file ?? resolve(path)
  }

  /** Returns the plans of a loaded file, by the names of their exports. */
  plansOf(path: string): Exports['plans'] {
    return this.#exports.get(resolve(path))?.plans ?? new Map()
  }

  /**
   * Loads the files. Rejects with UsageError NEMESIS_FILE or NEMESIS_FILE_MISSING, or with
   * PluginError NEMESIS_NOT_LOADED, NEMESIS_NO_DEFAULT, NEMESIS_SHAPE (which names the field) or NEMESIS_TWICE (if another
   * family has the same name).
   */
  async load(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      const file = this.fileOf(path)
      requireScript(path, file)
      const exports = this.#exports.get(resolve(path)) ?? (await importExports(path, file))
      this.#exports.set(resolve(path), { file, ...exports })
      this.#own.set(path, exports.families)
    }
    // A file that the config has already loaded as a plugin must not count as a duplicate when `--nemesis` names it too.
    refuseTwice([...this.#exports].flatMap(([path, { families }]) => (ofPlugins.has(path) ? [] : families)))
  }
}

type Exports = { readonly families: readonly FaultFamily[]; readonly plans: ReadonlyMap<string, Plan> }

async function importExports(path: string, file: string): Promise<Exports> {
  const { module, files } = await importModule(path, file, ERRORS)
  requireSecretsOf(files)
  return exportsOf(path, file, module)
}

/** A file that exports a plan contributes every fault family that it exports, and every family that was passed to its plans. */
function exportsOf(path: string, file: string, module: Module): Exports {
  const parts = Object.entries(module).flatMap(([name, value]) =>
    name === 'default' && Array.isArray(value) ? value.map((part) => [part?.name ?? name, part]) : [[name, value]],
  ) as readonly (readonly [string, unknown])[]
  const plans = parts.flatMap(([name, part]) => (isPlan(part) ? [[name, part] as const] : []))
  if (plans.length === 0)
    return { families: familiesIn(path, defaultExport(module, path, file, ERRORS)), plans: new Map() }
  if (new Map(plans).size < plans.length)
    throw new PluginError('NEMESIS_TWICE', `${path} exports two plans of the same name`, {
      hint: 'Export each under its own name: export const failover = plan(...)',
    })
  const given = [...parts.map(([, part]) => part).filter(isFamily), ...plans.flatMap(([, plan]) => plan.families)]
  const own = [...new Set(given)].filter((family) => !FAULT_FAMILIES.includes(family as FaultFamily))
  return { families: own.flatMap((family) => familiesIn(path, family)), plans: new Map(plans) }
}

export function isFamily(part: unknown): boolean {
  return typeof part === 'object' && part !== null && ('heal' in part || 'targets' in part)
}

/** Validates a fault family that was passed to a plan as an object. Throws PluginError NEMESIS_SHAPE or NEMESIS_TWICE. */
export function familyOfPlan(family: FaultFamily, plan: string): FaultFamily {
  if (FAULT_FAMILIES.includes(family)) return family
  const checked = familiesIn(`the plan '${plan}'`, family)
  refuseTwice(checked)
  return checked[0] as FaultFamily
}

/** The families that plugins have registered, by the plugin's absolute path. */
const ofPlugins = new Map<string, readonly FaultFamily[]>()

/** Registers a family from `--plugin` or from the config. Throws PluginError NEMESIS_SHAPE or NEMESIS_TWICE. */
export function addFamily(part: unknown, from: string): void {
  const families = familiesIn(from, part)
  refuseTwice(families)
  const kept = FAULT_FAMILIES.filter((known) => !families.some(({ type }) => type === known.type))
  ;(FAULT_FAMILIES as FaultFamily[]).splice(0, FAULT_FAMILIES.length, ...kept, ...families)
  ofPlugins.set(resolve(from), [...(ofPlugins.get(resolve(from)) ?? []), ...families])
}

/** Returns the fault families that a run may name: the registered ones and those from the user's files. */
export function familiesWith(own: OwnNemeses): readonly FaultFamily[] {
  return [FAULT_FAMILIES, ...own.values()].flat()
}

function refuseTwice(fresh: readonly FaultFamily[]): void {
  const fixed = FAULT_FAMILIES.filter((family) => !REPLACEABLE_FAMILIES.includes(family))
  const types = [...fixed, ...fresh].map(({ type }) => type)
  const twice = types.find((type, i) => types.indexOf(type) !== i)
  if (twice === undefined) return
  throw new PluginError('NEMESIS_TWICE', `there are two fault families of the type '${twice}'`, {
    hint: 'Give yours another type.',
    facts: { type: twice },
  })
}

function requireScript(path: string, file: string): void {
  if (!isScript(path))
    throw new UsageError('NEMESIS_FILE', `'${path}' is no file of JavaScript or TypeScript`, {
      hint: 'A nemesis of your own is a .ts, .mts, .js or .mjs file, or a plan in a .yaml or .json file; see docs/extend/adding-a-nemesis.md.',
    })
  if (!existsSync(file)) throw new UsageError('NEMESIS_FILE_MISSING', `there is no file ${file}`, { facts: { file } })
}

const port = v.pipe(
  v.string(),
  v.check(
    (name) => PORT_NAMES.some((known) => known === name),
    ({ input }) => noPort(input),
  ),
)
const func = v.function()

function noPort(name: string): string {
  const nearest = nearestName(name, PORT_NAMES)
  const meant = nearest === undefined ? '' : ` (did you mean '${nearest}'?)`
  return `unknown fault mechanism '${name}'${meant}; there are ${PORT_NAMES.join(', ')}`
}

const flag = v.optional(v.boolean())
const whole = v.pipe(v.number(), v.safeInteger())
const unit = v.optional(v.undefined('the end of the name gives the unit, as in gapMs or lossPpm'))
const common = { help: nonEmpty, isRequired: flag, needsRealFiles: flag, unit }
const choices = v.pipe(v.array(v.union([v.string(), v.number(), v.boolean()])), v.nonEmpty('name at least one'))
const parameterSchema = v.lazy((parameter) => {
  if ('choices' in Object(parameter)) return v.strictObject({ ...common, choices })
  if ('example' in Object(parameter))
    return v.strictObject({ ...common, example: nonEmpty, mayBeList: flag, isMapping: flag })
  return v.pipe(
    v.strictObject({ ...common, min: whole, max: whole }),
    v.check(({ min, max }) => min <= max, 'min is above max'),
  )
})

const familySchema = v.looseObject({
  type: v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]*$/, 'small letters, digits and dashes, a letter first')),
  summary: nonEmpty,
  needs: v.pipe(v.array(port), v.minLength(1, 'name the ways to inject faults that its steps and checks use')),
  targets: v.pipe(v.array(v.picklist(EVERY_TARGET)), v.minLength(1, 'name at least one target')),
  inTurns: v.optional(v.pipe(v.array(v.picklist(EVERY_TARGET)), v.minLength(1, 'name at least one target'))),
  minNodes: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
  beyondPromises: v.optional(v.literal(true)),
  effects: v.optional(v.array(v.picklist(FAULT_EFFECTS))),
  sentence: v.optional(nonEmpty),
  hitsChosen: v.optional(v.literal(true)),
  isInstant: v.optional(v.literal(true)),
  awaitsFailover: v.optional(v.literal(true)),
  plan: func,
  planLasting: v.optional(func),
  planDefaults: v.optional(func),
  apply: func,
  verify: func,
  heal: func,
})

function familiesIn(path: string, exported: unknown): readonly FaultFamily[] {
  const isList = Array.isArray(exported)
  return (isList ? exported : [exported]).map((family: unknown, i) => {
    if (typeof family === 'object' && family !== null && 'script' in family && !isFamily(family))
      throw new PluginError('NEMESIS_SHAPE', `${path} is a scenario, not a plan or a fault family`, {
        hint: `Run it with: ordeal guarantees ${quoted(path)}`,
      })
    check(familySchema, family, `${path}${isList ? `, family ${i + 1}` : ''}`)
    return guardFamily(family as FaultFamily, path)
  })
}

const plannedSchema = v.object({
  type: v.string(),
  target: v.picklist(EVERY_TARGET),
  parameters: v.record(v.string(), v.any()),
})
const checksSchema = v.pipe(v.array(v.looseObject({ port })), v.minLength(1, 'nothing is measured'))
/**
 * Validates the steps that a user's fault returns from `apply` and `heal`. A step either names the mechanism that
 * executes it (a port, such as `process`), or is a wait or a measurement.
 */
const stepsSchema = v.array(
  v.lazy((step) => (isForPort(step) ? v.looseObject({ port }) : v.looseObject({ do: nonEmpty }))),
)

function isForPort(step: unknown): boolean {
  return typeof step === 'object' && step !== null && 'port' in step
}

/**
 * Wraps the functions of a user's fault family, such as `plan` and `apply`. A result of the wrong shape then throws
 * PluginError NEMESIS_SHAPE, and an exception becomes PluginError NEMESIS_THREW.
 */
function guardFamily(family: FaultFamily, path: string): FaultFamily {
  check(v.record(v.string(), parameterSchema), declaredParameters(family), `${path}, the parameters of ${family.type}`)
  const guard = <Given extends unknown[], Answer>(
    name: string,
    schema: v.GenericSchema,
    ask: (...given: Given) => Answer,
  ): ((...given: Given) => Answer) => {
    return (...given) => {
      const what = `${path}, ${family.type}: ${name}()`
      let answer: Answer
      try {
        answer = ask.apply(family, given)
      } catch (cause) {
        if (cause instanceof PluginError) throw cause
        throw new PluginError('NEMESIS_THREW', `${what} threw`, { cause })
      }
      check(schema, answer, what)
      return answer
    }
  }
  // A renamed copy of a family would generate faults under the original's name, so the name is overwritten.
  const named =
    (plan: FaultFamily['plan']): FaultFamily['plan'] =>
    (...given) =>
      checkParameters(family, { ...plan(...given), type: family.type })
  const apply = guard('apply', stepsSchema, family.apply)
  const { planLasting, planDefaults } = family
  // A copy of a built-in fault may inherit its overrides for containers (`onRealFiles`). Drop them, or they replace the user's code.
  const { onRealFiles: _, ...own } = family as FaultFamily & { readonly onRealFiles?: unknown }
  return {
    ...own,
    plan: named(guard('plan', plannedSchema, family.plan)),
    ...(planLasting && { planLasting: named(guard('planLasting', plannedSchema, planLasting)) }),
    ...(planDefaults && { planDefaults: guard('planDefaults', v.record(v.string(), v.any()), planDefaults) }),
    apply: (applied) => apply({ ...applied, fault: checkParameters(family, applied.fault, true) }),
    verify: guard('verify', checksSchema, family.verify),
    heal: guard('heal', stepsSchema, family.heal),
  }
}

function check(schema: v.GenericSchema, value: unknown, what: string): void {
  const hint = 'The contract is FaultFamily of ordeal; see docs/extend/adding-a-nemesis.md.'
  requireShape(schema, value, { code: 'NEMESIS_SHAPE', what, hint })
}

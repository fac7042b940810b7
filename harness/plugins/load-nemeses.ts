/**
 * Loads a user's fault families, as in `--nemesis ./mine.ts`. A file's default export is a FaultFamily or an array of
 * them. The families are validated before a run starts, and the results of their functions at every call, so that a bug
 * in them is reported as the plugin's.
 */

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import * as v from 'valibot'
import { FAULT_FAMILIES, rememberFile } from '../../nemesis/index.ts'
import { FAULT_EFFECTS, type FaultFamily } from '../contracts/nemesis.ts'
import { PORT_NAMES } from '../contracts/ports.ts'
import { PluginError, UsageError } from '../core/errors.ts'
import { EVERY_TARGET } from '../core/faults/fault.ts'
import { nearestName } from '../core/nearest.ts'
import { importPlugin, isScript } from './import-plugin.ts'
import { nonEmpty, requireShape } from './shape.ts'

/** The fault families that each of the user's files exports, keyed by the path as the user typed it. */
export type OwnNemeses = ReadonlyMap<string, readonly FaultFamily[]>

const ERRORS = {
  notLoaded: 'NEMESIS_NOT_LOADED',
  noDefault: 'NEMESIS_NO_DEFAULT',
  hint: 'export default { type, summary, needs, targets, plan, apply, verify, heal }',
}

/**
 * Loads the files. `kept` maps a path to a stored copy to load in its place. Rejects with UsageError NEMESIS_FILE or
 * NEMESIS_FILE_MISSING, or with PluginError NEMESIS_NOT_LOADED, NEMESIS_NO_DEFAULT, NEMESIS_SHAPE (which names the
 * field) or NEMESIS_TWICE (if another family has the same name).
 */
export async function loadOwnNemeses(
  paths: readonly string[],
  kept: ReadonlyMap<string, string> = new Map(),
): Promise<OwnNemeses> {
  const own = new Map<string, readonly FaultFamily[]>()
  for (const path of new Set(paths)) {
    const file = kept.get(path) ?? resolve(path)
    requireScript(path, file)
    own.set(path, familiesIn(path, (await importPlugin(path, file, ERRORS)).exported))
  }
  // A file that the config has already loaded as a plugin must not count as a duplicate when `--nemesis` names it too.
  const fresh = [...own].flatMap(([path, families]) => (ofPlugins.has(resolve(path)) ? [] : families))
  refuseTwice(fresh)
  for (const [path, families] of own) rememberFile(path, families)
  return own
}

/** The families that plugins have registered, by the plugin's absolute path. */
const ofPlugins = new Map<string, readonly FaultFamily[]>()

/** Registers a family from `--plugin` or from the config. Throws PluginError NEMESIS_SHAPE or NEMESIS_TWICE. */
export function addFamily(part: unknown, from: string): void {
  const families = familiesIn(from, part)
  refuseTwice(families)
  ;(FAULT_FAMILIES as FaultFamily[]).push(...families)
  ofPlugins.set(resolve(from), [...(ofPlugins.get(resolve(from)) ?? []), ...families])
}

/** Returns all of the user's families: those of the given files, and those that plugins have registered. */
export function usersFamilies(own: OwnNemeses): readonly FaultFamily[] {
  return [...own.values(), ...ofPlugins.values()].flat()
}

function refuseTwice(fresh: readonly FaultFamily[]): void {
  const types = [...FAULT_FAMILIES, ...fresh].map(({ type }) => type)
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
      hint: 'A nemesis of your own is a .ts, .mts, .js or .mjs file; see docs/extend/adding-a-nemesis.md.',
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
  return `there is no port '${name}'${meant}; there are ${PORT_NAMES.join(', ')}`
}

const familySchema = v.looseObject({
  type: v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]*$/, 'small letters, digits and dashes, a letter first')),
  summary: nonEmpty,
  needs: v.pipe(v.array(port), v.minLength(1, 'name the ports that its steps and checks use')),
  targets: v.pipe(v.array(v.picklist(EVERY_TARGET)), v.minLength(1, 'name at least one target')),
  inTurns: v.optional(v.pipe(v.array(v.picklist(EVERY_TARGET)), v.minLength(1, 'name at least one target'))),
  minNodes: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
  beyondPromises: v.optional(v.literal(true)),
  effects: v.optional(v.array(v.picklist(FAULT_EFFECTS))),
  sentence: v.optional(nonEmpty),
  isInstant: v.optional(v.literal(true)),
  plan: func,
  planLasting: v.optional(func),
  apply: func,
  verify: func,
  heal: func,
})

function familiesIn(path: string, exported: unknown): readonly FaultFamily[] {
  const isList = Array.isArray(exported)
  return (isList ? exported : [exported]).map((family: unknown, i) => {
    check(familySchema, family, `${path}${isList ? `, family ${i + 1}` : ''}`)
    return guarded(family as FaultFamily, path)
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
function guarded(family: FaultFamily, path: string): FaultFamily {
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
  const { planLasting } = family
  return {
    ...family,
    plan: guard('plan', plannedSchema, family.plan),
    ...(planLasting && { planLasting: guard('planLasting', plannedSchema, planLasting) }),
    apply: guard('apply', stepsSchema, family.apply),
    verify: guard('verify', checksSchema, family.verify),
    heal: guard('heal', stepsSchema, family.heal),
  }
}

function check(schema: v.GenericSchema, value: unknown, what: string): void {
  const hint = 'The contract is FaultFamily of ordeal; see docs/extend/adding-a-nemesis.md.'
  requireShape(schema, value, { code: 'NEMESIS_SHAPE', what, hint })
}

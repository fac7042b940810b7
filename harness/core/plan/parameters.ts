/**
 * The parameters of fault families in plans. The end of a parameter's name gives its unit, so a plan may write `delayUs: 50000` as
 * `delay: 50ms`, and `lossPpm: 200000` as `loss: 20%`, for the user's families too.
 */

import type { Fault, Target } from '../faults/fault.ts'
import type { Json } from '../json.ts'
import { Random } from '../random.ts'
import { declaredParameters, type Parameter } from './declaration.ts'
import { LASTING_KEYS, TIMING_KEYS } from './grammar.ts'
import { parseQuantity, quantityText, shortName, type Unit, unitOf } from './quantity.ts'
import type { FileLine } from './step.ts'
import { Written } from './written.ts'

export type Parameters = Fault['parameters']

/** The fields of a FaultFamily that reveal its parameters. A verb has only the first two. */
export type Planner = {
  readonly type: string
  readonly parameters?: unknown
  readonly targets?: readonly Target[]
  plan?(random: Random, target: Target): Fault
  planLasting?(random: Random, target: Target): Fault
  planDefaults?(given: Parameters): Parameters
  readonly moreParameters?: { readonly [name: string]: readonly Json[] }
}

/** The fault types that a plan may use. `find` looks one up to validate its parameters, or else `completeParameters` does so later. */
export type Vocabulary = {
  readonly families: readonly string[]
  readonly find?: (family: string) => Planner | undefined
}

export function vocabularyOf(families: readonly Planner[]): Vocabulary {
  return {
    families: [...new Set(families.map(({ type }) => type))],
    find: (name) => families.find(({ type }) => type === name),
  }
}

/** This many random faults reveal a family's parameters. One that occurs in 5% of faults is missed once in 500 000 times. */
const DRAWS = 256
const examples = new WeakMap<Planner, ReadonlyMap<string, readonly Json[]>>()

/** Returns a fault family's parameter names with sample values. A user's family need not declare them, so random faults add to them. */
export function parametersOf(family: Planner): ReadonlyMap<string, readonly Json[]> {
  const known = examples.get(family)
  if (known !== undefined) return known
  const random = Random.stream(0, 'parameters')
  const draws = Array.from({ length: DRAWS }, () => random.pick(family.targets ?? ['one' as const])).flatMap(
    (target) => [family.plan?.(random, target).parameters ?? {}, family.planLasting?.(random, target).parameters ?? {}],
  )
  const values = new Map<string, Set<Json>>()
  for (const [name, value] of [...draws, family.planDefaults?.({}) ?? {}].flatMap(Object.entries))
    values.set(name, (values.get(name) ?? new Set<Json>()).add(value))
  // Declared names come last, so that `delay` means the `delayMs` that a user's copy of a family draws, and not an inherited `delayUs`.
  const declared = Object.entries(declaredParameters(family)).map(([name, each]) => [name, samplesOf(each)] as const)
  for (const [name, more] of [...Object.entries(family.moreParameters ?? {}), ...declared])
    values.set(name, new Set([...(values.get(name) ?? []), ...more]))
  const found = new Map([...values].map(([name, each]) => [name, [...each]]))
  examples.set(family, found)
  return found
}

function samplesOf(parameter: Parameter): readonly Json[] {
  return 'choices' in parameter ? parameter.choices : ['min' in parameter ? parameter.min : parameter.example]
}

/** Returns every key under which a step may give a parameter of the family. */
export function parameterKeys(family: Planner): readonly string[] {
  return [...new Set([...parametersOf(family).keys()].flatMap((name) => [shortName(name), name]))]
}

/** Returns the parameters under the family's own names and in its units. */
export function readParameters(
  family: Planner | undefined,
  given: readonly (readonly [string, Written])[],
): Parameters {
  const parameters = new Map<string, Json>()
  for (const [key, written] of given) {
    const [name, value] = family === undefined ? [key, written.json()] : convertParameter(family, key, written)
    if (parameters.has(name)) throw written.mistake(`the step gives '${shortName(name)}' twice`, 'Remove one of them.')
    parameters.set(name, value)
  }
  return Object.fromEntries(parameters)
}

function convertParameter(family: Planner, key: string, written: Written): readonly [string, Json] {
  const known = parametersOf(family)
  const names = known.has(key) ? [key] : [...known.keys()].filter((name) => shortName(name) === key)
  if (names.length === 0) {
    const valid = [...new Set([...known.keys()].map(shortName)), ...Object.keys({ ...LASTING_KEYS, ...TIMING_KEYS })]
    throw written.unknown(`key or parameter of ${family.type}:`, key, valid, [...valid, ...known.keys()])
  }
  const { value } = written
  const isAlways = (type: string) => known.get(key)?.every((example) => typeof example === type) === true
  if (known.has(key) && !(isAlways('number') && typeof value === 'string' && unitOf(key) !== undefined)) {
    if (isAlways('number') && typeof value !== 'number') throw written.expected('a number')
    return [key, isAlways('boolean') ? written.flag() : written.json()]
  }
  // 'reorder' is short for both reorderPpm and reorderUs, so the unit of the value decides.
  for (const name of names) {
    const { units, per } = unitOf(name) as Unit
    const number = value === 0 ? 0 : typeof value === 'string' ? parseQuantity(value, units, per) : undefined
    if (number !== undefined) return [name, number]
  }
  const such = names.map((name) => unitOf(name)?.example).join(' or ')
  const steps = names.map((name) => quantityText(name, 1)).join(' or ')
  throw written.expected(`a value such as ${such}`, `Give it with a unit. The finest step is ${steps}.`)
}

/**
 * Merges a fault's parameters. The values given in the plan step override the fault type's defaults, which override the
 * random values in `drawn`. Throws UsageError PLAN_MISTAKE for a parameter that the fault type does not have.
 */
export function completeParameters(
  family: Planner,
  given: Parameters,
  drawn: Parameters,
  place?: FileLine,
): Parameters {
  const written = new Written(given, () => place)
  const own = readParameters(
    family,
    written.keys.map((key) => [key, written.at(key)]),
  )
  // `own` is spread last so its values win, and first to keep its key order, so a replayed plan gives a byte-identical history.
  return { ...own, ...drawn, ...family.planDefaults?.(own), ...own }
}

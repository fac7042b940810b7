/** Fault families and verbs declare their parameters in this form. The checks, types, JSON Schema and docs all come from it. */
import { PluginError } from '../errors.ts'
import type { Fault } from '../faults/fault.ts'
import type { Json } from '../json.ts'
import { quantityText, shortName, unitOf } from './quantity.ts'

/** A parameter is a whole number in a range, one of some choices, or any text or mapping, of which it gives an example. */
export type Parameter = {
  /** A sentence that says what the parameter does. */
  readonly help: string
  /** If true, the parameter must have a value. */
  readonly isRequired?: boolean
  /** If true, the simulator refuses a disk fault with this parameter. */
  readonly needsRealFiles?: boolean
} & (
  | { readonly min: number; readonly max: number }
  | { readonly choices: readonly (string | number | boolean)[] }
  | { readonly example: string; readonly mayBeList?: boolean; readonly isMapping?: boolean }
)

/** The end of a name is the unit of a number and of its range: `Ms`, `Us`, `Ns`, `Ppm` or `Percent`. */
export type DeclaredParameters = { readonly [name: string]: Parameter }

export type ParameterValues<Declared> = { readonly [Name in keyof Declared]: ValueOf<Declared[Name]> }
type ValueOf<P> = P extends { choices: readonly (infer Choice)[] }
  ? Choice
  : P extends { min: number }
    ? number
    : Text<P>
type Text<P> = P extends { isMapping: boolean }
  ? { readonly [name: string]: string | number | boolean }
  : P extends { mayBeList: boolean }
    ? string | readonly string[]
    : string

/**
 * A user's family may keep data of its own under `parameters`. Any value fits this type, but unlike with `unknown`, the compiler
 * still checks an object literal as a declaration.
 */
export type OtherData = { valueOf(): unknown } | null | undefined

/** Returns `parameters` if it is a declaration, which shows in an entry that has both a `help` and valid values. */
export function declaredParameters({ parameters }: { readonly parameters?: unknown }): DeclaredParameters {
  const isDeclared = (entry: object) =>
    'help' in entry && ['min', 'max', 'choices', 'example'].some((key) => key in entry)
  return Object.values(parameters ?? {})
    .map(Object)
    .some(isDeclared)
    ? (parameters as DeclaredParameters)
    : {}
}

export function isValid(parameter: Parameter, value: Json | undefined): boolean {
  if ('choices' in parameter) return parameter.choices.some((choice) => choice === value)
  if ('min' in parameter)
    return Number.isInteger(value) && Number(value) >= parameter.min && Number(value) <= parameter.max
  if (parameter.isMapping) return isMapping(value) && Object.values(value).every((each) => typeof each !== 'object')
  if (!Array.isArray(value)) return typeof value === 'string' && value !== ''
  return parameter.mayBeList === true && value.length > 0 && value.every((word) => typeof word !== 'object')
}

export function isMapping(value: Json | undefined): value is { readonly [name: string]: Json } {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Describes the valid values as a plan gives them, such as 'from 20ms to 60s'. */
export function validValuesText(name: string, parameter: Parameter): string {
  if ('choices' in parameter) return `one of ${parameter.choices.map((each) => quantityText(name, each)).join(', ')}`
  if ('example' in parameter && parameter.isMapping) return `a mapping such as { ${parameter.example} }`
  if ('example' in parameter) return `a text such as '${parameter.example}'${parameter.mayBeList ? ', or a list' : ''}`
  const range = `from ${quantityText(name, parameter.min)} to ${quantityText(name, parameter.max)}`
  return unitOf(name) === undefined ? `a whole number ${range}` : range
}

export function helpText({ help, isRequired, needsRealFiles }: Parameter): string {
  return `${help}${isRequired ? ' It is required.' : ''}${needsRealFiles ? ' It needs containers.' : ''}`
}

/** Completes the sentence about a wrong value that begins with its family or verb. */
export function needsText(name: string, parameter: Parameter, value: Json | undefined): string {
  const got = quantityText(name, value ?? '') || 'nothing'
  const isFraction = 'min' in parameter && typeof value === 'number' && !Number.isInteger(value)
  if (isFraction) return `needs a whole number for '${name}', but got ${value}`
  return `needs '${shortName(name)}' to be ${validValuesText(name, parameter)}, but got ${got}`
}

/** Returns a parameter of a fault, which a person may have edited. Throws PluginError FAULT_PARAMETERS unless it is as declared. */
export function readParameter<Declared extends DeclaredParameters, Name extends keyof Declared & string>(
  { type, parameters }: Fault,
  declared: Declared,
  name: Name,
): ValueOf<Declared[Name]> {
  const [parameter, value] = [declared[name] as Parameter, parameters[name]]
  if (isValid(parameter, value)) return value as ValueOf<Declared[Name]>
  const message = `a fault of the family '${type}' ${needsText(name, parameter, value)}`
  throw new PluginError('FAULT_PARAMETERS', message, { hint: parameter.help, facts: { type, parameters } })
}

/** Throws PluginError FAULT_PARAMETERS if the fault sets a parameter that has no effect. `when` says in which case, as in "beside 'truncate'". */
export function refuseIdle({ type, parameters }: Fault, name: string, when: string): void {
  if (!parameters[name]) return
  throw new PluginError('FAULT_PARAMETERS', `'${shortName(name)}' of '${type}' has no effect ${when}`, {
    hint: `Remove '${shortName(name)}'.`,
    facts: { type, parameters },
  })
}

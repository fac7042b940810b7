/**
 * Checks the options of one cell (one entry of a suite's test matrix), and turns their values into the text that the
 * command line would have.
 */

import { SHIPPED_SYSTEMS } from '../../systems/index.ts'
import type { Settings } from '../contracts/options.ts'
import { isPlan } from '../contracts/plan.ts'
import type { System } from '../contracts/system.ts'
import { assignmentsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import { hasFields } from '../core/json.ts'
import { unknownName } from '../core/nearest.ts'
import { CELLS } from '../core/option-places.ts'
import { type NamedRow, ROWS, rowsIn, type TypedOptions } from '../core/option-rows.ts'
import { addParts } from '../plugins/add-parts.ts'
import { isInline } from '../plugins/plan-file.ts'
import type { SystemOptions } from '../plugins/plugins-of-options.ts'
import { itemOfValue } from '../scenario/nemesis-items.ts'
import type { ScenarioOptions } from '../scenario/scenario-options.ts'

export type CellOptions = Omit<TypedOptions, 'system' | 'set' | 'env' | 'known'> & {
  readonly system?: string | System
  readonly settings?: Settings
  readonly env?: Settings
  readonly known?: Settings
}

export const CELL_OPTIONS: readonly string[] = rowsIn(...CELLS).map(({ key }) => key)

export type Fields = { readonly [name: string]: unknown }

/**
 * Validates a cell's options, and registers a system that is given as an object. Throws UsageError BAD_SUITE, or
 * UNKNOWN_OPTION with the names in `valid`.
 */
export function cellOptions(given: unknown, valid = CELL_OPTIONS): CellOptions {
  const entries = Object.entries(fieldsOf(given, 'a cell')).filter(([, value]) => value !== undefined)
  return Object.fromEntries(
    entries.map(([typed, value]) => {
      const name = typed.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
      if (!valid.includes(name)) throw unknownName('UNKNOWN_OPTION', 'option', typed, valid)
      return [name, optionValue(name, value)]
    }),
  )
}

/** Validates the options that a program gave to `run()` or to a test, whose keys have been checked already. */
export function callOptions(given: object): CellOptions {
  return cellOptions(given, Object.keys(given))
}

/** Returns how the value of this key is written, such as 'list' or 'mapping'. */
export function valueForm(key: string): NamedRow['kind']['form'] | undefined {
  return ROWS.find((row) => row.key === key)?.kind.form
}

function optionValue(name: string, value: unknown): CellOptions[keyof CellOptions] {
  if (name === 'system' && isSystem(value)) return register(value)
  if (name === 'nemesis' && typeof value === 'object' && value !== null) return nemesisText(value)
  if (valueForm(name) === 'list' || (['files', 'names'].includes(valueForm(name) ?? '') && Array.isArray(value)))
    return [value].flat().map((each) => textOf(each, name))
  if (name === 'known') return knownOf(value)
  if (name === 'seeds')
    return [value]
      .flat()
      .map((each) => textOf(each, name))
      .join()
  if (valueForm(name) === 'mapping')
    return Object.fromEntries(
      Object.entries(fieldsOf(value, name)).map(([key, each]) => [key, each === '' ? each : textOf(each, key)]),
    )
  const text = textOf(value, name)
  if (valueForm(name) !== 'switch') return text
  if (/^(true|yes|on|false|no|off)$/i.test(text)) return /^(true|yes|on)$/i.test(text)
  throw new UsageError('BAD_SUITE', `${name} must be true or false, not '${text}'`)
}

function knownOf(value: unknown): Settings {
  if (hasFields(value) && Object.values(value).every((reason) => typeof reason === 'string' && reason.trim() !== ''))
    return value as Settings
  throw new UsageError('BAD_SUITE', 'known must give each anomaly a reason or a link', {
    hint: "Example: known: { stale-read: 'reads skip the quorum, see bug 12' }",
  })
}

/** A list that mixes fault names with fault plans is one nemesis. A list of only names is refused: it belongs in the suite's `matrix`. */
function nemesisText(value: object): string {
  if (!Array.isArray(value) || isSteps(value)) return itemOfValue(value)
  const isName = (item: unknown) => typeof item !== 'object' || item === null
  if (value.every((item) => isName(item) && !isInline(String(item)))) return textOf(value, 'nemesis')
  return value.map((item) => (isName(item) ? textOf(item, 'nemesis') : itemOfValue(item))).join()
}

/** Returns true for a list of steps, as opposed to a list of nemeses. */
export function isSteps(list: readonly unknown[]): boolean {
  return list.length > 0 && list.every((item) => hasFields(item) && !isPlan(item))
}

/** Returns true for a result of `plan()`, and for an object with `steps` or `parallel`, since no cell option has those names. */
export function isPlanValue(value: unknown): boolean {
  return isPlan(value) || (hasFields(value) && ('steps' in value || 'parallel' in value))
}

/** A cell uses a user's system object directly. It is registered only so that a later run can refer to it by name. */
function register(system: System): System | string {
  if (SHIPPED_SYSTEMS.includes(system)) return system.name
  addParts([system], 'the option system')
  return system
}

/** Returns the options with the name of a system in place of its object, which moves to `ownSystems`. */
export function withSystemName<Options extends CellOptions>({
  system,
  ...options
}: Options): Omit<Options, 'system'> & SystemOptions {
  if (isSystem(system)) return { ...options, system: system.name, ownSystems: [system] }
  return { ...options, ...(system !== undefined && { system }) }
}

/** Returns the name of a system that is given as an object, and any other value as it is. */
export function byName(value: unknown): unknown {
  return isSystem(value) ? value.name : value
}

export function textOf(value: unknown, what: string): string {
  if (['string', 'number', 'boolean'].includes(typeof value) && value !== '') return String(value)
  throw new UsageError('BAD_SUITE', `${what} must have one value`, {
    ...(Array.isArray(value) && { hint: 'To test each value of a list, put the option below `matrix`.' }),
  })
}

export function fieldsOf(value: unknown, what: string): Fields {
  if (hasFields(value)) return value
  throw new UsageError('BAD_SUITE', `${what} must be a mapping of names to values`)
}

export function isSystem(value: unknown): value is System {
  return hasFields(value) && 'runtime' in value
}

/** Later options replace earlier ones, except that lists and mappings, such as plugins and settings, add up. */
export function combined(first: CellOptions, second: CellOptions): CellOptions {
  const merged = Object.entries(second).map(([key, value]) => {
    const before = (first as Fields)[key]
    if (Array.isArray(before) && valueForm(key) === 'list') return [key, before.concat(value)]
    return [key, valueForm(key) === 'mapping' ? Object.assign({}, before, value) : value]
  })
  return { ...first, ...Object.fromEntries(merged) }
}

/** Returns the options as the command line would parse them, with the settings as arguments of `--set`. */
export function asTyped({ settings, ...options }: CellOptions): ScenarioOptions {
  const typed = Object.entries(withSystemName(options)).map(([key, value]) => [
    key,
    hasFields(value) ? assignmentsOf(value as Settings) : value,
  ])
  return { ...Object.fromEntries(typed), set: assignmentsOf(settings) }
}

/** Works like `asTyped`, but leaves out `known`. A suite applies that list itself, together with its baseline. */
export function asTypedCell({ known: _, ...options }: CellOptions): ScenarioOptions {
  return asTyped(options)
}

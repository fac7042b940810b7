/**
 * Describes the settings that `--set name=value` accepts for a system or workload. Values are strings, both on the
 * command line and in the stored scenario.
 */
import { parseDurationMs } from '../core/duration.ts'
import { UsageError } from '../core/errors.ts'
import { unknownName } from '../core/nearest.ts'

export type SettingOption = {
  /** A one-line description of the setting, for `ordeal list systems NAME`. */
  readonly summary: string
  /** What each value means. A report quotes this when it blames the value for an anomaly. */
  readonly meanings?: { readonly [value: string]: string }
  readonly values: readonly string[]
  readonly default: string
  /** The default for long runs, if the usual default would make their state grow without bound. */
  readonly defaultOfLongRuns?: string
  /** If set, a run records this setting only if it differs from the default, so that replay commands do not list the default. */
  readonly omitsDefault?: true
  /** If set, any duration such as `45s` is accepted besides `values`. */
  readonly takesDuration?: true
}

/** A run with more operations than this counts as a long run, and uses `defaultOfLongRuns`. */
export const LONG_RUN_OPERATIONS = 500_000

export type OptionTable = { readonly [setting: string]: SettingOption }
export type Settings = { readonly [setting: string]: string }

/**
 * Returns all settings of the table, with the defaults filled in. Throws UsageError UNKNOWN_SETTING or SETTING_VALUE,
 * which lists the valid names and the nearest spelling.
 * @example
 * const table = { reads: { summary: 'how to read', values: ['quorum', 'local'], default: 'quorum' } }
 * resolveSettings(table, {}) // { reads: 'quorum' }
 * resolveSettings(table, { reads: 'local' }) // { reads: 'local' }
 */
export function resolveSettings(table: OptionTable, given: Settings): Settings {
  for (const [name, value] of Object.entries(given)) {
    const option = Object.hasOwn(table, name) ? table[name] : undefined
    if (option === undefined) throw unknownName('UNKNOWN_SETTING', 'setting', name, Object.keys(table))
    if (option.values.includes(value) || (option.takesDuration && parseDurationMs(value) !== undefined)) continue
    const valid = option.takesDuration ? [...option.values, 'a time such as 500ms, 45s or 2m'] : option.values
    throw unknownName('SETTING_VALUE', `value of setting '${name}':`, value, valid)
  }
  return Object.fromEntries(
    Object.entries(table).flatMap(([name, option]) => {
      const value = given[name] ?? option.default
      return option.omitsDefault === true && value === option.default ? [] : [[name, value]]
    }),
  )
}

/**
 * Returns the defaults that replace the usual ones in a run with this many operations.
 * @example
 * const table = { keys: { summary: 'keys', values: ['few', 'many'], default: 'few', defaultOfLongRuns: 'many' } }
 * defaultsOfLength(table, 1_000) // {}
 * defaultsOfLength(table, 1_000_000) // { keys: 'many' }
 */
export function defaultsOfLength(table: OptionTable, operations: number): Settings {
  if (operations <= LONG_RUN_OPERATIONS) return {}
  return Object.fromEntries(
    Object.entries(table).flatMap(([name, { defaultOfLongRuns }]) =>
      defaultOfLongRuns === undefined ? [] : [[name, defaultOfLongRuns]],
    ),
  )
}

/**
 * Returns the value of a setting. Throws UsageError UNKNOWN_SETTING if the settings lack it.
 * @example
 * setting({ reads: 'local' }, 'reads') // 'local'
 */
export function setting(settings: Settings, name: string): string {
  const value = settings[name]
  if (value === undefined) throw new UsageError('UNKNOWN_SETTING', `the scenario lacks the setting '${name}'`)
  return value
}

/**
 * Describes a setting in parts. Each is a remark, or a value with its meaning.
 * @example
 * explained(['off', 'the server never syncs']).summary // 'off: the server never syncs'
 */
export function explained(
  ...parts: readonly (string | readonly [value: string, meaning: string])[]
): Pick<SettingOption, 'summary' | 'meanings'> {
  const meanings = Object.fromEntries(parts.filter((part) => typeof part !== 'string'))
  return { summary: parts.map((part) => [part].flat().join(': ')).join('; '), meanings }
}

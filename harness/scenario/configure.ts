/**
 * Turns `--set` and the user's configuration files into the settings of a run. The order of precedence is `--set`, the
 * files, the vendor's defaults, and then ordeal's defaults.
 */
import type { ConfigContext, ConfigRule, Configurable } from '../contracts/configurable.ts'
import { type OptionTable, resolveSettings, type Settings } from '../contracts/options.ts'
import { impliedBy } from '../contracts/settings-in-force.ts'
import type { System } from '../contracts/system.ts'
import {
  CONFIG_PARTS,
  type Configuration,
  hasVendorSettings,
  inPart,
  type Omission,
  only,
  partOf,
} from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import type { TypedOptions } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { holdsSecret, LITERAL } from '../core/recognise-secrets.ts'
import { readConfigFile } from '../plugins/vendor-config.ts'

type Place = Pick<ConfigContext, 'isAttached' | 'isDirected' | 'version' | 'functions'>

export type Configured = {
  /** The settings that the user gave, plus the values of ordeal's own settings that they imply. */
  readonly settings: Settings
  readonly defaults?: Settings
  readonly configuration?: Configuration
}

/** Merges --set and the user's configuration files. `needed` holds the settings that a directed scenario requires. Throws UsageError. */
export function configure(system: System, options: TypedOptions, place: Place, needed: Settings = {}): Configured {
  const { configuration: configurable } = system
  const set = spelled(configurable, parseSettings(options.set ?? []))
  const { files, ofFiles } = readFiles(system, options, set, place)
  if (configurable === undefined || (Object.keys(files).length === 0 && !hasVendorSettings(set)))
    return { settings: set }
  // A setting such as `queue.name` only chooses which queue to read from the user's configuration file, and is not applied itself.
  const picks = (name: string) =>
    CONFIG_PARTS.some((part) => name === `${part}.name` && part in files && configurable.parts[part]?.pick)
  const context = { ...place, files, given: only({ ...ofFiles, ...set }, (name) => !picks(name)) }
  const omitted: Omission[] = []
  const overriding = (name: string) => overridingRule(configurable, name, set, needed)
  const applied = only(context.given, (name, value) => {
    const rule = partOf(name) && (ruleFor(configurable, context, name, value) ?? overriding(name))
    if (rule === undefined) return true
    const { kind, reason } = rule
    if (kind === 'refused' || name in set) throw notApplied(name, reason, name in set ? undefined : files)
    if (kind !== 'access' || !place.isAttached)
      omitted.push({ name, kind: kind === 'access' ? 'not applied' : kind, reason })
    return false
  })
  const defaults = only(configurable.defaults?.(context) ?? {}, (name) => overriding(name) === undefined)
  return {
    settings: withImplied(configurable, applied),
    defaults: withImplied(configurable, defaults),
    configuration: { files, set, omitted },
  }
}

/** Fills in default settings. It also validates the server's native settings, since anybody may have edited a stored run. */
export function resolveAll({ configuration }: System, table: OptionTable, given: Settings, place: Place): Settings {
  if (configuration === undefined) return resolveSettings(table, given)
  const vendors = only(given, (name) => partOf(name) !== undefined)
  for (const [name, value] of Object.entries(vendors)) {
    const rule = ruleFor(configuration, { ...place, given, files: {} }, name, value)
    if (rule !== undefined) throw notApplied(name, rule.reason)
  }
  try {
    return {
      ...resolveSettings(
        table,
        only(given, (name) => !(name in vendors)),
      ),
      ...vendors,
    }
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'UNKNOWN_SETTING') throw error
    const forms = Object.keys(configuration.parts).map((part) => `${part}.KEY`)
    const hint = `${error.hint}\nWrite one of the vendor's settings as ${forms.join(' or ')}.`
    throw new UsageError(error.code, error.message, { hint, facts: error.facts })
  }
}

/** Returns the reason why one of the vendor's settings is not applied, or undefined if it is. */
export function ruleFor(
  configurable: Configurable,
  context: ConfigContext,
  name: string,
  value: string,
): Omit<ConfigRule, 'matches'> | undefined {
  const part = partOf(name)
  if (part === undefined || !(part in configurable.parts))
    return { kind: 'refused', reason: `this system has no ${part} settings` }
  if (part === 'server' && context.isAttached) return { kind: 'refused', reason: OWN_SERVERS }
  const rule = configurable.rules(context).find(({ matches }) => matches.test(`${name}=${value}`))
  if (rule !== undefined) return rule
  if (holdsSecret(name, value) || value.search(LITERAL) !== -1)
    return { kind: 'not applied', reason: 'it may hold a secret' }
  if (/\$\{|\{\{|\$\(/.test(value)) return { kind: 'refused', reason: 'its value is a placeholder' }
  // A line break would smuggle another setting into the server's file.
  if (!/^[\w.-]+$/.test(name) || /[^ -~]/.test(value))
    return { kind: 'refused', reason: 'it has a line break or another unusual character' }
  return undefined
}

const OWN_SERVERS = 'the servers of your own cluster keep their configuration'

function spelled(configurable: Configurable | undefined, set: Settings): { [name: string]: string } {
  const pairs = Object.entries(set).map(([name, value]) => {
    const part = partOf(name)
    const pair = part && configurable?.parts[part]?.spell?.(name.slice(part.length + 1), value)
    return pair ? `${part}.${pair.join('=')}` : `${name}=${value}`
  })
  return { ...parseSettings(pairs) }
}

function readFiles({ name, configuration }: System, options: TypedOptions, set: Settings, { isAttached }: Place) {
  const files: Configuration['files'] = {}
  const ofFiles: Settings = {}
  for (const part of CONFIG_PARTS) {
    const [path, format] = [options[`${part}Config`], configuration?.parts[part]]
    if (path === undefined) continue
    if (format === undefined)
      throw new UsageError('NOT_TOGETHER', `${name} takes no --${part}-config`, {
        hint: 'docs/reference/configuration.md lists the files that each system takes.',
      })
    if (part === 'server' && isAttached)
      throw new UsageError('NOT_TOGETHER', OWN_SERVERS, { hint: 'Leave out --server-config.' })
    files[part] = path
    Object.assign(ofFiles, inPart(part, readConfigFile(path, format, set[`${part}.name`])))
  }
  return { files, ofFiles }
}

/** A directed scenario may override only the tuning settings of a user's file. If it needs another safety setting, the scenario is skipped. */
function overridingRule({ aliases }: Configurable, name: string, set: Settings, needed: Settings) {
  const reasons = aliases.flatMap(({ setting, keys, values }) => {
    if (!keys.includes(name)) return []
    if (setting in set) return `--set gives ${setting}=${set[setting]}`
    return setting in needed && !values && !(name in set) ? `the scenario needs ${setting}=${needed[setting]}` : []
  })
  return reasons.map((reason) => ({ kind: 'replaced', reason }) as const)[0]
}

function withImplied({ aliases }: Configurable, settings: Settings): Settings {
  const implied = impliedBy(aliases, settings).flatMap(({ alias: { setting, values }, key, text, value }) => {
    if (values === undefined) return []
    if (value !== undefined) return [[setting, value]]
    throw new UsageError('SETTING_VALUE', `${key} cannot be '${text}'`, {
      hint: `Valid values: ${Object.keys(values).join(', ')}`,
    })
  })
  return { ...settings, ...Object.fromEntries(implied) }
}

/** Returns the error for a setting that cannot be applied. `files` is given if the setting came from a configuration file. */
export function notApplied(name: string, reason: string, files?: Configuration['files']): UsageError {
  const file = files?.[partOf(name) ?? 'server']
  return new UsageError('SETTING_NOT_APPLIED', `${name} cannot be applied, because ${reason}`, {
    hint:
      file === undefined
        ? 'Correct it or leave it out. docs/reference/configuration.md says what is applied.'
        : `A run without it would not test ${file}. Change it there, or override it with --set ${name}=VALUE.`,
  })
}

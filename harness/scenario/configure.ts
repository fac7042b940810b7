/**
 * Turns `--set` and the user's configuration files into the settings of a run. The order of precedence is `--set`, the
 * files, the vendor's defaults, and then ordeal's defaults.
 */
import { basename } from 'node:path'
import type { ConfigContext, ConfigRule, Configurable, SafetyContext } from '../contracts/configurable.ts'
import { type OptionTable, resolveSettings, type Settings } from '../contracts/options.ts'
import { impliedBy } from '../contracts/settings-in-force.ts'
import type { System } from '../contracts/system.ts'
import { type ConfigEntry, dotted, placeOf } from '../core/config-entry.ts'
import {
  CONFIG_PARTS,
  type Configuration,
  hasVendorSettings,
  type Omission,
  only,
  partOf,
} from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import type { TypedOptions } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { holdsSecret, LITERAL } from '../core/recognise-secrets.ts'
import { isSetting, readConfigFiles, valuesOf } from '../plugins/vendor-config.ts'
import { safetyValue } from './safety-settings.ts'

type Place = Pick<SafetyContext, 'nodes' | 'workloadOptions' | 'isAttached' | 'isDirected' | 'version' | 'functions'>

export type Configured = {
  /** The settings that the user gave, plus the values of ordeal's own settings that they imply. */
  readonly settings: Settings
  readonly defaults?: Settings
  /** The number of nodes, if the user's file decides it. */
  readonly nodes?: number
  readonly configuration?: Configuration
}

/** Merges --set and the user's configuration files. `needed` holds the settings that a directed scenario requires. Throws UsageError. */
export function configure(system: System, options: TypedOptions, place: Place, needed: Settings = {}): Configured {
  const { configuration: configurable } = system
  const set = spelled(configurable, parseSettings(options.set ?? []))
  const { entries, ...paths } = readFiles(system, options, set, place)
  const { files } = paths
  if (configurable === undefined || (Object.keys(files).length === 0 && !hasVendorSettings(set)))
    return { settings: set }
  const chosen = only(set, (name) => !selectorsOf(configurable, files).includes(name))
  const context = { ...place, files, entries, given: { ...valuesOf(entries), ...chosen } }
  const ruleOf: RuleOf = (name, value) =>
    partOf(name) && (ruleFor(configurable, context, name, value) ?? overridingRule(configurable, name, set, needed))
  for (const [name, value] of Object.entries(chosen)) {
    const rule = ruleOf(name, value)
    if (rule !== undefined) throw notApplied(name, rule.reason)
  }
  const rows = configurable.safety?.(context) ?? []
  const guarded = rows.filter(({ isIdle }) => !isIdle)
  const { applied, dropped, omitted } = sortOut(
    context,
    set,
    ruleOf,
    guarded.flatMap(({ keys }) => keys),
    configurable.mayMatter,
  )
  const safety = guarded.flatMap(
    (row) => safetyValue(row, { aliases: configurable.aliases, set, needed, applied, dropped }) ?? [],
  )
  const idle = rows.flatMap(({ isIdle, keys, omitted }) =>
    isIdle && omitted && !keys.some((key) => key in context.given) ? omitted : [],
  )
  const defaults = only(
    configurable.defaults?.(context) ?? {},
    (name) => !overridingRule(configurable, name, set, needed),
  )
  for (const usual of [...safety, ...idle].filter(({ isDefault }) => isDefault)) {
    const { name, value } = usual
    const rule = ruleOf(name, value)
    const [implied] = impliedBy(configurable.aliases, { [name]: value })
    // A default that is ordeal's too is not passed on, because an old server may not know the key.
    const isOurs = implied !== undefined && implied.value === system.options[implied.alias.setting]?.default
    if (rule) omitted.push({ name: `${name}=${value} (the default)`, kind: 'not applied', reason: rule.reason })
    else if (!isOurs || partOf(name) !== 'server') defaults[name] = value
    // A warning names such a default, so the table must say where it comes from.
    if (implied && !isOurs && idle.includes(usual)) safety.push({ name, value, origin: usual.origin })
  }
  const size = sizeOf(system, options, context)
  return {
    settings: withImplied(configurable, { ...valuesOf(applied), ...chosen }, applied),
    defaults: withImplied(configurable, defaults),
    ...(size && { nodes: Number(size.value) }),
    configuration: { ...paths, set, omitted, safety: [...safety, ...(size ? [size] : [])] },
  }
}

type RuleOf = (name: string, value: string) => Omit<ConfigRule, 'matches'> | undefined

/** Divides the entries of the files into those that are applied and those that are left out. Throws UsageError SETTING_NOT_APPLIED. */
function sortOut(
  { entries, isAttached }: SafetyContext,
  set: Settings,
  ruleOf: RuleOf,
  safetyKeys: readonly string[],
  mayMatter?: RegExp,
) {
  const applied: ConfigEntry[] = []
  const dropped: ConfigEntry[] = []
  const omitted = new Map<string, Omission>()
  for (const entry of entries.filter(({ key }) => !(key in set))) {
    const { key: name, value, note } = entry
    const rule: ReturnType<RuleOf> = isSetting(entry)
      ? ruleOf(name, value)
      : { kind: 'not applied', reason: note ?? 'ordeal knows no such setting', isNotable: note !== undefined }
    if (rule === undefined) applied.push(entry)
    if (rule === undefined || (rule.kind === 'access' && isAttached)) continue
    const isSafety = isSetting(entry) && safetyKeys.includes(name)
    const isUnresolved = rule.kind === 'refused' && PLACEHOLDER.test(value)
    const reason = isUnresolved ? UNRESOLVED : rule.reason
    // --set can help only if the rule refuses this value, and not the key with any value.
    if (rule.kind === 'refused' && (isSafety || !isUnresolved))
      throw notApplied(name, reason, placeOf(entry), ruleOf(name, '1') === undefined)
    const isNamed = isSafety || isUnresolved || rule.isNotable
    if (entry.isForeign || !isNamed) dropped.push(entry)
    // A key whose value was read, such as a command with flags, does not count as left out.
    const wasRead = entry.servers || applied.some(({ written }) => written.startsWith(`${entry.written}.`))
    if (entry.isForeign && wasRead) continue
    const kind = rule.kind === 'replaced' ? rule.kind : 'not applied'
    if (isNamed) omitted.set(name, { name, kind, reason })
    else if (mayMatter?.test(`${dotted(name)}=${value}`))
      omitted.set(name, { name, kind: 'not applied', reason: MAY_MATTER })
    else if (!omitted.has(name)) omitted.set(name, { name, kind, reason, isHarmless: true })
  }
  return { applied, dropped, omitted: [...omitted.values()] }
}

/** Returns the number of nodes to test with its origin, if a file says how many servers there are, or could have decided it. */
function sizeOf(system: System, options: TypedOptions, { entries, files, nodes, isDirected }: SafetyContext) {
  const sizes = entries.filter(({ servers }) => servers)
  const entry = sizes.at(-1)
  if (nodes === undefined) return undefined
  const mayDecide = system.configuration?.isSizedByFile && options.nodes === undefined && !isDirected
  const size = (value: number, origin: string) => ({ name: 'nodes', value: String(value), origin })
  // A chart or an operator starts a single server by default, and a server's own file rarely counts them.
  if (entry?.servers === undefined)
    return files.server && options.nodes === undefined && !isDirected
      ? size(nodes, mayDecide ? 'assumed; the file does not say how many' : 'assumed')
      : undefined
  const [servers, place] = [entry.servers, basename(placeOf(entry))]
  if ((mayDecide && servers <= system.nodes.max) || sizes.every((each) => each.servers === nodes))
    return size(servers, entry.note ? `${place}, ${entry.note}` : place)
  const stated = sizes.map((each) => `${basename(placeOf(each))} has ${each.servers}`)
  return size(nodes, `${options.nodes ? '--nodes' : 'assumed'}; ${stated.join(', ')}`)
}

function selectorsOf({ parts }: Configurable, files: Configuration['files']): readonly string[] {
  return CONFIG_PARTS.filter((part) => part in files).flatMap((part) =>
    (parts[part]?.selectors ?? (parts[part]?.pick ? ['name'] : [])).map((key) => `${part}.${key}`),
  )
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
  if (PLACEHOLDER.test(value)) return { kind: 'refused', reason: UNRESOLVED }
  // A line break would smuggle another setting into the server's file.
  if (!/^[\w.-]+$/.test(name) || /[^ -~]/.test(value))
    return { kind: 'refused', reason: 'it has a line break or another unusual character' }
  return undefined
}

const PLACEHOLDER = /\$[{(]|\{\{|^\$\w|^[@<%].*[@>%]$/
const UNRESOLVED = 'its value is a placeholder'
const MAY_MATTER = 'this run does not reproduce it, though it may affect safety'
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
  const moreFiles: Configuration['moreFiles'] = {}
  const entries: ConfigEntry[] = []
  for (const part of CONFIG_PARTS) {
    const [path, ...more] = [options[`${part}Config`] ?? []].flat()
    const format = configuration?.parts[part]
    if (path === undefined) continue
    if (format === undefined)
      throw new UsageError('NOT_TOGETHER', `${name} takes no --${part}-config`, {
        hint: 'docs/reference/configuration.md lists the files that each system takes.',
      })
    if (part === 'server' && isAttached)
      throw new UsageError('NOT_TOGETHER', OWN_SERVERS, { hint: 'Leave out --server-config.' })
    files[part] = path
    if (more.length > 0) moreFiles[part] = more
    for (const entry of readConfigFiles([path, ...more], format, { ...valuesOf(entries), ...set }, set[`${part}.name`]))
      entries.push({ ...entry, key: `${entry.part ?? part}.${isSetting(entry) ? entry.key : entry.written}` })
  }
  return { files, ...(Object.keys(moreFiles).length > 0 && { moreFiles }), entries }
}

/** A directed scenario may override only the tuning settings of a user's file. If it needs another safety setting, the scenario is skipped. */
function overridingRule({ aliases }: Configurable, name: string, set: Settings, needed: Settings) {
  const reasons = aliases.flatMap(({ setting, keys, values }) => {
    if (!keys.includes(name)) return []
    // Two aliases may stand for one setting, and `--set` may use the other.
    const synonyms = aliases.filter(
      (other) => values && other.values && other.setting === setting && other.keys !== keys,
    )
    const chosen = [setting, ...(name in set ? [] : synonyms.flatMap((other) => other.keys))].find((key) => key in set)
    if (chosen !== undefined) return `--set gives ${chosen}=${set[chosen]}`
    return setting in needed && !values && !(name in set) ? `the scenario needs ${setting}=${needed[setting]}` : []
  })
  return reasons.map((reason) => ({ kind: 'replaced', reason, isNotable: true }) as const)[0]
}

function withImplied({ aliases }: Configurable, settings: Settings, entries: readonly ConfigEntry[] = []): Settings {
  const implied = impliedBy(aliases, settings).flatMap(({ alias: { setting, values }, key, text, value }) => {
    if (values === undefined) return []
    if (value !== undefined) return [[setting, value]]
    const entry = entries.findLast((each) => each.key === key)
    throw new UsageError('SETTING_VALUE', `${entry ? `${placeOf(entry)}: ` : ''}${key} cannot be '${text}'`, {
      hint: `Valid values: ${Object.keys(values).join(', ')}`,
    })
  })
  return { ...settings, ...Object.fromEntries(implied) }
}

/** Returns the error for a setting that cannot be applied. `file` is given if the setting came from one, and may end with the line. */
export function notApplied(name: string, reason: string, file?: string, canOverride = false): UsageError {
  const remedy = canOverride
    ? `Change it there, or override it with --set ${name}=VALUE.`
    : 'To test the rest, remove it from a copy of the file.'
  const hint =
    file === undefined
      ? 'Correct it or leave it out. docs/reference/configuration.md says what is applied.'
      : `A run without it would not test the file. ${remedy}`
  const place = file === undefined ? '' : `${file}: `
  return new UsageError('SETTING_NOT_APPLIED', `${place}${name} cannot be applied, because ${reason}`, { hint })
}

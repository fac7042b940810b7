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
  NOT_READ,
  type Omission,
  only,
  partOf,
} from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import type { TypedOptions } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { holdsSecret, spellsOut } from '../core/recognise-secrets.ts'
import { isSetting, readConfigFiles, valuesOf } from '../plugins/vendor-config.ts'
import { safetyValue } from './safety-settings.ts'

type Place = Omit<SafetyContext, 'given' | 'files' | 'entries'>

export type ConfigOptions = TypedOptions & {
  /** The reason why the files must not decide the number of nodes. With `true`, they decide it only under `isSizedByFile`. */
  readonly keepsSize?: string | true
}

export type Configured = {
  /** The settings that the user gave, plus the values of ordeal's own settings that they imply. */
  readonly settings: Settings
  readonly defaults?: Settings
  readonly configuration?: Configuration
}

/** Merges --set and the user's configuration files. `needed` holds the settings that a directed scenario requires. Throws UsageError. */
export function configure(system: System, options: ConfigOptions, place: Place, needed: Settings = {}): Configured {
  const { entries, set, ...paths } = readFiles(system, options, place.isAttached)
  const { files } = paths
  const isNeeded = system.configuration?.functionsWithSettings?.some((f) => place.functions.includes(f))
  const isGiven = Object.keys(files).length > 0 || hasVendorSettings(set) || place.project !== undefined
  if (!system.configuration || !(isGiven || isNeeded)) return { settings: set }
  const chosen = only(set, (name) => !selectorsOf(system, files).includes(name))
  const context = { ...place, upgradeTo: options.upgradeTo, files, entries, given: { ...valuesOf(entries), ...chosen } }
  const rules = system.configuration.rules(context)
  const configurable = { ...system.configuration, rules: () => rules }
  const { aliases, mayMatter } = configurable
  const ruleOf: RuleOf = (name, value) =>
    partOf(name) && (ruleFor(configurable, context, name, value) ?? overridingRule(aliases, name, set, needed))
  for (const [name, value] of Object.entries(chosen)) {
    const rule = ruleOf(name, value)
    if (rule !== undefined) throw notApplied(name, rule.reason)
  }
  const rows = configurable.safety?.(context) ?? []
  const safetyKeys = rows.flatMap(({ isIdle, keys }) => (isIdle ? [] : keys))
  const { applied, dropped, omitted } = sortOut(context, set, ruleOf, safetyKeys, mayMatter)
  // The user's own producer has settings that ordeal cannot see.
  const own = rows.filter(({ keys }) => !options.producer || !keys[0]?.startsWith('client.'))
  const shown = own.filter(({ isIdle, remark }) => !isIdle || remark)
  const safety = shown.flatMap((row) => safetyValue(row, { aliases, set, needed, applied, dropped }) ?? [])
  const idle = rows.flatMap(({ isIdle, keys, omitted }) =>
    isIdle && omitted && !keys.some((key) => key in context.given) ? omitted : [],
  )
  const defaults = only(configurable.defaults?.(context) ?? {}, (name) => !overridingRule(aliases, name, set, needed))
  for (const { name, value } of [...safety, ...idle].filter(({ isDefault }) => isDefault)) {
    const rule = ruleOf(name, value)
    const [implied] = impliedBy(aliases, { [name]: value })
    // A default that is ordeal's too is not passed on, because an old server may not know the key.
    const isOurs = implied !== undefined && implied.value === system.options[implied.alias.setting]?.default
    if (rule) omitted.push({ name: `${name}=${value} (the default)`, kind: 'not applied', reason: rule.reason })
    else if (!isOurs || partOf(name) !== 'server') defaults[name] = value
  }
  const noRisks = rows.flatMap(({ noRisk }) => (noRisk && !(noRisk in withImplied(aliases, set)) ? noRisk : []))
  const { nodes, version } = statedBy(system, options, place.isAttached ? [] : entries)
  const fixed = options.nodes === String(place.nodes) ? `--nodes is ${place.nodes}` : 'this test has its own size'
  const why = typeof options.keepsSize === 'string' ? options.keepsSize : fixed
  const size = nodes?.value === String(place.nodes) ? nodes.origin : nodes ? `${nodes.origin}, but ${why}` : 'assumed'
  if (nodes || (files.server && !options.nodes)) safety.push({ name: 'nodes', value: `${place.nodes}`, origin: size })
  if (version) safety.push({ ...version, value: String(place.version ?? options.image) })
  return {
    settings: withImplied(aliases, { ...valuesOf(applied), ...chosen }, applied),
    defaults: withImplied(aliases, defaults),
    configuration: { ...paths, set, omitted, safety, ...(noRisks.length > 0 && { noRisks }) },
  }
}

type Ruling = Omit<ConfigRule, 'matches'> | undefined
type RuleOf = (name: string, value: string) => Ruling

/** Divides the entries of the files into those that are applied and those that are left out. Throws UsageError SETTING_NOT_APPLIED. */
function sortOut(context: SafetyContext, set: Settings, ruleOf: RuleOf, safetyKeys: string[], mayMatter?: RegExp) {
  const { entries, isAttached } = context
  const applied: ConfigEntry[] = []
  const dropped: ConfigEntry[] = []
  const omitted = new Map<string, Omission>()
  const unnamed: (Omit<Omission, 'name'> & ConfigEntry)[] = []
  const holders = new Set(entries.filter(isSetting).map(({ holder }) => holder))
  for (const entry of entries.filter(({ key }) => !(key in set))) {
    const { key: name, value, note } = entry
    const rule: Ruling = isSetting(entry)
      ? ruleOf(name, value)
      : { kind: 'not applied', reason: note ?? NOT_READ, isNotable: note !== undefined }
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
    // Only the words that ordeal has recognised are repeated, since the rest of a key may be anything.
    const words = isNamed ? undefined : mayMatter?.exec(`${dotted(name)}=${value}`)?.[0].replace(/^\.|=.*/gs, '')
    // A key whose value was read, such as a command with flags, does not count as left out.
    if (entry.servers || entry.version || (entry.isForeign && holders.has(entry.written))) continue
    const kind = rule.kind === 'replaced' ? rule.kind : 'not applied'
    if (isNamed && isSetting(entry)) omitted.set(name, { name, kind, reason })
    else if (!words) unnamed.push({ ...entry, kind, reason })
    else omitted.set(words, { name: `${words} (${basename(placeOf(entry))})`, kind: 'not applied', reason: MAY_MATTER })
  }
  for (const [group, same] of Map.groupBy(unnamed, ({ reason, document }) => reason + document.path))
    if (same[0]) omitted.set(group, { name: linesOf(same), kind: same[0].kind, reason: same[0].reason })
  return { applied, dropped, omitted: [...omitted.values()] }
}

/** Returns a text such as '4 keys at values.yaml:2-4,9' for entries of one file. */
function linesOf(entries: readonly ConfigEntry[]): string {
  const lines = new Set(entries.map(({ line }) => line).sort((a, b) => a - b))
  const ranges = [...lines].map((line) => (lines.has(line - 1) ? (lines.has(line + 1) ? '' : `-${line}`) : `,${line}`))
  const count = `${entries.length} ${entries[0]?.noun ?? 'key'}${entries.length === 1 ? '' : 's'}`
  return `${count} at ${basename(entries[0]?.document.path ?? '')}:${ranges.join('').slice(1)}`
}

/** Returns the name of the workload that the user's files and settings call for, if the usual one cannot test them. */
export function workloadCalledFor(
  system: System,
  options: TypedOptions,
  project?: ConfigContext['project'],
): string | undefined {
  if (system.configuration?.workloadFor === undefined) return undefined
  const { entries, set } = readFiles(system, options, false)
  return system.configuration.workloadFor({ given: { ...valuesOf(entries), ...set }, project })
}

/** Returns the number of servers and the version that the files state. */
export function statedBy(system: System, options: TypedOptions, entries = readFiles(system, options, false).entries) {
  const sizes = [...new Map(entries.flatMap((each) => (each.servers ? [[each.pool, each] as const] : []))).values()]
  const inPools = sizes.reduce((sum, { pool, servers = 0 }) => (pool === undefined ? sum : sum + servers), 0)
  // The files may hold only one of the members that a list of peers names, and a list of voters may lack some brokers.
  const nodes = Math.max(inPools, ...sizes.map(({ servers = 0 }) => servers))
  const versions = entries.filter(({ version }) => version)
  // A later file overrides an earlier one, but an export of queues may be older than the servers.
  const entry = versions.findLast(({ key }) => partOf(key) === 'server') ?? versions.at(-1)
  const shown = versions.filter((each) => each === entry || each.version !== entry?.version)
  const textOf = (each: ConfigEntry) => `${basename(placeOf(each))} has ${each.note ?? each.servers ?? each.version}`
  return {
    nodes: sizes[0] && { name: 'nodes', value: String(nodes), origin: sizes.map(textOf).join(', ') },
    version: entry && { name: 'version', value: String(entry.version), origin: shown.map(textOf).join(', ') },
  }
}

function selectorsOf({ configuration }: System, files: Configuration['files']): readonly string[] {
  const parts = configuration?.parts ?? {}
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
  const own = only(given, (name) => !(name in vendors))
  try {
    return { ...resolveSettings(table, own), ...vendors }
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'UNKNOWN_SETTING') throw error
    const forms = Object.keys(configuration.parts).map((part) => `${part}.KEY`)
    const hint = `${error.hint}\nWrite one of the vendor's settings as ${forms.join(' or ')}.`
    throw new UsageError(error.code, error.message, { hint, facts: error.facts })
  }
}

/** Returns the reason why one of the vendor's settings is not applied, or undefined if it is. */
export function ruleFor(configurable: Configurable, context: ConfigContext, name: string, value: string): Ruling {
  const part = partOf(name)
  if (part === undefined || !(part in configurable.parts))
    return { kind: 'refused', reason: `this system has no ${part} settings` }
  if (part === 'server' && context.isAttached) return { kind: 'refused', reason: OWN_SERVERS }
  const rule = configurable.rules(context).find(({ matches }) => matches.test(`${name}=${value}`))
  if (rule !== undefined) return rule
  if (holdsSecret(name, value) || spellsOut(value)) return { kind: 'not applied', reason: 'it may hold a secret' }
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

/** Writes the vendor's keys as a run stores them. */
export function spelled(configurable: Configurable | undefined, set: Settings): { [name: string]: string } {
  const pairs = Object.entries(set).map(([name, value]) => {
    const part = partOf(name)
    const pair = part && configurable?.parts[part]?.spell?.(name.slice(part.length + 1), value)
    return pair ? `${part}.${pair.join('=')}` : `${name}=${value}`
  })
  return { ...parseSettings(pairs) }
}

function readFiles({ name, configuration }: System, options: TypedOptions, isAttached: boolean) {
  const set = spelled(configuration, parseSettings(options.set ?? []))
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
  return { files, ...(Object.keys(moreFiles).length > 0 && { moreFiles }), entries, set }
}

/** A directed scenario may override only the tuning settings of a user's file. If it needs another safety setting, the scenario is skipped. */
function overridingRule(aliases: Configurable['aliases'], name: string, set: Settings, needed: Settings) {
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

function withImplied(aliases: Configurable['aliases'], settings: Settings, entries: ConfigEntry[] = []): Settings {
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
  const usual = 'Correct it or leave it out. docs/reference/configuration.md says what is applied.'
  const hint = file === undefined ? usual : `A run without it would not test the file. ${remedy}`
  const place = file === undefined ? '' : `${file}: `
  return new UsageError('SETTING_NOT_APPLIED', `${place}${name} cannot be applied, because ${reason}`, { hint })
}

/** Works out which settings were in force in a run, and which of the system's documented guarantees apply under them. */
import {
  assignmentsOf,
  CONFIG_PARTS,
  type Configuration,
  only,
  partOf,
  pathsOf,
  type ReadBack,
} from '../core/configuration.ts'
import type { AppliedSettings, PromiseRow } from '../core/results/declared.ts'
import { isRisk } from '../core/results/risks.ts'
import type { ConfigAlias, Configurable } from './configurable.ts'
import type { Settings } from './options.ts'

export type ConfiguredRun = {
  readonly settings: Settings
  readonly configuration?: Configuration | undefined
  readonly attached?: object | undefined
  readonly readBack?: ReadBack | undefined
  readonly app?: string | undefined
}

/** The value of an ordeal setting, and the system's native setting (such as Kafka's `acks`) from which it is derived. */
type Implied = { readonly alias: ConfigAlias; readonly key: string; readonly text: string; readonly value?: string }

/**
 * Returns what these vendor's settings mean for ordeal's own.
 * @example
 * impliedBy(kafka.configuration.aliases, { 'client.acks': '-1' })[0]?.value // 'all'
 */
export function impliedBy(aliases: readonly ConfigAlias[], settings: Settings): readonly Implied[] {
  return aliases.flatMap((alias) => {
    const key = alias.keys.find((each) => settings[each] !== undefined)
    if (key === undefined) return []
    const text = settings[key] as string
    const value = new Map(Object.entries(alias.values ?? {})).get(text.toLowerCase()) ?? alias.otherwise
    return { alias, key, text, ...(value !== undefined && { value }) }
  })
}

/**
 * Returns the system's promises that apply under these settings.
 * @example
 * promisesUnder(etcd.promises, { fsync: 'off' }).some(({ settings }) => settings.includes('fsync=on')) // false
 */
export function promisesUnder(promises: readonly PromiseRow[], settings: Settings): readonly PromiseRow[] {
  const assignments = assignmentsOf(settings)
  return promises.filter((row) => row.settings.every((each) => assignments.includes(each)))
}

/**
 * Returns ordeal's settings as they really were, and the promises in the words of the user's configuration. A setting that a
 * user's cluster did not report has no value, so no promise rests on it.
 * @example
 * settingsInForce(etcd.configuration, etcd.promises, {}, { settings: { fsync: 'on' }, attached: {} }).settings // {}
 */
export function settingsInForce(
  { aliases, ofServers, risks }: Configurable,
  all: readonly PromiseRow[],
  defaults: Settings,
  { settings, configuration, attached, readBack, app }: ConfiguredRun,
): { readonly settings: Settings; readonly promises: readonly PromiseRow[]; readonly inForce: AppliedSettings } {
  const unused = [...(attached ? ofServers : []), ...(readBack?.ignored ?? [])]
  const given = only(settings, (name) => !unused.includes(name))
  const reports = Object.values(readBack?.nodes ?? {})
  const nodes = (reports.length > 0 ? reports : [{}]).map((reported) => ({ ...given, ...reported }))
  const implied = aliases.flatMap((alias) => {
    const keys = unused.includes(alias.setting) ? alias.keys : alias.keys.filter((key) => key in given)
    const found = nodes.flatMap((node) => impliedBy([{ ...alias, keys }], node))
    // One node with an unsafe value is enough to void a guarantee.
    return found.find(({ value }) => value !== defaults[alias.setting]) ?? found.slice(0, 1)
  })
  const values = implied.flatMap(({ alias, value }) => (value === undefined ? [] : [[alias.setting, value]]))
  const real: Settings = { ...given, ...Object.fromEntries(values) }
  const found = (configuration ?? attached) ? nodes.flatMap((node) => risks?.(node) ?? []) : []
  const isMoot = ({ instead }: PromiseRow) => configuration?.noRisks?.some((name) => instead?.startsWith(`${name}=`))
  const applying = promisesUnder(all, real).filter((row) => !isMoot(row))
  // The servers report one of ordeal's own settings under the vendor's key, which must not count as a second risk.
  const known = applying
    .filter(isRisk)
    .flatMap((row) => row.settings.flatMap((each) => underVendorsKeys(each, aliases)))
  const risky = [...new Map(found.map((row) => [row.settings.join(), row])).values()].filter(
    (row) => !known.includes(row.settings.join()),
  )
  const rows = applying.filter(
    (row) => row.promised !== 'promised' || !risky.some(({ guarantee }) => guarantee === row.guarantee),
  )
  const spelled = (assignment: string) => inVendorsWords(assignment, implied)
  const unsafe = [...rows, ...risky].flatMap((row) => (row.promised === 'not promised' ? row.settings : []))
  const applied = only(given, (name) => !implied.some(({ alias }) => alias.setting === name))
  const isChosen = (name: string, value: string) =>
    partOf(name) ? configuration?.set[name] !== undefined : value !== defaults[name]
  const chosen = [
    ...unsafe.filter((each) => !assignmentsOf(defaults).includes(each)).map(spelled),
    ...CONFIG_PARTS.flatMap((part) => pathsOf(configuration, part)).map((path) => path.replace(/.*\//, '')),
    ...assignmentsOf(only(applied, isChosen)),
  ]
  const promises = rows.map((row) => ({
    ...row,
    settings: row.settings.map(spelled),
    ...(row.instead !== undefined && { instead: spelled(row.instead) }),
  }))
  const safety = configuration?.safety?.flatMap((row) => {
    // A service brings its own client, whose settings ordeal does not know.
    if (app && partOf(row.name) === 'client') return []
    const value = [...new Set(reports.flatMap((reported) => reported[row.name] ?? []))].join(' or ')
    if (attached && value && value !== row.value) return { name: row.name, value, origin: 'read from the servers' }
    return readBack && (readBack.ignored.includes(row.name) || row.value === 'unknown') ? [] : row
  })
  const inForce = { applied, chosen: [...new Set(chosen)], ...(readBack && { readBack }), ...(safety && { safety }) }
  return { settings: real, promises: [...promises, ...risky], inForce }
}

function underVendorsKeys(assignment: string, aliases: readonly ConfigAlias[]): readonly string[] {
  const [name, value] = assignment.split('=')
  return aliases.flatMap(({ setting, keys }) => (setting === name ? keys.map((key) => `${key}=${value}`) : []))
}

function inVendorsWords(assignment: string, implied: readonly Implied[]): string {
  const [setting, value] = assignment.split('=')
  const from = implied.find(({ alias }) => alias.setting === setting && alias.values !== undefined)
  if (from === undefined) return assignment
  const [other] = Object.keys(only(from.alias.values ?? {}, (_, each) => each === value))
  const text = value === from.value ? from.text : other
  return text === undefined ? assignment : `${from.key}=${text}`
}

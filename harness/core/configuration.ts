/**
 * The user's own configuration of a system, under the vendor's setting names. A run stores each applied setting under a
 * name such as `server.min.insync.replicas`. Of most other keys it stores only the lines, since even a name may be a secret.
 */
import * as v from 'valibot'

export const CONFIG_PARTS = ['server', 'topic', 'queue', 'client'] as const
export type ConfigPart = (typeof CONFIG_PARTS)[number]

/** This is the reason for leaving out a key that ordeal does not understand. */
export const NOT_READ = 'ordeal knows no such setting'

type Values = { readonly [name: string]: string }

/** A setting that decides safety. `origin` is a place such as 'server.properties:12', or words such as "Kafka's default". */
const safetyValueSchema = v.strictObject({
  name: v.string(),
  value: v.string(),
  origin: v.string(),
  /** This is set if the user's files omit the key, so that it has the vendor's default. */
  isDefault: v.optional(v.literal(true)),
})

export const configurationSchema = v.strictObject({
  /** The path of each file, as typed. */
  files: v.record(v.picklist(CONFIG_PARTS), v.string()),
  /** If a part has several files, `files` has the first, and these are the others. */
  moreFiles: v.optional(v.record(v.picklist(CONFIG_PARTS), v.array(v.string()))),
  /** The arguments of `--set`. Together with the files, they reproduce the run's settings. */
  set: v.record(v.string(), v.string()),
  omitted: v.array(
    v.strictObject({
      name: v.string(),
      kind: v.picklist(['replaced', 'not applied']),
      reason: v.string(),
      /** Only release 0.5 wrote this. */
      isHarmless: v.optional(v.literal(true)),
    }),
  ),
  safety: v.optional(v.array(safetyValueSchema)),
  /** Ordeal's names of the settings whose unsafe value cannot harm this user. */
  noRisks: v.optional(v.array(v.string())),
})

export type Configuration = v.InferOutput<typeof configurationSchema>
export type SafetyValue = v.InferOutput<typeof safetyValueSchema>
export type Omission = Configuration['omitted'][number]

/** What the servers reported of their settings before the first fault. */
export type ReadBack = {
  readonly nodes: { readonly [node: string]: Values }
  /** The names of the user's settings that the servers were given, and do not use. */
  readonly ignored: readonly string[]
  /** The port on which the servers replicate, if they report it. */
  readonly peerPort?: number
  /** The reason why the settings could not be read. */
  readonly problem?: string
}

/** Returns the section, such as `server` or `client`, that a vendor's setting belongs to, or undefined for one of ordeal's own settings. */
export function partOf(name: string): ConfigPart | undefined {
  return CONFIG_PARTS.find((part) => name.startsWith(`${part}.`))
}

export function pathsOf(configuration: Configuration | undefined, part: ConfigPart): readonly string[] {
  return [configuration?.files[part] ?? [], configuration?.moreFiles?.[part] ?? []].flat()
}

export function hasVendorSettings(settings: Values): boolean {
  return Object.keys(settings).some(partOf)
}

/** Returns the settings of one section, such as `server`, under the vendor's own names. */
export function settingsOf(part: ConfigPart, settings: Values): Values {
  const own = Object.entries(settings).filter(([name]) => partOf(name) === part)
  return Object.fromEntries(own.map(([name, value]) => [name.slice(part.length + 1), value]))
}

/** Prefixes each of the vendor's setting names with its section, such as `server.`. */
export function inPart(part: ConfigPart, values: Values): Values {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [`${part}.${key}`, value]))
}

/** Formats settings as name=value, which is how `--set` takes them. */
export function assignmentsOf(settings: Values = {}): readonly string[] {
  return Object.entries(settings).map((pair) => pair.join('='))
}

export function only<Value>(
  values: { readonly [name: string]: Value },
  keeps: (name: string, value: Value) => boolean,
): { [name: string]: Value } {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => keeps(name, value)))
}

export function ignoredIn(readBack: ReadBack | undefined): readonly Omission[] {
  return (readBack?.ignored ?? []).map((name) => ({ name, kind: 'not applied', reason: 'these servers ignore it' }))
}

/** Returns one line for each reason why settings were left out, with the names of those settings. */
export function omissionLines(omitted: readonly Omission[] = []): readonly string[] {
  const whyOf = ({ kind, reason }: Omission) => (reason === NOT_READ ? 'not read' : `${kind}, because ${reason}`)
  return [...Map.groupBy(omitted, whyOf)].map(([why, same]) => `${why}: ${same.map(({ name }) => name).join(', ')}`)
}

/** Returns the same lines for a terminal, where long lists of line numbers are cut short. */
export function omissionSummary(omitted: readonly Omission[] = []): readonly string[] {
  return omissionLines(omitted).map((line) => line.replace(/(:([\d-]+,){8})[\d,-]*\d/g, '$1...'))
}

/** Returns a text such as "client.acks=1 (producer.properties:2); client.enable.idempotence=false (Java's default)". */
export function safetyText(safety: readonly SafetyValue[] = []): string {
  return [...Map.groupBy(safety, ({ origin }) => origin)]
    .map(([origin, same]) => `${same.map(({ name, value }) => `${name}=${value}`).join(', ')} (${origin})`)
    .join('; ')
}

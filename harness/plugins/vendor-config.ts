/** Reads the user's configuration files of one part, such as the clients, and merges them as their vendor would. */
import type { ConfigFormat } from '../contracts/configurable.ts'
import type { Settings } from '../contracts/options.ts'
import type { ConfiguredRun } from '../contracts/settings-in-force.ts'
import type { System } from '../contracts/system.ts'
import type { ClientFile } from '../contracts/users-cluster.ts'
import { type ConfigEntry, dotted } from '../core/config-entry.ts'
import { only, pathsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import { noteSecrets } from '../core/hide-secrets.ts'
import { embeddedIn, entriesOf } from './config-syntax.ts'

/**
 * Returns the entries under the vendor's own keys, and notes their secrets. A key has several entries if the vendor's
 * precedence cannot decide between them. Throws UsageError BAD_CONFIG.
 */
export function readConfigFiles(
  paths: readonly string[],
  format: ConfigFormat,
  given: Settings = {},
  name?: string,
): readonly ConfigEntry[] {
  const written = paths.flatMap((path) => entriesOf(path, format, name))
  const unwrapped = format.unwrap?.(written, { given, embedded: (entry) => embeddedIn(entry, format) }) ?? written
  const settings = unwrapped.filter(isSetting).map((entry) => {
    const [key, value] = format.spell?.(entry.key, entry.value) ?? [entry.key, entry.value]
    return { ...entry, key, value }
  })
  for (const path of paths) checkKnown(path, [...written, ...(format.libraries ? unwrapped : settings)], format)
  // A number under a name such as delegation.token.expiry.time.ms is no secret.
  noteSecrets(only(valuesOf(settings), (key) => !key.endsWith('.ms')))
  const winners = [...Map.groupBy(settings, ({ key }) => key).values()].flatMap((same) =>
    same.filter((entry, i) => !same.some((other, j) => overrides(other, entry, j > i))),
  )
  return [...winners, ...unwrapped.filter((entry) => !isSetting(entry))]
}

export function isSetting({ isForeign, note }: ConfigEntry): boolean {
  return !isForeign && note === undefined
}

export function valuesOf(entries: readonly ConfigEntry[]): Settings {
  return Object.fromEntries(entries.filter(isSetting).map(({ key, value }) => [key, value]))
}

function overrides(a: ConfigEntry, b: ConfigEntry, isLater: boolean): boolean {
  if ((a.program ?? a.document) !== (b.program ?? b.document)) return false
  return a.document === b.document && a.written === b.written ? isLater : (a.rank ?? 0) > (b.rank ?? 0)
}

function checkKnown(path: string, entries: readonly ConfigEntry[], { known, libraries, common }: ConfigFormat): void {
  const own = entries.filter(({ document }) => document.path === path)
  const nameOf = ({ key, value }: ConfigEntry) =>
    /containers\.\d+\.image$|^image(\.repository)?$/.test(key) ? `image:${value.replace(/.*\/|[:@][^/]*$/g, '')}` : key
  const isKnown = (entry: ConfigEntry) => known?.test(entry.key === 'kind' ? entry.value : nameOf(entry))
  const keyOf = ({ written, key, value }: ConfigEntry) =>
    key === 'kind' ? value : written.replace(/\b[A-Z\d_]+$/, dotted)
  const isOfLibrary = (entry: ConfigEntry) => libraries?.test(keyOf(entry))
  if (own.length > 0 && own.every((entry) => common?.test(keyOf(entry)))) return
  // The files of one application count together, since some hold only the values of placeholders.
  const together = /(^|\/)application[^/]*$|\.env$/.test(path) ? entries : own
  if (libraries ? together.some(isOfLibrary) : !known || own.some(isKnown)) return
  const advice = libraries
    ? "Leave it out, and give your library's values with --set client.KEY=VALUE. Or test the program itself, with --client or cluster()."
    : 'Check that the file fits the option and the system. A compose file belongs in --compose.'
  const what = libraries ? 'this file that identifies a client library' : 'this file'
  const message = `${path}:${own[0]?.line ?? 1}: ordeal knows no key of ${what}, so a run would not test it`
  throw new UsageError('BAD_CONFIG', message, { hint: `${advice} docs/reference/configuration.md lists the formats.` })
}

/** Rereads the clients' files for a user's own cluster, because a stored run omits the credentials in them. */
export function clientFileOf(system: System, { attached, configuration }: ConfiguredRun): ClientFile | undefined {
  const format = system.configuration?.parts.client
  if (!attached || !format) return undefined
  const entries = readConfigFiles(pathsOf(configuration, 'client'), format, configuration?.set).filter(isSetting)
  // Certificates are looked for beside the file that names them.
  const naming = entries.findLast(({ key }) => /(location|file|cert)$/.test(key)) ?? entries[0]
  return naming && { path: naming.document.path, values: valuesOf(entries) }
}

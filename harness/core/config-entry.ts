/** One key of a user's configuration file, which keeps its place in the file while it is translated to the vendor's own key. */
import type { ConfigPart } from './configuration.ts'
import { UsageError } from './errors.ts'

export type ConfigEntry = {
  /** Nested keys are joined by dots. */
  readonly key: string
  readonly value: string
  /** The key as the file has it. */
  readonly written: string
  /** The written key in whose value this entry stands. */
  readonly holder?: string
  /** The entries of one YAML document or section share this object. `lines` are those of the whole file. */
  readonly document: { readonly path: string; readonly lines: readonly string[]; readonly isYaml?: boolean }
  readonly line: number
  /**
   * The vendor's precedence. If one program reads two entries for the same setting, the higher rank overrides the lower, as
   * `producer.acks` overrides `acks`. Entries of equal rank or of different programs must agree.
   */
  readonly rank?: number
  /** Names the program that reads this entry, if it reads several documents. Otherwise each document counts as its own program's. */
  readonly program?: string
  /** The part that the setting belongs to, if it is not that of the file. */
  readonly part?: ConfigPart
  /** This marks a key that ordeal could not translate. It is never applied, and is refused if it names a safety setting. */
  readonly isForeign?: boolean
  /** The reason why the entry is not applied, if the user should hear of it. */
  readonly note?: string
  /** What the note is about, if that is no key. */
  readonly noun?: string
  /** The number of servers, if the entry gives it. */
  readonly servers?: number
  /** Names the group that `servers` counts, such as a StatefulSet, if a cluster may consist of several. */
  readonly pool?: string
  /** The version of the servers, if the entry gives it. */
  readonly version?: string
}

export function placeOf({ document, line }: ConfigEntry): string {
  return `${document.path}:${line}`
}

/** Keeps only the place of an entry that is none of the program's business, so that it can neither count nor be printed. */
export function unread({ document, line }: ConfigEntry): ConfigEntry {
  return { document, line, key: '', written: '', value: '', isForeign: true }
}

export function badEntry(entry: ConfigEntry, message: string, hint: string): UsageError {
  return new UsageError('BAD_CONFIG', `${placeOf(entry)}: ${message}`, { hint })
}

/** Returns an entry for a setting that stands inside the value of `outer`, such as a flag of a command. */
export function inside(outer: ConfigEntry, key: string, value: string): ConfigEntry {
  const { document, written: holder, line } = outer
  const offset = document.lines.slice(line - 1).findIndex((text) => text.includes(key) && !/^\s*#/.test(text))
  return { ...outer, key, value, holder, written: `${holder}.${key}`, line: line + Math.max(0, offset) }
}

/** Turns isolationLevel, isolation-level, ISOLATION_LEVEL and [isolation.level] into isolation.level. */
export function dotted(text: string): string {
  const words = text.split(/[^A-Za-z\d%]+|(?<=[a-z])(?=[A-Z])/)
  return words.filter(Boolean).join('.').toLowerCase()
}

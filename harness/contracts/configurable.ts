/** The contract of a system that takes the user's configuration in the vendor's own words, and reads it back from its servers. */
import type { ConfigEntry } from '../core/config-entry.ts'
import type { ConfigPart, ReadBack, SafetyValue } from '../core/configuration.ts'
import type { PromiseRow } from '../core/results/declared.ts'
import type { Exec } from './administration.ts'
import type { OptionTable, Settings } from './options.ts'

export type ConfigFormat = {
  /** The syntax of a file that is neither YAML nor JSON: Java's properties, or KEY = VALUE with comments after a #. */
  readonly syntax: 'properties' | 'assignments'
  /** Returns the usual spelling of a key and its value. */
  readonly spell?: (key: string, value: string) => readonly [key: string, value: string]
  /** Picks one item's settings from a config document that defines several, such as those of the queue that `queue.name` names. */
  readonly pick?: (document: object, name: string | undefined) => object
  readonly unwrap?: Unwrap
  /** These keys of `--set` choose what `unwrap` reads, such as the name of a queue, and are no settings. */
  readonly selectors?: readonly string[]
  /** A file is refused unless one of its keys matches, as written or as translated, or a Kubernetes `kind`, or `image:NAME`. */
  readonly known?: RegExp
  /** A client's file is refused unless one of its keys matches as written, because only a known library has known defaults. */
  readonly libraries?: RegExp
  /** Many programs have these keys, such as `username`, so they show a known library only in a file without any other key. */
  readonly common?: RegExp
  /** A file whose text matches is refused with the name of its format, and with the advice `instead`. */
  readonly unsupported?: readonly { readonly matches: RegExp; readonly name: string; readonly instead: string }[]
}

/** Translates the entries of all files of one part to the vendor's keys. It marks those that it does not understand as foreign. */
export type Unwrap = (entries: readonly ConfigEntry[], tools: Unwrapping) => readonly ConfigEntry[]

export type Unwrapping = {
  /** The settings of `--set`, and of the parts that were read before. */
  readonly given: Settings
  /** Parses a file that is the value of this entry. It is YAML if the entry's key ends like the name of a YAML or JSON file. */
  embedded(entry: ConfigEntry): readonly ConfigEntry[]
}

/** A setting on which a guarantee depends. */
export type SafetySetting = {
  /** The vendor's keys for the setting, in order of precedence. */
  readonly keys: readonly string[]
  /** Matches a dropped key that may mean this setting. The key is given with its part and in dotted words, as in 'client.app.acks.'. */
  readonly mention: RegExp
  /** The value if no key is given. A vendor's default is applied, and any other value only describes what ordeal does anyway. */
  readonly omitted?: SafetyValue | undefined
  /** This is set if the setting has no effect on this run. It then gets its default, is not guarded, and is shown only with a `remark`. */
  readonly isIdle?: boolean
  readonly remark?: string | undefined
  /** Ordeal's name for the setting, if the user's files show no use of what it protects. */
  readonly noRisk?: string | undefined
}

/** Keeps some of the user's settings from being applied. */
export type ConfigRule = {
  /** The pattern is tested against an assignment such as 'server.log.dirs=/data'. */
  readonly matches: RegExp
  /**
   * How a matching server setting is treated. `refused` fails the run with an error, because ignoring the setting would
   * leave its safety untested. `access` marks the details for connecting to a user's cluster, which are never stored.
   */
  readonly kind: 'replaced' | 'not applied' | 'refused' | 'access'
  /** The reason for the rule, as a clause that can follow "because". */
  readonly reason: string
  /** If set, the output names the setting. Otherwise it gives only its line. */
  readonly isNotable?: boolean
}

/** Relates one of ordeal's settings to the vendor's settings that it stands for. */
export type ConfigAlias = {
  readonly setting: string
  /** The vendor's keys for this setting. The first one that has a value is used. */
  readonly keys: readonly string[]
  /** Maps each of the vendor's values to ordeal's. It is absent for tuning settings, on which no guarantee depends. */
  readonly values?: Settings
  /** Ordeal's value for any vendor's value that `values` lacks. If it is absent, such a value is an error. */
  readonly otherwise?: string
}

export type ConfigContext = {
  /** All settings that the user gave, in configuration files or one by one. */
  readonly given: Settings
  readonly files: { readonly [part in ConfigPart]?: string | undefined }
  readonly isAttached: boolean
  readonly isDirected?: boolean
  /** The settings are those of a plan's step `restart`, for a server that has its data already. */
  readonly isRestart?: boolean
  /** The variables and the mounted files of the servers in a compose project. They hold secrets, and are never stored. */
  readonly project?: readonly (readonly [name: string, text: string])[] | undefined
  readonly version?: string | undefined
  readonly upgradeTo?: string | undefined
  /** The kinds of operation (Jepsen's :f) that the run's clients send. */
  readonly functions: readonly string[]
  readonly workloadOptions?: OptionTable | undefined
}

/** The key of each entry begins with its part. */
export type SafetyContext = ConfigContext & { readonly entries: readonly ConfigEntry[]; readonly nodes?: number }

export type ServerProbe = {
  readonly run: string
  readonly nodes: readonly { readonly name: string; readonly address: string }[]
  readonly settings: Settings
  readonly isAttached: boolean
  readonly exec: Exec
  /** Returns the beginning of what a node has logged since its last start. */
  log(node: string): Promise<string>
  file(node: string, path: string): Promise<string>
}

export type Configurable = {
  readonly parts: { readonly [part in ConfigPart]?: ConfigFormat }
  /** The first rule that matches a setting decides. A setting that none matches is applied. */
  rules(context: ConfigContext): readonly ConfigRule[]
  readonly aliases: readonly ConfigAlias[]
  /** The names of ordeal's settings that apply only to servers that ordeal itself configures. */
  readonly ofServers: readonly string[]
  /** Returns the vendor's defaults where they differ from ordeal's, since a key that a user's file omits must get the vendor's default. */
  defaults?(context: SafetyContext): Settings
  safety?(context: SafetyContext): readonly SafetySetting[]
  /** A workload with one of these functions needs the defaults of `safety`, even if the user gives none of the vendor's settings. */
  readonly functionsWithSettings?: readonly string[]
  /** Returns the name of the default workload, if these settings need another than the system's usual one. */
  workloadFor?(context: Pick<ConfigContext, 'given' | 'project'>): string | undefined
  /** Returns sentences on what a run could not test under these settings, because its faults were too short. */
  untested?(inForce: Settings, longestFaultMs: (families: readonly string[]) => number): readonly string[]
  /** A key that is left out gets a warning if this matches its dotted words and value, as in 'queue.durable=false'. */
  readonly mayMatter?: RegExp
  /** This is set if every server holds all data, so that even `cluster()` takes the number of its nodes from the user's file. */
  readonly isSizedByFile?: true
  /** This is set if the vendor's images have a tag for each series of releases, such as 3.13. */
  readonly hasSeriesTags?: true
  /** Returns the guarantees lost through the server's native settings, except where an equivalent ordeal setting already says so. */
  risks?(inForce: Settings): readonly PromiseRow[]
  /** Names the timeouts that ordeal shortened and on which the length of an outage depends. */
  shortened?(settings: Settings, isAttached: boolean): readonly string[]
  /** Asks the ready servers for their settings. It resolves with undefined if there is nothing to learn. */
  readBack(probe: ServerProbe): Promise<ReadBack | undefined>
}

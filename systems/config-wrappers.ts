/** Extracts a vendor's settings from the files that wrap them, such as Kubernetes resources and the values of Helm charts. */
import type { Unwrap, Unwrapping } from '../harness/contracts/configurable.ts'
import type { UsersCluster } from '../harness/contracts/users-cluster.ts'
import { badEntry, type ConfigEntry, inside, unread } from '../harness/core/config-entry.ts'

export type Entries = readonly ConfigEntry[]

/** A place where a wrapper keeps settings. `read` gets the entry under the key that the pattern's group `key` has matched. */
export type ConfigSlot = readonly [
  pattern: RegExp,
  read: (entry: ConfigEntry, tools: Unwrapping) => ConfigEntry | Entries,
]

export const asSetting = (entry: ConfigEntry): ConfigEntry => entry
export const asFile: ConfigSlot[1] = (entry, { embedded }) => embedded(entry)
export const asForeign = (entry: ConfigEntry): ConfigEntry => ({ ...entry, isForeign: true })

/** These keys name further settings, which the file does not hold. */
export const REFERENCES: ConfigSlot = [
  /(^EnvironmentFile|existing(Configmap|SecretConfig)|tionExistingSecret|extraEnvVars(CM|Secret)|(envFrom.*|configMap\.)name|^spring\.config\.import)$/i,
  (entry) => ({ ...asForeign(entry), note: 'ordeal follows no reference, so give those settings as a further file' }),
]

const NO_VOLUME =
  "ordeal's nodes keep their data, while your pods lose it when they are replaced; a plan with `wipe` tests that"

/** With these values, a pod of a Helm chart or an operator has no persistent volume. */
const STORAGE: ConfigSlot = [
  /((^|\.)(persistence|persistentVolume)\.(enabled|storage)|(^spec|kafka)\.storage\.(volumes\.\d+\.)?type)$/,
  (entry) => asForeign(/^(false|no|0([GM]i)?|ephemeral)$/i.test(entry.value) ? { ...entry, note: NO_VOLUME } : entry),
]

/** Reads an entry by the last of the places that matches its key. Later places take precedence. */
export function readAt(places: readonly ConfigSlot[], entry: ConfigEntry, tools: Unwrapping): Entries | undefined {
  const at = places.findLastIndex(([pattern]) => pattern.test(entry.key))
  const [pattern, read] = places[at] ?? []
  const key = pattern?.exec(entry.key)?.groups?.['key'] ?? entry.key
  return read && [read({ ...entry, key, rank: at + 1 }, tools)].flat()
}

export function documentsOf(entries: Entries): readonly Entries[] {
  return [...Map.groupBy(entries, ({ document }) => document).values()]
}

/** No server has such keys, so they show that a YAML file is a wrapper. */
const OF_WRAPPERS = /^(kind$|replicas$|spec\.|services\.)|^([a-z-]+\.)*([a-z]+[A-Z]|(image|persistence|resources)\b)/

/** A host's folders such as /etc/localtime hold no data. */
const LASTING_VOLUME =
  /volumeClaimTemplates|\.volumes\.\d+\.(?!name=|emptyDir|configMap|secret|projected|downward|hostPath\.(type|path=\/(etc|usr\/share|var\/log)\/))/
const FILE_NAME = /\.(conf|config|properties|env|json|ya?ml)$/
const nameOf = (image = '') => image.replace(/^.*\/|(-native|-amd64)?([:@].*)?$/g, '')
const linesOf = (entries: Entries) => entries.map(({ key, value }) => `${key}=${value}`).join('\n')

/** Returns the reader of the files of a server whose name in images, charts and operators is `program`. In a wrapper, only the `places` count. */
export function serverFiles(
  program: string,
  isServer: UsersCluster['isServer'],
  places: readonly ConfigSlot[],
): Unwrap {
  const isWrapper = ({ key, document }: ConfigEntry) =>
    /^(apiVersion|ExecStart)$/.test(key) || (document.isYaml && OF_WRAPPERS.test(key))
  return (entries, tools) => {
    const documents = documentsOf(entries)
    const resources = documents.filter((each) => valueAt(each, 'kind'))
    const isChart = (each: Entries) => each.some(isWrapper) && !/^(kind=|ExecStart=|services\.)/m.test(linesOf(each))
    // Helm lets a later file of values replace a key of an earlier one.
    const values = new Map(documents.filter(isChart).flatMap((each) => each.map((entry) => [entry.key, entry])))
    const others = documents.filter((each) => !isChart(each) && !valueAt(each, 'kind'))
    const wrapped = [...ofChart([...values.values()], program), ...ofResources(resources, program, isServer)]
    return [wrapped, ...others].flatMap((document) => {
      const otherwise = document === wrapped || document.some(isWrapper) ? asForeign : asSetting
      const all = [...places, REFERENCES, STORAGE]
      return document.flatMap((entry) => (entry.isForeign ? entry : (readAt(all, entry, tools) ?? otherwise(entry))))
    })
  }
}

/** Marks the size and the version in Helm values. If the server's chart is a dependency, all values outside its section are another program's. */
function ofChart(values: Entries, program: string): Entries {
  const imageAt = (prefix: string) => valueAt(values, `${prefix}image.repository`) ?? valueAt(values, `${prefix}image`)
  const section = new RegExp(`^(cp-)?${program}\\.`)
  const isDependency = values.some(({ key }) => section.test(key)) && !nameOf(imageAt('')).endsWith(program)
  return values.map((entry) => {
    const prefix = section.exec(entry.key)?.[0] ?? ''
    const key = entry.key.slice(prefix.length)
    if (isDependency && !prefix) return asForeign(entry)
    const isOthers = /(sidecars|Containers|provisioning|metrics|zookeeper)\./.test(key)
    if (isOthers && /^replica|^image|[A-Z]_|(command|args)$/.test(key)) return asForeign(entry)
    if (/^(((statefulset|broker|controller)\.)?replica(s|Count)|brokers)$/.test(key))
      return { ...asForeign(entry), servers: Number(entry.value), pool: /^controller/.test(key) ? 'controller' : '' }
    if (key === 'image.tag') return versioned(entry, program, imageAt(prefix) ?? program)
    return key === 'image' ? versioned(entry, program) : { ...entry, program: 'helm' }
  })
}

/** A toolbox has the server's image, but a command that only waits. */
function isToolbox(container: Entries): boolean {
  const waits =
    /^(usr|bin|env|(ba)?sh|exec|sleep|inf|infinity|tail|cat|dev|null|while|true|do|done|trap|TERM|INT|wait)$/
  const command = container.flatMap(({ key, value }) => (/\d\.(command|args)$/.test(key) ? value : [])).join(' ')
  return command.match(/\b(?<!-)[a-z]+|--\w+/gi)?.every((word) => waits.test(word)) === true
}

/** Returns the entries of those volumes of a pod that only other programs mount. */
function volumesOf(pod: Entries, others: ReadonlySet<ConfigEntry>): Entries {
  const mounts = pod.filter(({ key }) => /volumeMounts\.\d+\.name$/.test(key))
  const names = pod.filter(({ key }) => /\.volumes\.\d+\.name$/.test(key))
  return names.flatMap(({ key, value }) => {
    const users = mounts.filter((mount) => mount.value === value)
    const isOthers = users.length > 0 && users.every((mount) => others.has(mount))
    return isOthers ? pod.filter((entry) => entry.key.startsWith(key.replace(/name$/, ''))) : []
  })
}

/** Divides the entries of containers into the server's and those of other programs. The rest, such as init containers, may be either. */
function byOwner(pods: Entries, program: string, isServer: UsersCluster['isServer']) {
  const containerOf = ({ key }: ConfigEntry) => /^spec\.(template\.spec\.)?containers\.\d+/.exec(key)?.[0]
  const all = documentsOf(pods.filter(containerOf)).flatMap((pod) => [...Map.groupBy(pod, containerOf).values()])
  const imageOf = (each: Entries) => nameOf(each.find(({ key }) => /\d\.image$/.test(key))?.value)
  const commandOf = (each: Entries) => linesOf(each.filter(({ key }) => /\d\.(command|args|env\.)/.test(key)))
  const working = all.filter((each) => !isToolbox(each))
  const found = working.filter((each) => isServer({ image: imageOf(each), commandLine: commandOf(each) }))
  const name = new RegExp(`ers\\.\\d+\\.(name|image|command)=.*${program}(-(kraft|broker|server|\\d+))?([:,]|$)`, 'm')
  const named = working.filter((each) => name.test(linesOf(each)))
  const own = found.length > 0 ? found : named
  const others = new Set(all.filter((each) => imageOf(each) && !own.includes(each) && !named.includes(each)).flat())
  const volumes = documentsOf(pods).flatMap((pod) => volumesOf(pod, others))
  return { own: new Set(own.flat()), others: new Set([...others, ...volumes]) }
}

/** Keeps the server's own containers, and the ConfigMaps and Secrets that they use. Whatever may also configure them becomes foreign. */
function ofResources(resources: readonly Entries[], program: string, isServer: UsersCluster['isServer']): Entries {
  const hasOperator = (each: Entries) => new RegExp(`^kind=${program}(NodePool|Cluster)?$`, 'im').test(linesOf(each))
  const pods = resources.filter((each) => !hasOperator(each) && valueAt(each, 'kind') !== 'Job').flat()
  const { own, others } = byOwner(pods, program, isServer)
  const servers = resources.filter((each) => hasOperator(each) || each.some((entry) => own.has(entry)))
  const names = servers.map((each) => valueAt(each, 'metadata.name') ?? '')
  const isOthers = (entry: ConfigEntry) => servers.length > 0 && others.has(entry)
  const namesIn = (all: Entries) => new Set(linesOf(all).match(/(?<=((configMap|secret)(Ref)?\.?name)=).+/gi))
  const [used, mentioned] = [namesIn(servers.flat().filter((each) => !isOthers(each))), namesIn(pods)]
  const counted = resources.flatMap((each) => (valueAt(each, 'spec.replicas') ? valueAt(each, 'metadata.name') : []))
  return resources.flatMap((resource) => {
    const [kind = '', name = ''] = [valueAt(resource, 'kind'), valueAt(resource, 'metadata.name')]
    if (/^(ConfigMap|Secret)$/.test(kind)) {
      if (used.has(name)) return resource
      if (servers.length > 0) return resource.map(mentioned.has(name) || kind === 'Secret' ? unread : asForeign)
      // Without a server, only the name of a file can show that a Secret holds its configuration.
      return resource.map((entry) => (kind === 'Secret' && !FILE_NAME.test(entry.key) ? unread(entry) : entry))
    }
    if (!servers.includes(resource) && resource.some(isOthers)) return resource.map(unread)
    const image = resource.find((entry) => own.has(entry) && /\d\.image$/.test(entry.key))
    const isScaled = /^StatefulSet|^Deployment|Pool$/.test(kind) && names.includes(name)
    const [isOperated, pool] = [hasOperator(resource), isScaled && { pool: name }]
    const entries = resource.map((entry): ConfigEntry => {
      const key = entry.key.replace(`spec.${program}.`, 'spec.')
      if (isOthers(entry)) return unread(entry)
      if ((isOperated || pool) && key === 'spec.replicas') return { ...unread(entry), servers: +entry.value, ...pool }
      if (entry === image || (isOperated && key === 'spec.image')) return versioned(entry, program)
      if (isOperated && key === 'spec.version') return versioned(entry, program, program)
      return /[cC]ontainers\.\d|\.[A-Z]+_\w+$/.test(key) && !isOperated && !own.has(entry) ? asForeign(entry) : entry
    })
    if (image && pool && !counted.includes(name)) entries.push({ ...unread(image), servers: 1, ...pool })
    if (image && !LASTING_VOLUME.test(linesOf(entries)))
      entries.push({ ...unread(image), note: NO_VOLUME, noun: 'pod spec' })
    return entries
  })
}

/** Reads the server's version from an image or a tag. Confluent and Debezium have their own numbers, and Strimzi's or Scala's may come first. */
export function versioned(entry: ConfigEntry, program: string, image = entry.value): ConfigEntry {
  const tag = entry.value.replace(/@.*/, '').replace(/^(.*:)?(.*-kafka-|2\.1\d-|v)?/, '')
  const version = /^\d\d?(\.\d+){0,2}(?=[-+_]|$)/.exec(tag)?.[0]
  return { ...asForeign(entry), ...(version && nameOf(image) === program && !/debezium/.test(image) && { version }) }
}

/** Returns the settings in a command, for a pattern with the groups `key` and `value`, and the rest of the command. */
export function wordsOf(entry: ConfigEntry, pattern: RegExp): Entries {
  const text = entry.value.replace(/(^|\s)#.*|["'\\]/g, '')
  const words = [...text.matchAll(pattern)].map(({ groups }) =>
    inside(entry, groups?.['key'] ?? '', groups?.['value'] ?? 'true'),
  )
  return [...words.filter(({ value }) => value !== ''), asForeign({ ...entry, value: text.replace(pattern, '') })]
}

export function valueAt(entries: Entries, key: string): string | undefined {
  return entries.findLast((entry) => entry.key === key)?.value
}

/** Returns the entries below each key that `prefix` matches, such as the items of a list, without that prefix. */
export function itemsAt(entries: Entries, prefix: RegExp): readonly Entries[] {
  return documentsOf(entries.filter(({ key }) => prefix.test(key)))
    .flatMap((document) => [...Map.groupBy(document, ({ key }) => prefix.exec(key)?.[0]).values()])
    .map((item) => item.map((entry) => ({ ...entry, key: entry.key.replace(prefix, '') })))
}

/** Returns the Kubernetes resources of one kind. */
export function resourcesOf(entries: Entries, kind: string): readonly Entries[] {
  return documentsOf(entries).filter((resource) => valueAt(resource, 'kind') === kind)
}

/** A topic or a queue, with the names by which the user may choose it. */
export type Candidate = { readonly names: readonly (string | undefined)[]; readonly settings: Entries }

/**
 * Returns the settings of the topic or queue that `name` chooses. The first stands for all if they agree on the assignments that
 * `decisive` matches. Throws UsageError BAD_CONFIG.
 */
export function chosen(
  part: string,
  all: readonly Candidate[],
  { name, start, decisive }: { name: string | undefined; start: ConfigEntry; decisive: RegExp },
): Entries {
  const fitting = all.filter(({ names }) => name === undefined || names.includes(name))
  const textOf = ({ settings }: Candidate, counts = /./) => {
    const texts = settings.filter(({ note }) => !note).map(({ key, value }) => `${key}=${value}`)
    return String(texts.filter((text) => counts.test(text)).sort())
  }
  const [first] = fitting
  if (first !== undefined && fitting.every((each) => textOf(each, decisive) === textOf(first, decisive))) {
    const note = `the ${part}s agree on safety, so the first stands for all, unless --set ${part}.name=NAME chooses one`
    const others = fitting.filter((each) => textOf(each) !== textOf(first))
    return [...first.settings, ...others.map(({ settings }) => ({ ...unread(settings[0] ?? start), note }))]
  }
  const names = all.slice(0, 20).flatMap((each) => each.names[0] ?? [])
  const hint = `Add --set ${part}.name=NAME. The file has: ${names.join(', ') || 'none'}`
  const differ = `${fitting.length} ${part}s of --${part}-config differ in safety, but a run tests the settings of one`
  throw badEntry(start, first ? differ : `--${part}-config has no ${part} named ${name}`, hint)
}

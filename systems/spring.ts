/** Resolves the profiles, files and placeholders of a Spring Boot application ("Externalized Configuration" in its manual). */
import type { Unwrapping } from '../harness/contracts/configurable.ts'
import type { Settings } from '../harness/contracts/options.ts'
import { type ConfigEntry, dotted, unread } from '../harness/core/config-entry.ts'
import { asForeign, documentsOf, type Entries } from './config-wrappers.ts'

export const PROFILES = 'spring.profiles.active'
const CONDITION = /^spring\.(config\.activate\.|profiles(\.\d+)?$)/
const ACTIVATION = /^spring\.profiles\.(active|include|default|group)/
const UNCLEAR = `ordeal cannot tell whether its profile or condition holds (--set client.${PROFILES}=NAME chooses a profile)`
const INACTIVE = `its profile is not active, which --set client.${PROFILES}=NAME changes`
/** Placeholders that refer to each other are followed only this often. */
const DEPTH_MAX = 5

export function isOfSpring({ written, value }: ConfigEntry): boolean {
  return /(^|\.)spring[._]/i.test(written) || /^spring[.:]/m.test(value)
}

/** Returns the entries that the application would see. Those of other programs' files stay as they are. */
export function springEnvironment(written: Entries, { given, embedded }: Unwrapping): Entries {
  // A ConfigMap or Helm values may hold a whole file under its name.
  const all = written.flatMap((entry) =>
    /\.(ya?ml|properties)$/.test(entry.key) && /[=:].*\n/.test(entry.value) ? embedded(entry) : entry,
  )
  const paths = new Set(all.filter(isOfSpring).map(({ document }) => document.path))
  const isRead = ({ document: { path } }: ConfigEntry) =>
    paths.has(path) || /(^|\/)(application[^/]*|[^/]*\.env)$/.test(path)
  const documents = documentsOf(all.filter((entry) => isRead(entry) && entry.value !== ''))
  const conditionsOf = (document: Entries) => document.filter(({ key }) => CONDITION.test(dotted(key)))
  const unconditional = documents.filter((each) => conditionsOf(each).length === 0).flat()
  const common = new Set(unconditional.filter((entry) => !profileOfFile(entry)))
  const ofFiles = [...new Set(all.flatMap((entry) => profileOfFile(entry) ?? []))]
  const active = activeProfiles(merged([...common]), given, ofFiles)
  // A build, a variable or another profile may choose profiles that ordeal does not see.
  const isOpen =
    /[$@]/.test(active.join()) ||
    all.some((entry) => ACTIVATION.test(dotted(entry.key)) && (!common.has(entry) || entry.key.includes('[')))
  const entries = documents.flatMap((document) => {
    const [first, conditions] = [document[0] as ConfigEntry, conditionsOf(document)]
    const clear = conditions.filter(({ key, value }) => /profiles?$/i.test(key) && !/[$@(]/.test(value))
    const profiles = [...clear.map(({ value }) => value), profileOfFile(first) ?? []].flat()
    const isActive = profiles.every((each) => holds(each, active) && !(isOpen && each.includes('!')))
    if (isActive && clear.length === conditions.length) return document
    if (isActive || isOpen) return document.map((entry) => ({ ...asForeign(entry), note: UNCLEAR }))
    return document.map((entry) => ({ ...unread(entry), note: INACTIVE }))
  })
  const isGiven = (profile: string) => ofFiles.includes(profile)
  const note = 'ordeal looks for no file of that profile, so give it too if there is one'
  const noted = (each: ConfigEntry) => (each.key === PROFILES && !active.every(isGiven) ? { ...each, note } : each)
  return [...merged(entries).map(noted), ...all.filter((entry) => !isRead(entry))]
}

/** A binding of Cloud Stream or a channel of Quarkus, and the words that show which way its messages go. */
const BINDING = /(?:stream\.(?:kafka\.|rabbit\.)?bindings[.[]|mp\.messaging\.(?:outgoing|incoming)\.)([\w-]+)/
const SIDES = [
  /\.(producer|outgoing)\.|(out-\d+|output|[-_]out)\]?\./i,
  /\.(consumer|incoming)\.|(in-\d+|input|[-_]in)\]?\.|\.group$/i,
]

/**
 * A run has only one kind of producer, but a file may have several producer bindings. So the setting of one is applied only if all the others
 * have that key too. The same holds for consumers.
 */
export function withSharedBindings(entries: Entries): Entries {
  const nameOf = ({ written }: ConfigEntry) => BINDING.exec(written)?.[1]
  const bindings = [...Map.groupBy(entries.filter(nameOf), nameOf).values()]
  const sideOf = (own: Entries) => SIDES.findIndex((side) => own.some(({ written }) => side.test(written)))
  return entries.map((entry) => {
    const own = bindings.find((each) => each.includes(entry))
    if (own === undefined || entry.isForeign || entry.note || entry.key === entry.written) return entry
    const lacking = bindings.find(
      (each) => [-1, sideOf(own)].includes(sideOf(each)) && !each.some(({ key }) => key === entry.key),
    )
    return lacking?.[0]
      ? { ...asForeign(entry), note: `only some bindings have it, and ${nameOf(lacking[0])} does not` }
      : entry
  })
}

/** If nothing names a profile, the user means the one whose file is all that they gave. Otherwise the choice stays open, like a variable. */
function activeProfiles(entries: Entries, given: Settings, ofFiles: readonly string[]): readonly string[] {
  const at = (name: string) => entries.findLast(({ key }) => relaxed(key) === relaxed(`spring.profiles.${name}`))?.value
  const names = (list = '') => list.split(/\s*,\s*/).filter(Boolean)
  const isOpen = ofFiles.some((name) => name !== 'default') && (ofFiles.length > 1 || entries.length > 0)
  const chosen = given[`client.${PROFILES}`] ?? at('active') ?? (isOpen ? '$PROFILE' : ofFiles[0])
  const active = new Set(names([chosen, at('include')].filter(Boolean).join() || (at('default') ?? 'default')))
  for (const name of active) for (const member of names(at(`group.${name}`))) active.add(member)
  return [...active]
}

function holds(condition: string, active: readonly string[]): boolean {
  const isMet = (term: string) => active.includes(term.replace('!', '').trim()) !== term.includes('!')
  return condition.split(/[,|]/).some((each) => each.split('&').every(isMet))
}

function profileOfFile({ document }: ConfigEntry): string | undefined {
  return /(?:^|\/)application-([^/]+)\.\w+$/.exec(document.path)?.[1]
}

/** Variables override the file of a profile, which overrides the common file. Properties override YAML. */
function precedence(entry: ConfigEntry): number {
  if (/^[A-Z\d_]+$/.test(entry.key)) return 4
  return (profileOfFile(entry) ? 2 : 0) + (/application[^/]*\.properties$/.test(entry.document.path) ? 1 : 0)
}

/** Spring's relaxed binding ignores the case and the separators of a key. */
export function relaxed(key: string): string {
  return dotted(key).replaceAll('.', '')
}

/** Returns the entries in force. A placeholder stays unresolved if a foreign entry may give it another value. */
function merged(entries: Entries): Entries {
  const certain = entries.filter(({ isForeign }) => !isForeign)
  const winners = [...Map.groupBy(certain, ({ key }) => relaxed(key)).values()].flatMap((same) => {
    const highest = Math.max(...same.map(precedence))
    const best = same.filter((each) => precedence(each) === highest)
    return [...new Map(best.map((each) => [each.document.path, each])).values()]
  })
  const doubtful = entries.filter(({ isForeign }) => isForeign)
  const byKey = new Map([...winners, ...doubtful].map((each) => [relaxed(each.key), each]))
  return [...winners, ...doubtful].map((entry) => {
    const resolve = (whole: string, key: string, fallback = whole) => {
      const found = byKey.get(relaxed(key)) ?? entry
      return found.isForeign ? whole : found === entry ? fallback : found.value
    }
    let { value } = entry
    for (let depth = 0; depth < DEPTH_MAX; depth++) value = value.replace(/\$\{([^{}:]+)(?::([^{}]*))?\}/, resolve)
    return { ...entry, value }
  })
}

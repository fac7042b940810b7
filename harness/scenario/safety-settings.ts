/** Finds the value and the origin of each setting that decides safety, and refuses files of which such a setting would be lost. */
import { basename } from 'node:path'
import type { ConfigAlias, SafetySetting } from '../contracts/configurable.ts'
import type { Settings } from '../contracts/options.ts'
import { impliedBy } from '../contracts/settings-in-force.ts'
import { badEntry, type ConfigEntry, dotted, inside, placeOf } from '../core/config-entry.ts'
import { partOf, type SafetyValue } from '../core/configuration.ts'

/** The keys of all entries begin with their part, as in 'client.acks'. */
export type Sources = {
  readonly aliases: readonly ConfigAlias[]
  readonly set: Settings
  /** The settings that a directed scenario requires. */
  readonly needed: Settings
  readonly applied: readonly ConfigEntry[]
  readonly dropped: readonly ConfigEntry[]
}

/** Returns the value that the run tests, if it is known. Throws UsageError BAD_CONFIG. */
export function safetyValue(safety: SafetySetting, sources: Sources): SafetyValue | undefined {
  const [{ isIdle, remark }, { aliases, set, needed, applied }] = [safety, sources]
  const own = aliases.find(({ keys }) => keys.includes(safety.keys[0] ?? ''))?.setting ?? ''
  const name = [own, ...safety.keys].find((key) => key in set || applied.some((entry) => entry.key === key))
  if (name !== undefined && name in set) return { name, value: set[name] as string, origin: '--set' }
  const entry = applied.findLast(({ key }) => key === name)
  const found = entry ? { name: entry.key, value: entry.value, origin: basename(placeOf(entry)) } : safety.omitted
  if (isIdle) return found && { name: found.name, value: found.value, origin: `${found.origin}; ${remark}` }
  if (entry !== undefined) refuseConflict(entry, safety, sources)
  refuseDropped(found, safety, sources)
  const isOverridden =
    own in needed && found && impliedBy(aliases, { [found.name]: found.value })[0]?.value !== needed[own]
  const origin = `the scenario needs it, so ${found?.name}=${found?.value} stays untested`
  return isOverridden ? { name: own, value: needed[own] as string, origin } : found
}

/** Gives values that mean the same, such as acks=all and acks=-1, the same text. */
function meaning(aliases: readonly ConfigAlias[], name: string, value: string): string {
  return aliases.find(({ keys }) => keys.includes(name))?.values?.[value.toLowerCase()] ?? value.toLowerCase()
}

function refuseConflict(entry: ConfigEntry, { keys }: SafetySetting, { aliases, applied }: Sources): void {
  const other = applied
    .filter(({ key }) => keys.includes(key) && partOf(key) === partOf(entry.key))
    .find(({ key, value }) => meaning(aliases, key, value) !== meaning(aliases, entry.key, entry.value))
  if (other === undefined) return
  const hint = `Remove one of them, or choose with --set ${entry.key}=VALUE.`
  const conflict = `${entry.written} disagrees with ${other.written} at ${placeOf(other)}`
  throw badEntry(entry, `${conflict}, and neither takes precedence`, hint)
}

/** Whatever format a file has, a dropped key or value must not name a safety setting, unless it has the value that is tested anyway. */
function refuseDropped(
  tested: SafetyValue | undefined,
  { keys, mention }: SafetySetting,
  { aliases, dropped }: Sources,
): void {
  for (const entry of dropped) {
    if (tested && meaning(aliases, tested.name, entry.value) === meaning(aliases, tested.name, tested.value)) continue
    const mentions = (text: string) => mention.test(`${partOf(entry.key)}.${dotted(text)}.`)
    // In a value, a name counts if something is assigned to it, or if it is a flag. That passes over the names of topics and metrics.
    const names = entry.value
      .replace(/^\s*[#%].*/gm, '')
      .match(/--[\w.-]+|(?<![\w.-])[\w.-]+(?=[\\"'>\]]*\s*[=:,]|\s+\S)/g)
    const inner = names?.find(mentions)
    if (inner === undefined && !mentions(entry.written)) continue
    throw badEntry(
      inner === undefined ? entry : inside(entry, inner, ''),
      `${entry.written} may set ${keys[0]}, which decides safety, but ${entry.note ?? 'ordeal cannot read it there'}`,
      `Say which value is in force with --set ${keys[0]}=VALUE, or test the program itself, with ${partOf(entry.key) === 'client' ? '--client' : '--compose'}.`,
    )
  }
}

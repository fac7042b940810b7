/** Parses a configuration file into its keys and values. No error quotes a line, since it may hold a password. */
import { statSync } from 'node:fs'
import type { ConfigFormat } from '../contracts/configurable.ts'
import { type ConfigEntry, inside } from '../core/config-entry.ts'
import { UsageError } from '../core/errors.ts'
import { parseData, type RefuseFile, readUsersText } from './data-file.ts'

/** A line that is no assignment has no key, and its whole text as the value. */
type Line = { readonly key: string | undefined; readonly value: string; readonly line: number }
type Leaf = { readonly key: string; readonly value: string; readonly path: readonly string[] }

const YAML_NAME = /\.(ya?ml|json)$/i
const YAML_DOCUMENT = /^(?=---(?:\s|$))/m
/** Spring separates documents with #---, and systemd and INI files have sections. */
const SECTION = /^(?:[#!]---|\[[\w -]+\])[ \t]*$/m
const LOOKS_LIKE_YAML = {
  assignments: /^(---|\[?\s*\{|[\w-]+:\s)/,
  properties: /^(---|\{|apiVersion:)|(^|\n)[\w-]+: *\n+ /,
}
/** The list of a large cluster's topics has several megabytes. */
const MEBIBYTES_MAX = 16
/** A pipe can be read only once, but a run is planned several times. */
const piped = new Map<string, string>()

/** Throws UsageError BAD_CONFIG. `name` is what `--set` gives as the name of the topic or queue. */
export function entriesOf(path: string, format: ConfigFormat, name?: string): readonly ConfigEntry[] {
  const { syntax, pick, unsupported } = format
  const [refuse, stats] = [refusalIn(path), statSync(path, { throwIfNoEntry: false })]
  if (!stats?.isFile() && !stats?.isFIFO())
    throw refuse('there is no such file', undefined, "A path starts at the working folder, or at a suite's file.")
  const text = piped.get(path) ?? readUsersText(path, refuse, MEBIBYTES_MAX)
  if (!stats.isFile()) piped.set(path, text)
  if (text.trim() === '') throw refuse('the file is empty')
  const content = text.replace(/^[ \t]*#.*/gm, '').trim()
  const other = [...(unsupported ?? []), TEMPLATE].find(({ matches }) => matches.test(content))
  if (other !== undefined) throw refuse(`ordeal does not read ${other.name}`, undefined, other.instead)
  const isYaml = YAML_NAME.test(path) || LOOKS_LIKE_YAML[syntax].test(content)
  const picked = (value: object) => pick?.(value, name) ?? value
  return parsed(text, isYaml ? picked : syntax, { path, lines: text.split('\n') })
}

function refusalIn(path: string): RefuseFile {
  return (message, line, hint = 'docs/reference/configuration.md lists the formats.') =>
    new UsageError('BAD_CONFIG', `${path}${line === undefined ? '' : `:${line}`}: ${message}`, { hint })
}

/** `how` is a syntax, or for YAML the function that picks the settings from a document. The text begins after line `start` of the file. */
function parsed(
  text: string,
  how: ConfigFormat['syntax'] | ((document: object) => object),
  { path, lines }: ConfigEntry['document'],
  start = 0,
): readonly ConfigEntry[] {
  const refuse = refusalIn(path)
  let before = start
  const refuseHere: RefuseFile = (message, line, hint) => refuse(message, line && before + line, hint)
  const ofYaml = (piece: string, pick: (document: object) => object): readonly Line[] => {
    // Maven replaces @name@ before Spring reads the file, which is no valid YAML until then.
    const quoted = piece.replace(/(?<=[:-] )@[\w.-]+@(?=\s|$)/g, "'$&'")
    const { value, lineOf } = parseData(quoted, path, 'failsafe', refuseHere)
    if (!value) return []
    if (typeof value !== 'object') throw refuse('the file is no mapping of keys to values')
    return leavesOf(pick(value), []).map((leaf) => ({ ...leaf, line: lineOf(leaf.path) }))
  }
  return text.split(typeof how === 'string' ? SECTION : YAML_DOCUMENT).flatMap((piece) => {
    const document = { path, lines, isYaml: typeof how !== 'string' }
    const found = typeof how === 'string' ? PARSERS[how](piece) : ofYaml(piece, how)
    const entries = found.map(({ key, value, line }): ConfigEntry => {
      if (key !== undefined) return { key, value, written: key, document, line: before + line }
      if (/^\s*include\s/.test(value))
        throw refuseHere('ordeal follows no include', line, 'Remove the line, and repeat the option for each file.')
      if (how !== 'properties' || found.every((each) => each.key === undefined))
        throw refuseHere('the line is not KEY = VALUE', line)
      // Java takes any stray text for a key that nothing reads.
      const written = `line-${before + line}`
      return { key: written, value, written, document, line: before + line, isForeign: true }
    })
    before += piece.split('\n').length - 1
    return asDeployed(entries)
  })
}

/** Gives each resource of a Kubernetes List its own document, drops what a live cluster has added, and decodes Secrets. */
function asDeployed(entries: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const kind = entries.find(({ key }) => key === 'kind')?.value
  if (kind?.endsWith('List'))
    return [...Map.groupBy(entries, ({ key }) => /^items\.\d+\./.exec(key)?.[0])].flatMap(([prefix, item]) => {
      const document = { ...(item[0] as ConfigEntry).document }
      const own = item.map((entry) => ({ ...entry, document, key: entry.key.slice(prefix?.length) }))
      return prefix ? asDeployed(own.map((entry) => ({ ...entry, written: entry.key }))) : []
    })
  return entries.flatMap((entry) => {
    if (kind && /^status\.|(^|\.)metadata\.(annotations|managedFields)\./.test(entry.key)) return []
    if (kind !== 'Secret') return entry
    const value = entry.key.startsWith('data.') ? Buffer.from(entry.value, 'base64').toString() : entry.value
    return { ...entry, value: value.replaceAll('\r', ''), key: entry.key.replace(/^stringData/, 'data') }
  })
}

const TEMPLATE = {
  matches: /^(\{\{|\{%|<%)/m,
  name: 'a template of Helm, Ansible or the like',
  instead: 'Give the rendered file, such as the output of `helm template`, or the values of the chart.',
}

/** Parses a file that is the value of a key, as in a ConfigMap. Lines that are no assignments stay under that key. */
export function embeddedIn(outer: ConfigEntry, { syntax }: ConfigFormat): readonly ConfigEntry[] {
  if (YAML_NAME.test(outer.key)) return parsed(outer.value, (value) => value, outer.document, outer.line)
  return PARSERS[syntax](outer.value.replace(/^([\w.-]+): /gm, '$1=')).map(({ key, value }) =>
    key === undefined
      ? { ...inside(outer, value, value), key: outer.key, written: outer.written, isForeign: true }
      : inside(outer, key, value),
  )
}

function leavesOf(value: unknown, path: readonly string[], key = path.join('.')): readonly Leaf[] {
  const isNested = (each: unknown): each is { [key: string]: unknown } => typeof each === 'object' && each !== null
  // The words of a command and a list of assignments get a line each.
  if (Array.isArray(value) && !value.some(isNested))
    return leavesOf(value.join(value.some((each) => /^-|=/.test(each)) ? '\n' : ','), path)
  if (!isNested(value)) return /^(|~|null)$/.test(String(value ?? '')) ? [] : [{ key, value: String(value), path }]
  // Kubernetes writes a volume that dies with its pod as an empty mapping.
  if (key.endsWith('.emptyDir')) return [{ key, value: '{}', path }]
  // Kubernetes lists variables as pairs of a name and a value. A value from elsewhere becomes a placeholder.
  if (/^name,value(From)?$/.test(Object.keys(value).sort().join()))
    return leavesOf(value['value'] ?? '$(valueFrom)', path, [...path.slice(0, -1), value['name']].join('.'))
  return Object.entries(value).flatMap(([inner, each]) => leavesOf(each, [...path, inner]))
}

/** Parses like java.util.Properties.load, and trims values as Kafka does. A # after a value is part of that value. */
function properties(text: string): readonly Line[] {
  const lines = text.split('\n').map((line) => line.replace(/^[\s\u200b]+$|^[ \t\f]*(export +)?/, ''))
  const found: Line[] = []
  for (let i = 0; i < lines.length; i++) {
    let whole = lines[i] as string
    if (/^([#!]|$)/.test(whole)) continue
    const line = i + 1
    while (/(?<!\\)(\\\\)*\\$/.test(whole)) whole = whole.slice(0, -1) + (lines[++i] ?? '')
    const [, key, value = whole] = /^([\w%][\w.\-[\]/*"$>]*)(?:[ \t\f]*[=:]|[ \t\f])(.*)$/s.exec(whole) ?? []
    found.push({
      key,
      line,
      value: value.replace(/\\(u[\dA-Fa-f]{4}|.)/g, (_, code: string) => unescaped(code)).trim(),
    })
  }
  return found
}

function unescaped(code: string): string {
  if (code.length > 1) return String.fromCharCode(Number.parseInt(code.slice(1), 16))
  return { t: '\t', n: '\n', r: '\r', f: '\f' }[code] ?? code
}

/** Parses rabbitmq.conf (cuttlefish, conf_parse.peg), files of environment variables and systemd's units. */
function assignments(text: string): readonly Line[] {
  const lines = text.split('\n').map((line) => (/^\s*[#;]/.test(line) ? undefined : line.trimEnd()))
  const found: Line[] = []
  for (let i = 0; i < lines.length; i++) {
    let whole = lines[i]
    if (!whole) continue
    const line = i + 1
    // A line continues after a backslash, and while a quoted list of flags is open. Comments do not end it.
    while (/\\$|^[\w ]+="\s*(-[^"]*)?$/.test(whole) && ++i < lines.length)
      whole = `${whole.replace(/\\+$/, '')} ${lines[i] ?? '\\'}`
    const [, key, rest = whole] = /^\s*(?:export\s+)?([\w.\\/-]+)\s*=\s*(.*)$/s.exec(whole) ?? []
    const value = /^(['"])(.*?)\1\s*(#|$)/.exec(rest)?.[2] ?? rest.replace(/(^|\s)#.*/, '').trim()
    if (value !== '') found.push({ key, value, line })
  }
  return found
}

const PARSERS = { properties, assignments }

/**
 * Hides the secrets that this process has come across. Every message and text log from outside passes through here before it is shortened,
 * escaped or packed, so no report has to know of secrets. Values of operations and binary evidence never do, and so no verdict changes.
 */
import {
  holdsSecret,
  isSureName,
  type NamedValue,
  passwordInLogin,
  spelledOutIn,
  UNNAMED,
} from './recognise-secrets.ts'
import { unlessThrown } from './unless-thrown.ts'

type Variables = { readonly [name: string]: string | null | undefined }
type ReplaceSecret = (secret: string, at: number) => string

/** Shorter secrets are not hidden, because they would match ordinary text by chance. */
export const LENGTH_MIN = 4
const BASE64_LENGTH_MIN = 8
export const PLACEHOLDER: RegExp = /\{secret:(\w+)\}/g
/** Matches passwords such as `1234` or `postgres`, which also occur as ordinary text. */
const ORDINARY = /^([a-z]{1,8}|\d{1,8})$/
/** Matches timestamps, which are never redacted, even for a password such as `2024`, because reports sort log lines by them. */
const TIMESTAMP = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?/
const IN_URL = /(:\/\/[^\s/:@"']*:)(?!\{secret:\w+\}@)[^\s/"',]+@/g

/** This maps each spelling of a secret to its name. The runs of a suite share it, as they share their reports. */
const names = new Map<string, string>()
/** These values may or may not be secrets. They are hidden to be safe, but a plan that contains one is not refused. */
const suspected = new Set<string>()
const listeners = new Set<() => void>()
const identifiers = new Set<string>()
let patterns: { readonly all: RegExp; readonly distinctive: RegExp } | undefined

/** Notes the secrets in these variables and commands. */
export function noteSecrets(variables: Variables, commands: readonly (string | readonly string[])[] = []): void {
  for (const command of commands) {
    const texts = typeof command === 'string' ? [command] : [command.map(quoted).join(' '), ...command]
    for (const found of texts.flatMap(spelledOutIn)) if (holdsSecret(UNNAMED, found.value)) noteFound(found)
  }
  for (const [name, value] of Object.entries(variables)) {
    if (typeof value !== 'string') continue
    // The value of a header may begin with a scheme such as Bearer, which is no part of the secret.
    noteSecrets({}, [/authorization$/i.test(name) ? `${name}: ${value}` : value])
    noteSecret(UNNAMED, passwordInLogin(name, value) ?? '')
    if (holdsSecret(name, value)) noteSecret(name, value)
  }
}

/** Notes a value that was found in a command or a file. If its name may also mean something harmless, it counts only as a suspected secret. */
export function noteFound({ name, value }: NamedValue): void {
  const isSure = isSureName(name)
  if (!isSecret(value) || (isSure && isSuspected(value))) noteSecret(name, value, isSure)
}

function quoted(word: string): string {
  return word.startsWith('-') ? word.replace(/=(.+)/, "='$1'") : `'${word}'`
}

export function noteSecret(name: string, value: string, isSure = true): void {
  const known = names.size
  const spellings = [value, passwordInBasic(value)].flatMap(spellingsOf)
  // ORDEAL_SECRET_1 and the like say nothing about a secret, so a secret that already has a name keeps it.
  const named = name.startsWith('ORDEAL_SECRET_') ? spellings.filter((each) => !names.has(each)) : spellings
  for (const spelling of named) {
    if (isSure) suspected.delete(spelling)
    else if (!names.has(spelling)) suspected.add(spelling)
    names.set(spelling, name.replace(/\W/g, '_'))
  }
  if (names.size === known) return
  patterns = undefined
  for (const listener of listeners) listener()
}

/** Calls `listener` whenever a further secret becomes known, until the returned function is called. */
export function onNewSecret(listener: () => void): () => void {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}

/** HTTP's basic authentication sends `name:password` in base64, and a server may log the decoded password. */
function passwordInBasic(value: string): string {
  return /^[\w.@-]+:([ -~]+)$/.exec(unlessThrown(() => atob(value), ''))?.[1] ?? ''
}

/** Returns a secret in each encoding that logs may use, line by line, because a log puts a timestamp before each line. */
function spellingsOf(value: string): readonly string[] {
  const spellings = value.split('\n').flatMap((each) => {
    const line = each.trim().toWellFormed()
    if (line.length < LENGTH_MIN || line.includes('{secret:')) return []
    // A log is read byte by byte, as Latin-1, so that bytes which are no text stay as they are.
    const bytes = Array.from(new TextEncoder().encode(line), (byte) => String.fromCharCode(byte)).join('')
    const decoded = unlessThrown(() => decodeURIComponent(line), line)
    const json = JSON.stringify(line).slice(1, -1)
    // Go escapes these characters too, and a report decodes a line of JSON before it quotes it.
    const ofGo = json.replaceAll(/[&<>]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`)
    return [line, bytes, encodeURIComponent(line), decoded, json, ofGo, ...inBase64(bytes)]
  })
  return spellings.filter(({ length }) => length >= LENGTH_MIN)
}

/**
 * Base64 encodes three bytes at a time, so a secret within a longer text has one of three encodings. Their first and last characters
 * also depend on the neighbouring bytes, and are left out.
 */
function inBase64(bytes: string): readonly string[] {
  const within = [0, 1, 2].map((offset) =>
    btoa(' '.repeat(offset) + bytes).slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
  )
  const encodings = [btoa(bytes), ...within].filter(({ length }) => length >= BASE64_LENGTH_MIN)
  return encodings.flatMap((each) => [each, each.replaceAll('+', '-').replaceAll('/', '_')])
}

/** Registers names of services, images and files. A password that occurs within such a name is not redacted in ordeal's own messages. */
export function noteIdentifiers(words: readonly string[]): void {
  for (const word of words) identifiers.add(word)
  patterns = undefined
}

export function isSecret(value: string): boolean {
  return names.has(value)
}

export function isSuspected(value: string): boolean {
  return suspected.has(value)
}

/** Hides all known secrets and the passwords of URLs in what a server, a client or a command has printed. */
export function hideSecrets(text: string): string {
  return withoutUrlPasswords(replaced(text, 'all', placeholder))
}

/** Hides secrets in ordeal's own messages. Passwords that are ordinary words stay, since they may also be paths or node names. */
export function hideInOwnText(text: string): string {
  return withoutUrlPasswords(replaceDistinctive(text, placeholder))
}

/** Replaces the known secrets, except those that could be ordinary words, such as `postgres`. */
export function replaceDistinctive(text: string, replace: ReplaceSecret): string {
  return replaced(text, 'distinctive', replace)
}

/** Hides secrets in an operation's error message. A malformed result from a user's client is passed on for the caller to report. */
export function hideInError<Answer extends { readonly error?: { readonly message: string } }>(answer: Answer): Answer {
  const error = answer?.error
  if (typeof error?.message !== 'string') return answer
  const message = hideSecrets(error.message)
  return message === error.message ? answer : { ...answer, error: { ...error, message } }
}

function placeholder(secret: string): string {
  return `{secret:${names.get(secret)}}`
}

function withoutUrlPasswords(text: string): string {
  return text.replace(IN_URL, `$1{secret:${UNNAMED}}@`)
}

function replaced(text: string, which: 'all' | 'distinctive', replace: ReplaceSecret): string {
  if (names.size === 0) return text
  patterns ??= {
    all: patternOf([...names.keys()]),
    distinctive: patternOf([...names.keys()].filter((secret) => !isOrdinary(secret))),
  }
  return text.replace(patterns[which], (match, _placeholder, at: number) =>
    names.has(match) ? replace(match, at) : match,
  )
}

function isOrdinary(secret: string): boolean {
  return ORDINARY.test(secret) || [...identifiers].some((identifier) => identifier.includes(secret))
}

/** Matches longer secrets first, since one may contain another. A secret that could be ordinary text matches only as a whole word. */
function patternOf(secrets: readonly string[]): RegExp {
  const sources = secrets
    .toSorted((a, b) => b.length - a.length)
    .map((secret) => (isOrdinary(secret) ? `(?<![A-Za-z0-9])${escaped(secret)}(?![A-Za-z0-9])` : escaped(secret)))
  return new RegExp([PLACEHOLDER.source, TIMESTAMP.source, ...sources].join('|'), 'g')
}

export function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}

/**
 * Keeps secrets out of a run's copies of the user's files, and puts them back when a copy is loaded. A secret is taken from the original file if that
 * still has the same line, and otherwise from the variable that its placeholder names.
 */
import { readFileSync } from 'node:fs'
import { UsageError } from '../core/errors.ts'
import { escaped, isSecret, noteFound, noteSecret, replaceDistinctive } from '../core/hide-secrets.ts'
import { PRIVATE_NAME, replaceSpelledOut } from '../core/recognise-secrets.ts'
import { numberedPlaceholder } from '../core/secrets.ts'
import { ASSIGNED_STRING, COMMENT_OR_STRING, secretsInCode } from '../core/secrets-in-text.ts'
import { unlessThrown } from '../core/unless-thrown.ts'

/** Matches the placeholders that ordeal puts into copies. Any other `{secret:NAME}` is the user's own, and must stay for the plan to resolve. */
const NUMBERED = /\{secret:(ORDEAL_SECRET_\d+)\}/g
/** Tells code from a YAML plan, in which a secret needs no quotes. */
const IS_CODE = /^(import|export|const|let|var|module\.exports)\b/m

/** Notes the secrets in a user's code. A client may send a password that appears nowhere else, and a server may then log it. */
export function noteSecretsOfCode(text: string): void {
  for (const found of secretsInCode(text)) noteFound(found)
}

/** Replaces the known secrets. One that is an ordinary word, such as `postgres`, is replaced only where it stands as a password. */
export function withoutSecretsInCode(
  text: string,
  replace: (secret: string) => string = (secret) => numberedPlaceholder(secret, process.env),
): string {
  const ifKnown = (value: string) => (isSecret(value) ? replace(value) : value)
  const outsideNames = replaceDistinctive(text, (secret, at) => (isName(text, secret, at) ? secret : replace(secret)))
  const unassigned = outsideNames.replace(ASSIGNED_STRING, (whole, name, quote, value) =>
    PRIVATE_NAME.test(name) ? whole.slice(0, -value.length - 1) + ifKnown(value) + quote : whole,
  )
  return replaceSpelledOut(unassigned, (_, value) => ifKnown(value))
}

/** Returns true if the word is an identifier in the code. Replacing that with a placeholder would cause a syntax error. */
function isName(text: string, word: string, at: number): boolean {
  if (!/^[a-z_]+$/i.test(word) || !IS_CODE.test(text)) return false
  const around = [...text.matchAll(COMMENT_OR_STRING)].find(
    ({ 0: part, index }) => index < at && at < index + part.length,
  )
  return around === undefined || /^`.*\$\{[\w.]*$/s.test(text.slice(around.index, at))
}

export function lacksSecrets(text: string): boolean {
  return text.search(NUMBERED) !== -1
}

/** Reads a copy with its secrets. A secret that cannot be found keeps its placeholder, because checking a stored run needs none. */
export function readCopy(file: string, original?: string): string {
  const text = readFileSync(file, 'utf8')
  if (!lacksSecrets(text)) return text
  const originalLines = unlessThrown(() => readFileSync(original ?? '', 'utf8'), '').split('\n')
  const lines = text.split('\n')
  return lines
    .map((line, i) => (lacksSecrets(line) ? restoredLine(line, secretsOfLine(lines, i, originalLines)) : line))
    .join('\n')
}

/** Finds a line of the copy in the original, wherever it has moved. Lines that differ only in their secrets are paired in order. */
function secretsOfLine(lines: readonly string[], at: number, originalLines: readonly string[]): string[] {
  const parts = (lines[at] ?? '').trim().split(NUMBERED)
  const source = parts.map((part, i) => (i % 2 === 0 ? escaped(part) : '(.+?)')).join('')
  const pattern = new RegExp(`^\\s*${source}\\s*$`)
  const alike = (among: readonly string[]) => among.filter((line) => pattern.test(line))
  const candidates = alike(originalLines)
  // If such a line was added or removed, the order could give a line the secret of another.
  if (candidates.length !== alike(lines).length) return []
  const original = candidates[alike(lines.slice(0, at)).length] ?? ''
  return lacksSecrets(original) ? [] : (pattern.exec(original)?.slice(1) ?? [])
}

function restoredLine(line: string, inOriginal: string[]): string {
  return line.replace(NUMBERED, (placeholder, name: string) => {
    const value = inOriginal.shift() ?? process.env[name]
    // The copy does not record whether this value was definitely a secret. So it is only suspected until the code or a node confirms it.
    if (value !== undefined && !isSecret(value)) noteSecret(name, value, false)
    return value ?? placeholder
  })
}

/** Throws UsageError SECRET_MISSING if code that is about to run was loaded without one of its secrets. */
export function requireSecretsOf(files: readonly { readonly path: string; readonly text: string }[]): void {
  const lacking = files.filter(({ text }) => lacksSecrets(text))
  if (lacking.length === 0) return
  const names = new Set(lacking.flatMap(({ text }) => [...text.matchAll(NUMBERED)].map(([, name]) => name)))
  const paths = lacking.map(({ path }) => path).join(', ')
  throw new UsageError(
    'SECRET_MISSING',
    `secrets were left out of ${paths}, and their lines were not found in an original file`,
    {
      hint: `Set each of these environment variables to the text that its placeholder there replaced: ${[...names].join(', ')}`,
    },
  )
}

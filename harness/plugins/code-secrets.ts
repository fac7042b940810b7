/**
 * Keeps secrets out of a run's copies of the user's files, and puts them back when a copy is loaded. A secret comes back from the
 * original file if that still has the line, and else from the variable that its placeholder names.
 */
import { readFileSync } from 'node:fs'
import { UsageError } from '../core/errors.ts'
import { escaped, isSecret, noteSecret, replaceDistinctive } from '../core/hide-secrets.ts'
import { PRIVATE_NAME, replaceSpelledOut } from '../core/recognise-secrets.ts'
import { numberedPlaceholder } from '../core/secrets.ts'
import { ASSIGNED_STRING, secretsInCode } from '../core/secrets-in-text.ts'
import { unlessThrown } from '../core/unless-thrown.ts'

/** Only ordeal writes numbered placeholders. Any other one is the user's, and must reach the plan that has it. */
const NUMBERED = /\{secret:(ORDEAL_SECRET_\d+)\}/g

/** A client of the user may send a password that ordeal sees nowhere but in the code. */
export function noteSecretsOfCode(text: string): void {
  // An entry such as `token: 'token'` names a field.
  for (const { name, value } of secretsInCode(text)) if (value !== name) noteSecret(name, value)
}

/** Replaces the known secrets. One that is an ordinary word, such as `postgres`, is replaced only where it stands as a password. */
export function withoutSecretsInCode(
  text: string,
  replace: (secret: string) => string = (secret) => numberedPlaceholder(secret, process.env),
): string {
  const ifKnown = (value: string) => (isSecret(value) ? replace(value) : value)
  const unassigned = replaceDistinctive(text, replace).replace(ASSIGNED_STRING, (whole, name, quote, value) =>
    PRIVATE_NAME.test(name) ? whole.slice(0, -value.length - 1) + ifKnown(value) + quote : whole,
  )
  return replaceSpelledOut(unassigned, (_, value) => ifKnown(value))
}

export function lacksSecrets(text: string): boolean {
  return text.search(NUMBERED) !== -1
}

/** Reads a copy with its secrets. A secret that cannot be found keeps its placeholder, because checking a stored run needs none. */
export function readCopy(file: string, original?: string): string {
  const text = readFileSync(file, 'utf8')
  if (!lacksSecrets(text)) return text
  const originalLines = unlessThrown(() => readFileSync(original ?? '', 'utf8'), '').split('\n')
  return text
    .split('\n')
    .map((line, i) => (lacksSecrets(line) ? restoredLine(line, originalLines[i] ?? '') : line))
    .join('\n')
}

function restoredLine(line: string, original: string): string {
  const pattern = line.split(NUMBERED).map((part, i) => (i % 2 === 0 ? escaped(part) : '(.+?)'))
  const [, ...inOriginal] = new RegExp(`^${pattern.join('')}$`).exec(lacksSecrets(original) ? '' : original) ?? []
  return line.replace(NUMBERED, (placeholder, name: string) => {
    const value = inOriginal.shift() ?? process.env[name]
    if (value !== undefined && !isSecret(value)) noteSecret(name, value)
    return value ?? placeholder
  })
}

/** Throws UsageError SECRET_MISSING if code that is about to run was loaded without one of its secrets. */
export function requireSecretsOf(files: readonly { readonly path: string; readonly text: string }[]): void {
  const lacking = files.filter(({ text }) => lacksSecrets(text))
  if (lacking.length === 0) return
  const names = new Set(lacking.flatMap(({ text }) => [...text.matchAll(NUMBERED)].map(([, name]) => name)))
  const paths = lacking.map(({ path }) => path).join(', ')
  throw new UsageError('SECRET_MISSING', `secrets were left out of ${paths}, and no original file has them`, {
    hint: `Set each of these environment variables to the text that its placeholder there replaced: ${[...names].join(', ')}`,
  })
}

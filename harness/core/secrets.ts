/**
 * Keeps secrets out of the commands and variables that a run stores, so that a repeated run can put them back. In them,
 * `{secret:NAME}` stands for the value of the environment variable NAME.
 */
import { UsageError } from './errors.ts'
import {
  escaped,
  hideInOwnText,
  isSecret,
  LENGTH_MIN,
  noteAssigned,
  noteSecrets,
  PLACEHOLDER,
  replaceDistinctive,
} from './hide-secrets.ts'
import { LITERAL, PRIVATE_NAME, passwordInLogin, replaceAssigned, SECRET_VARIABLE } from './recognise-secrets.ts'

type Environment = { [name: string]: string | undefined }

/** The variables with this prefix hold the secrets that are only hidden (hide-secrets.ts). No rule takes their names for those of secrets. */
const HIDDEN = 'ORDEAL_HIDDEN_'

/**
 * Replaces in the text the values of environment variables with names such as PGPASSWORD or API_TOKEN by
 * `{secret:NAME}`. Values shorter than four characters are left as they are.
 */
function withPlaceholders(text: string, environment: Readonly<Environment>): string {
  const found = secretsOf(environment).filter(({ value }) => value.length >= LENGTH_MIN && text.includes(value))
  if (found.length === 0) return text
  const values = found.map(({ value }) => escaped(value))
  return text.replace(new RegExp([PLACEHOLDER.source, ...values].join('|'), 'g'), (match) => {
    const secret = found.find(({ value }) => value === match)
    return secret === undefined ? match : `{secret:${secret.name}}`
  })
}

/** Hides secrets in an error that will be stored. It may quote a plugin or a server, so even secrets that are ordinary words are hidden. */
export function hideInStoredError(text: string, environment: Readonly<Environment>): string {
  return withPlaceholders(hideInOwnText(text), environment)
}

/**
 * Hides the secrets in a shell command. Secrets that are spelled out in it are added to `environment` as
 * ORDEAL_SECRET_1 or ORDEAL_HIDDEN_1, and so on.
 */
export function moveSecrets(command: string, environment: Environment): string {
  const moved = command.replace(LITERAL, (value) =>
    value.includes('{secret:') ? value : moveSecret(value, environment),
  )
  // A repeated run has only the placeholders, but its logs must hide the same values.
  noteAssigned(restoreHidden(moved, environment))
  return replaceAssigned(withKnownMoved(moved, environment), (_, value) => moveHidden(value, environment))
}

/** Returns true if a command contains a secret that its position, the environment or a compose file reveals. */
export function spellsOutSecret(command: string, environment: Readonly<Environment>): boolean {
  noteSecrets(environment)
  const text = command.replace(PLACEHOLDER, '$$_')
  const hasLiteral = text.match(LITERAL)?.some((value) => value !== '$_') === true
  return hasLiteral || replaceDistinctive(text, (secret) => (isSecret(secret) ? '' : secret)) !== text
}

/** Returns true if a variable's name or value suggests that the value spells out a secret. */
export function isPrivateVariable(name: string, value: string): boolean {
  if (value.replace(PLACEHOLDER, '') === '') return false
  if (passwordInLogin(name, value) !== undefined) return true
  // Mask $ and backticks before matching: no shell expands this value, so they may be part of a literal secret.
  return PRIVATE_NAME.test(name) || value.replace(/[$`]/g, '_').search(LITERAL) !== -1
}

/**
 * Replaces the secrets in a variable's value with placeholders, and keeps them in `environment`. A value that looks secret is
 * replaced whole, because it has no shell quoting to show where the secret ends. Throws UsageError SECRET_MISSING.
 */
export function moveVariable(name: string, value: string, environment: Environment): string {
  if (!isPrivateVariable(name, value)) return withKnownMoved(value, environment)
  return moveSecret(restoreSecrets(value, environment), environment)
}

/** A secret from a compose file may also appear in a command, without a flag or variable name that marks it as one. */
function withKnownMoved(text: string, environment: Environment): string {
  return replaceDistinctive(withPlaceholders(text, environment), (secret) =>
    (isSecret(secret) ? moveSecret : moveHidden)(secret, environment),
  )
}

function moveHidden(value: string, environment: Environment): string {
  let number = 1
  while ((environment[HIDDEN + number] ?? value) !== value) number += 1
  environment[HIDDEN + number] = value
  return `{secret:${HIDDEN}${number}}`
}

/** Puts back the secrets that are only hidden, and leaves all other placeholders. */
export function restoreHidden(text: string, environment: Readonly<Environment>): string {
  return text.replace(
    PLACEHOLDER,
    (whole, name: string) => (name.startsWith(HIDDEN) ? environment[name] : whole) ?? whole,
  )
}

function moveSecret(value: string, environment: Environment): string {
  let number = 1
  while (environment[`ORDEAL_SECRET_${number}`] !== undefined) number += 1
  const name = secretsOf(environment).find((secret) => secret.value === value)?.name ?? `ORDEAL_SECRET_${number}`
  environment[name] = value
  return `{secret:${name}}`
}

/**
 * Replaces the placeholders in a stored command by the secrets from the environment. Throws UsageError SECRET_MISSING.
 */
export function restoreSecrets(command: string, environment: Readonly<Environment>): string {
  return command.replace(PLACEHOLDER, (_, name: string) => {
    const value = environment[name]
    if (value !== undefined) return value
    throw new UsageError('SECRET_MISSING', `this command needs a secret that was not stored: ${command}`, {
      hint: `Set the environment variable ${name} to it.`,
    })
  })
}

/** Returns the secret environment variables, longest value first, since one value may contain another. */
function secretsOf(environment: Readonly<Environment>): readonly { readonly name: string; readonly value: string }[] {
  return Object.keys(environment)
    .filter((name) => SECRET_VARIABLE.test(name) && /^\w+$/.test(name))
    .map((name) => ({ name, value: environment[name] ?? '' }))
    .sort((a, b) => b.value.length - a.value.length)
}

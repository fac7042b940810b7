/**
 * Keeps secrets out of the commands and variables that a run stores, so that a repeated run can put them back. In them,
 * `{secret:NAME}` stands for the value of the environment variable NAME.
 */
import { UsageError } from './errors.ts'
import {
  escaped,
  hideInOwnText,
  isSuspected,
  LENGTH_MIN,
  noteSecret,
  noteSecrets,
  PLACEHOLDER,
  replaceDistinctive,
} from './hide-secrets.ts'
import {
  isSureName,
  looksRandom,
  PRIVATE_NAME,
  passwordInLogin,
  replaceSpelledOut,
  SECRET_VARIABLE,
  spelledOutIn,
  spellsOut,
} from './recognise-secrets.ts'

type Environment = { [name: string]: string | undefined }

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

/** Hides the secrets in a shell command. Secrets that are spelled out in it are added to `environment` as ORDEAL_SECRET_1, and so on. */
export function moveSecrets(command: string, environment: Environment): string {
  // A repeated run has only the placeholders, but its logs must hide the same values.
  for (const [, name = ''] of command.matchAll(PLACEHOLDER)) noteSecret(name, environment[name] ?? '')
  noteSecrets({}, [command])
  return withKnownMoved(
    replaceSpelledOut(command, (_, value) => moveSecret(value, environment)),
    environment,
  )
}

/** Returns true if a command contains a secret, whether the command itself marks it as one, or the environment or a compose file does. */
export function spellsOutSecret(command: string, environment: Readonly<Environment>): boolean {
  noteSecrets(environment)
  if (spelledOutIn(command).some(({ name, value }) => isSureName(name) || looksRandom(value))) return true
  return replaceDistinctive(command, (secret) => (isSuspected(secret) ? secret : '')) !== command
}

/** Returns true if a variable's name or value suggests that the value spells out a secret. */
export function isPrivateVariable(name: string, value: string): boolean {
  if (value.replace(PLACEHOLDER, '') === '') return false
  if (passwordInLogin(name, value) !== undefined) return true
  // Mask $ and backticks before matching: no shell expands this value, so they may be part of a literal secret.
  return PRIVATE_NAME.test(name) || spellsOut(value.replace(/[$`]/g, '_'))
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
  return replaceDistinctive(withPlaceholders(text, environment), (secret) => moveSecret(secret, environment))
}

function moveSecret(value: string, environment: Environment): string {
  const name = secretsOf(environment).find((secret) => secret.value === value)?.name
  return name === undefined ? numberedPlaceholder(value, environment) : `{secret:${name}}`
}

/** Stores the value in ORDEAL_SECRET_1 or the next free such variable, unless one already has it, and returns that variable's placeholder. */
export function numberedPlaceholder(value: string, environment: Environment): string {
  let number = 1
  while ((environment[`ORDEAL_SECRET_${number}`] ?? value) !== value) number += 1
  environment[`ORDEAL_SECRET_${number}`] = value
  return `{secret:ORDEAL_SECRET_${number}}`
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

/** Works like `restoreSecrets` for a step of a plan. The program may print such a secret, whose variable need not look like that of one. */
export function withSecretsNoted(word: string, environment: Readonly<Environment>): string {
  for (const [, name = ''] of word.matchAll(PLACEHOLDER)) noteSecret(name, environment[name] ?? '')
  return restoreSecrets(word, environment)
}

/** Returns the secret environment variables, longest value first, since one value may contain another. */
function secretsOf(environment: Readonly<Environment>): readonly { readonly name: string; readonly value: string }[] {
  return Object.keys(environment)
    .filter((name) => SECRET_VARIABLE.test(name) && /^\w+$/.test(name))
    .map((name) => ({ name, value: environment[name] ?? '' }))
    .sort((a, b) => b.value.length - a.value.length)
}

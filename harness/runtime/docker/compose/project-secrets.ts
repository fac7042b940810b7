/** Finds the secrets of a compose project, so that they are hidden wherever a service prints them. */
import { readFileSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { isSecret, noteIdentifiers, noteSecret, noteSecrets } from '../../../core/hide-secrets.ts'
import { PRIVATE_NAME } from '../../../core/recognise-secrets.ts'
import { type ComposeConfig, unescaped } from './project-config.ts'

type Variables = { readonly [name: string]: string | undefined }

/** An environment variable is stored only if its value is short and plain, like a flag or a version. */
const PLAIN_VALUE = /^[\w.,:/+-]{0,24}$/
/** Passwords have letters and digits next to each other, which words, numbers, hosts and paths rarely do. */
const OPAQUE_VALUE = /^(?=.*([a-z]\d|\d[a-z]))(?!v?\d+(\.|[a-z]{1,3}$))[^\s/:,]{8,}$/i
/** A file larger than this is assumed not to be a password or key. */
const FILE_BYTES_MAX = 65_536

/** Registers the secrets among the variables that compose will read and may quote in an error. Returns those variables. */
export function noteVariables(file: string, given: Variables): Variables {
  const ofFile = parseEnv(textOf(join(dirname(file), '.env')))
  noteIdentifiers([resolve(file)])
  for (const variables of [ofFile, process.env, given]) noteSecrets(variables)
  return { ...ofFile, ...process.env, ...given }
}

/** Registers the project's secrets, so that output hides them. `variables` is the result of `noteVariables`. */
export function noteProject({ services, secrets = {} }: ComposeConfig, variables: Variables): void {
  noteIdentifiers(Object.entries(services).flatMap(([name, { image = '' }]) => [name, image]))
  const resolved = JSON.parse(unescaped(JSON.stringify(services))) as ComposeConfig['services']
  const words = new Set<string | null>()
  for (const { environment = {}, build, command, entrypoint, healthcheck } of Object.values(resolved)) {
    const commands = [command ?? [], entrypoint ?? [], healthcheck?.test ?? []]
    noteSecrets(environment, commands)
    noteSecrets(build?.args ?? {})
    for (const word of [...Object.values(environment), ...commands.flat()]) words.add(word)
  }
  for (const [name, value = ''] of Object.entries(variables))
    if (words.has(value) && isOpaque(value, { services })) noteSecret(name, value)
  for (const [name, { file, environment = '' }] of Object.entries(secrets))
    noteSecret(name, file === undefined ? (variables[environment] ?? '') : textOf(file))
}

/** Returns true if a run may store this variable of the environment. */
export function isHarmless(name: string, value: string, config: ComposeConfig): boolean {
  return PLAIN_VALUE.test(value) && !PRIVATE_NAME.test(name) && !isSecret(value) && !isOpaque(value, config)
}

function isOpaque(value: string, { services }: ComposeConfig): boolean {
  const isName = Object.entries(services).some(([name, { image }]) => name === value || image?.includes(value))
  return OPAQUE_VALUE.test(value) && !isName
}

/** Returns the text of a small file, or else nothing. Compose reports a file that it needs and cannot read. */
export function textOf(file: string, bytesMax = FILE_BYTES_MAX): string {
  try {
    const stats = statSync(file)
    return stats.isFile() && stats.size <= bytesMax ? readFileSync(file, 'utf8') : ''
  } catch {
    return ''
  }
}

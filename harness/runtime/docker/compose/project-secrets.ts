/** Finds the secrets of a compose project, so that they are hidden wherever a service prints them. */
import { dirname, join, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { isSecret, noteIdentifiers, noteSecret, noteSecrets } from '../../../core/hide-secrets.ts'
import { looksRandom, PRIVATE_NAME } from '../../../core/recognise-secrets.ts'
import { noteConfiguration, noteMounts, textOf } from '../../host/file-secrets.ts'
import { type ComposeConfig, unescaped } from './project-config.ts'

type Variables = { readonly [name: string]: string | undefined }

/** An environment variable is stored only if its value is short and plain, like a flag or a version. */
const PLAIN_VALUE = /^[\w.,:/+-]{0,24}$/

/** Registers the secrets among the variables that compose will read and may quote in an error. Returns those variables. */
export function noteVariables(file: string, given: Variables): Variables {
  const ofFile = parseEnv(textOf(join(dirname(file), '.env')))
  noteIdentifiers([resolve(file)])
  for (const variables of [ofFile, process.env, given]) noteSecrets(variables)
  return { ...ofFile, ...process.env, ...given }
}

/** Registers the project's secrets, so that output hides them. `variables` is the result of `noteVariables`. */
export function noteProject({ services, secrets = {}, configs = {} }: ComposeConfig, variables: Variables): void {
  noteIdentifiers(Object.entries(services).flatMap(([name, { image = '' }]) => [name, image]))
  const resolved = JSON.parse(unescaped(JSON.stringify(services))) as ComposeConfig['services']
  const words = new Set<string | null>()
  for (const { environment = {}, build, command, entrypoint, healthcheck, volumes = [] } of Object.values(resolved)) {
    const commands = [command ?? [], entrypoint ?? [], healthcheck?.test ?? []]
    noteSecrets(environment, commands)
    noteSecrets(build?.args ?? {})
    noteMounts(
      volumes.filter(({ type }) => type === 'bind'),
      environment,
    )
    for (const word of [...Object.values(environment), ...commands.flat()]) words.add(word)
  }
  for (const [name, value = ''] of Object.entries(variables))
    if (words.has(value) && isOpaque(value, { services })) noteSecret(name, value)
  for (const { file, content = '' } of Object.values(configs))
    noteConfiguration(file === undefined ? content : textOf(file))
  for (const [name, { file, environment = '' }] of Object.entries(secrets))
    noteSecret(name, file === undefined ? (variables[environment] ?? '') : textOf(file))
}

/** Returns true if a run may store this variable of the environment. */
export function isHarmless(name: string, value: string, config: ComposeConfig): boolean {
  return PLAIN_VALUE.test(value) && !PRIVATE_NAME.test(name) && !isSecret(value) && !isOpaque(value, config)
}

function isOpaque(value: string, { services }: ComposeConfig): boolean {
  const isName = Object.entries(services).some(([name, { image }]) => name === value || image?.includes(value))
  return looksRandom(value) && !isName
}

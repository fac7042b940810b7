/** Finds and runs the user's own compose program, so that a compose file means to ordeal what it means to the user. */
import { EnvironmentError } from '../../../core/errors.ts'
import { runCommand } from '../../host/command.ts'

export type ComposeProgram = { readonly command: readonly string[]; readonly version: string }

export type Invocation = {
  /** These variables are added to the environment of this process, or taken out of it if they are undefined. */
  readonly variables?: { readonly [name: string]: string | undefined }
  /** The engine to use, in the form of DOCKER_HOST. Without it, compose would follow the current docker context. */
  readonly host?: string
  readonly input?: string
  readonly signal?: AbortSignal
}

export type ComposeResult = { readonly isOk: boolean; readonly stdout: string; readonly output: string }

const INSTALL_COMPOSE =
  'Install Docker Compose 2 or later, as `docker compose` or `docker-compose`: the package docker-compose-plugin of Docker, or docker-compose of conda-forge.'

const COMMANDS = [['docker', 'compose'], ['docker-compose']]

let found: ComposeProgram | undefined

/** Throws EnvironmentError NO_COMPOSE if compose is missing or is version 1, which cannot print a project as JSON. */
export async function findCompose(): Promise<ComposeProgram> {
  let missing = 'neither `docker compose` nor `docker-compose` is installed'
  for (const command of COMMANDS) {
    if (found !== undefined) break
    const { failure, stdout } = await runCommand([...command, 'version', '--short'])
    if (failure !== undefined) continue
    const version = String(stdout).trim()
    if (/^v?1\./.test(version)) missing = `${command.join(' ')} ${version} is too old`
    else found = { command, version }
  }
  if (found !== undefined) return found
  throw new EnvironmentError('NO_COMPOSE', `ordeal cannot start a compose file: ${missing}`, { hint: INSTALL_COMPOSE })
}

/** Resolves when compose has ended, also with a failure. It rejects with the signal's reason after an abort. */
export async function runCompose(args: readonly string[], invocation: Invocation = {}): Promise<ComposeResult> {
  const { command } = await findCompose()
  const { variables, host, input, signal } = invocation
  const engine = host !== undefined && { DOCKER_HOST: host, DOCKER_CONTEXT: undefined }
  const options = { variables: { ...variables, ...engine }, input, signal }
  const { failure, stdout, output } = await runCommand([...command, '--ansi', 'never', ...args], options)
  const isOk = failure === undefined
  return { isOk, stdout: String(stdout), output: output() || (isOk ? '' : `compose ${failure}`) }
}

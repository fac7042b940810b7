/** Reads Docker contexts from the configuration files of the docker command (docker/cli, cli/context/store). */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { unlessThrown } from '../../../core/unless-thrown.ts'

export type Variables = { readonly [name: string]: string | undefined }
type Config = { readonly currentContext?: string; readonly proxies?: { readonly [host: string]: Variables } }
type Context = {
  readonly Endpoints?: { readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean } }
}

/**
 * Returns the environment variables that select the current context's engine. It returns none if DOCKER_HOST is set,
 * which takes precedence as it does for the docker command. Throws EnvironmentError BAD_CONTEXT.
 */
export function contextVariables(variables: Variables): Variables {
  if (variables['DOCKER_HOST']) return {}
  const folder = dockerFolder(variables)
  const name = variables['DOCKER_CONTEXT'] || dockerConfig(variables).currentContext
  if (!name || name === 'default') return {}
  const id = createHash('sha256').update(name).digest('hex')
  try {
    const { Endpoints } = readJson(join(folder, 'contexts', 'meta', id, 'meta.json')) as Context
    const { Host: host, SkipTLSVerify: skipsCheck } = Endpoints?.docker ?? {}
    if (!host) throw new Error('it names no engine')
    const certificates = join(folder, 'contexts', 'tls', id, 'docker')
    return {
      DOCKER_HOST: host,
      ...(existsSync(certificates) && { DOCKER_CERT_PATH: certificates, DOCKER_TLS_VERIFY: '1' }),
      ...(skipsCheck === true && { DOCKER_TLS: '1', DOCKER_TLS_VERIFY: '' }),
    }
  } catch (error) {
    throw new EnvironmentError('BAD_CONTEXT', `cannot read the docker context '${name}': ${messageOf(error)}`, {
      hint: '`docker context ls` lists the contexts. DOCKER_CONTEXT=default names the local engine.',
    })
  }
}

/** Returns the folder with the configuration of the docker command. */
export function dockerFolder(variables: Variables): string {
  return variables['DOCKER_CONFIG'] || join(homedir(), '.docker')
}

/** Reads config.json. As for the docker command, a file that is missing or malformed counts as empty. */
export function dockerConfig(variables: Variables): Config {
  return unlessThrown(() => ({ ...(readJson(join(dockerFolder(variables), 'config.json')) as Config) }), {})
}

function readJson(path: string): unknown {
  return JSON.parse(readFileSync(path, 'utf8').trim())
}

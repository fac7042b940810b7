/**
 * Finds the container engine and reads its version. It uses DOCKER_HOST or DOCKER_CONTEXT if set, otherwise the local
 * engine, and otherwise the current docker context. It never starts an engine, which scripts/engine does.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { packageRoot } from '../package-root.ts'
import { PATIENCE, withDeadlines } from './engine-connections.ts'
import { contextVariables } from './engine-context.ts'
import { sshAgent } from './engine-ssh.ts'

/** The details of the container engine and its host that go into a run's record. */
type EngineFacts = {
  readonly engine: string
  readonly apiVersion: string
  readonly kernel: string
  readonly architecture: string
}

export type Engine = { readonly docker: Docker; readonly facts: EngineFacts }

const INSTALL = "install Docker so that 'docker version' shows a server; DOCKER_HOST names a socket elsewhere"

/**
 * Returns advice on starting an engine. scripts/engine exists only in a clone of ordeal, not in an installed package.
 */
function howToStart(): string {
  if (!existsSync(join(packageRoot(), 'scripts', 'engine'))) return INSTALL
  return `start one: scripts/engine (as root on Debian or Ubuntu it also installs Docker),\nor ${INSTALL}`
}

const HINT_FORBIDDEN = `the engine runs, but its socket is not yours to use: join its group (usermod -aG docker USER, then log in again),
or run as root; DOCKER_HOST names another socket, such as that of a rootless engine`

function newClient(): Docker {
  const host = process.env['DOCKER_HOST'] ?? ''
  if (!host.startsWith('ssh:')) return new Docker()
  const overSsh = { protocol: 'http', agent: sshAgent(host) } as const
  return new Docker(overSsh)
}

/** Once the local engine was used, this process may have containers there and must not fall back to another engine. */
let hasUsedLocal = false

/**
 * Connects to the engine and reads its version. Throws EnvironmentError NO_ENGINE if none answers, or BAD_CONTEXT if
 * DOCKER_CONTEXT is invalid.
 */
export async function connectEngine(): Promise<Engine> {
  if (process.env['DOCKER_HOST'] || process.env['DOCKER_CONTEXT']) return connectWith(contextVariables(process.env))
  // The local engine is tried first, because the current docker context may be left over from other work.
  try {
    const engine = await connect()
    hasUsedLocal = true
    return engine
  } catch (error) {
    if (hasUsedLocal || !(error instanceof EnvironmentError)) throw error
    return connectCurrentContext(error)
  }
}

async function connectCurrentContext(ofLocal: EnvironmentError): Promise<Engine> {
  try {
    const variables = contextVariables(process.env)
    if ('DOCKER_HOST' in variables) return await connectWith(variables)
  } catch (error) {
    const { code, message, hint, facts, cause } = ofLocal
    throw new EnvironmentError(code, message, {
      hint: `${hint}\nThe current docker context failed too: ${messageOf(error)}`,
      facts,
      cause,
    })
  }
  throw ofLocal
}

/**
 * Connects with these environment variables. They stay set on success, so that testcontainers and child processes use
 * the same engine.
 */
async function connectWith(variables: NodeJS.ProcessEnv): Promise<Engine> {
  const before = { ...process.env }
  Object.assign(process.env, variables)
  try {
    return await connect()
  } catch (error) {
    for (const name of Object.keys(variables)) {
      if (before[name] === undefined) delete process.env[name]
      else process.env[name] = before[name]
    }
    throw error
  }
}

async function connect(): Promise<Engine> {
  try {
    const probe = withDeadlines(newClient(), { ...PATIENCE, callMs: PATIENCE.pingMs })
    const { Version, ApiVersion, KernelVersion, Arch } = await probe.version()
    const facts = {
      engine: `Docker ${Version}`,
      apiVersion: ApiVersion,
      kernel: KernelVersion ?? 'unknown',
      architecture: Arch,
    }
    return { docker: withDeadlines(newClient()), facts }
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause)
    throw new EnvironmentError('NO_ENGINE', `no container engine answers: ${why}`, {
      hint: /EACCES|EPERM/.test(why) ? HINT_FORBIDDEN : howToStart(),
      facts: { dockerHost: process.env['DOCKER_HOST'] ?? 'unset' },
      cause,
    })
  }
}

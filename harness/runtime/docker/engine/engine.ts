/**
 * Finds the container engine and connects to it. It uses DOCKER_HOST or DOCKER_CONTEXT if set. Otherwise it takes the
 * first that answers of the local engine, the current docker context and the other usual sockets. It never starts an
 * engine, which scripts/engine does.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { packageRoot } from '../../host/package-root.ts'
import { type Endpoint, endpointOf, localHost, usualHosts } from './engine-addresses.ts'
import { ENGINE_TIMEOUTS, withDeadlines } from './engine-connections.ts'
import { contextVariables, type Variables } from './engine-context.ts'
import { askTraits, type EngineTraits } from './engine-traits.ts'

/** The details of the container engine and its host that go into a run's record. */
type EngineFacts = {
  readonly engine: string
  readonly apiVersion: string
  readonly kernel: string
  readonly architecture: string
  /** The container resource limits that the engine cannot enforce, such as 'memory, processes'. Absent if it enforces all. */
  readonly 'limits not enforced'?: string
}

export type Engine = {
  readonly docker: Docker
  /** The engine's address, in the form of DOCKER_HOST. */
  readonly host: string
  readonly facts: EngineFacts
  readonly traits: EngineTraits
}

const INSTALL = 'install and start Docker or Podman (with its API socket); DOCKER_HOST names a socket elsewhere'

/**
 * Returns advice on starting an engine. scripts/engine exists only in a clone of ordeal, not in an installed package.
 */
function howToStart(): string {
  if (!existsSync(join(packageRoot(), 'scripts', 'engine'))) return INSTALL
  return `start one: scripts/engine (as root on Debian or Ubuntu it also installs Docker),\nor ${INSTALL}`
}

const HINT_FORBIDDEN = `the engine runs, but its socket is not yours to use: join its group (usermod -aG docker USER, then log in again),
or run as root; DOCKER_HOST names another socket, such as that of a rootless engine`

const HINT_TLS = `ordeal reads ca.pem, cert.pem and key.pem from DOCKER_CERT_PATH, or else from ~/.docker;
'docker version' must show a server with the same variables`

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
    const engine = await connectWith({})
    hasUsedLocal = true
    return engine
  } catch (error) {
    if (hasUsedLocal || !(error instanceof EnvironmentError)) throw error
    return connectElsewhere(error)
  }
}

async function connectElsewhere({ code, message, hint, facts, cause }: EnvironmentError): Promise<Engine> {
  const places = [
    { name: 'The current docker context', variables: () => contextVariables(process.env) },
    ...usualHosts(process.env).map((host) => ({ name: host, variables: () => ({ DOCKER_HOST: host }) })),
  ]
  const hints = [hint]
  for (const place of places) {
    try {
      const variables = place.variables()
      if ('DOCKER_HOST' in variables) return await connectWith(variables)
    } catch (error) {
      hints.push(`${place.name} failed too: ${messageOf(error)}`)
    }
  }
  throw new EnvironmentError(code, message, { hint: hints.join('\n'), facts, cause })
}

/**
 * Connects with these environment variables added. They are set on success, so that later connections and child
 * processes use the same engine.
 */
async function connectWith(added: Variables): Promise<Engine> {
  const variables = { ...process.env, ...added }
  try {
    const engine = await connect(variables['DOCKER_HOST'] || localHost(), variables)
    Object.assign(process.env, added)
    return engine
  } catch (cause) {
    const why = messageOf(cause)
    throw new EnvironmentError('NO_ENGINE', `no container engine answers: ${why}`, {
      hint: adviceOn(why),
      facts: { dockerHost: variables['DOCKER_HOST'] ?? 'unset' },
      cause,
    })
  }
}

function adviceOn(why: string): string {
  if (/\.pem\b|certificate|SSL|TLS|HTTPS/.test(why)) return HINT_TLS
  return /EACCES|EPERM/.test(why) ? HINT_FORBIDDEN : howToStart()
}

/** Podman takes up to a second to report what it supports, so the answer is cached for each engine. */
const traitsByHost = new Map<string, EngineTraits>()
const traitsByModem = new WeakMap<object, EngineTraits>()

/** An idle Docker Desktop accepts the connection at once, but needs up to 10 s to wake its virtual machine. */
const WAKING = { ...ENGINE_TIMEOUTS, pingMs: 30_000, callMs: 30_000 }
/** The newest API that ordeal was tested with is 1.51, that of Docker 28.5. */
const TESTED_API = 51

/** Chooses the engine's API version that is nearest to the tested one. Podman is also asked through its own API, so it gets none. */
function negotiated({ ApiVersion, MinAPIVersion, Components }: Docker.DockerVersion): { readonly version?: string } {
  const [oldest, newest] = [MinAPIVersion, ApiVersion].map((each) => Number(/^1\.(\d+)$/.exec(each)?.[1]))
  if (!oldest || !newest || Components?.some(({ Name }) => Name === 'Podman Engine')) return {}
  return { version: `v1.${Math.max(oldest, Math.min(newest, TESTED_API))}` }
}

async function connect(host: string, variables: Variables): Promise<Engine> {
  const endpoint = endpointOf(host, variables)
  const version = await withDeadlines(newClient(endpoint), WAKING).version()
  const docker = withDeadlines(newClient({ ...endpoint, ...negotiated(version) }))
  const traits = traitsByHost.get(host) ?? (await askTraits(docker, host, version))
  traitsByHost.set(host, traits)
  traitsByModem.set(docker.modem, traits)
  const unenforced = [!traits.canLimitMemory && 'memory', !traits.canLimitProcesses && 'processes'].filter(Boolean)
  const facts = {
    engine: traits.name,
    apiVersion: version.ApiVersion,
    kernel: version.KernelVersion ?? 'unknown',
    architecture: version.Arch,
    ...(unenforced.length > 0 && { 'limits not enforced': unenforced.join(', ') }),
  }
  return { docker, host, facts, traits }
}

/** dockerode reads two variables by its own rules even if it is given every option, so they are hidden from it. */
function newClient(endpoint: Endpoint): Docker {
  const hidden = ['DOCKER_HOST', 'DOCKER_CERT_PATH'].flatMap((name) => {
    const value = process.env[name]
    delete process.env[name]
    return value === undefined ? [] : [[name, value] as const]
  })
  try {
    return new Docker(endpoint)
  } finally {
    Object.assign(process.env, Object.fromEntries(hidden))
  }
}

/** Returns the type and capabilities of the engine behind a client or container that came from `connectEngine`. */
export function traitsOf({ modem }: Docker | Docker.Container): EngineTraits | undefined {
  return traitsByModem.get(modem)
}

/**
 * Returns the options with which a container is removed at once. Podman waits for the stop timeout even in a forced
 * removal, so it gets 0. Docker does not wait, and must not get 0: if it kills a container that is just exiting, it then
 * handles the exit twice (moby, daemon/kill.go). That can fail the removal, or leave a nameless container in its list.
 */
export function quickRemoval(docker: Docker): { readonly StopTimeout?: number } {
  return traitsOf(docker)?.isPodman === true ? { StopTimeout: 0 } : {}
}

/**
 * Turns `--attach`, `--compose` or `--servers`, and their related options, into the description of an already running
 * cluster.
 */
import { UsageError } from '../core/errors.ts'
import type { NodeRole } from '../core/roles.ts'
import type { AttachedCluster } from '../core/scenario.ts'
import { serverAt } from '../core/server-address.ts'
import { ATTACHED, registerAttached } from '../plugins/attached-system.ts'
import { DEFAULTS } from './defaults.ts'
import type { RunningCluster } from './scenario-options.ts'

export type AttachOptions = {
  readonly attach?: string
  readonly compose?: string
  readonly others?: string
  readonly servers?: string
  readonly port?: string
  readonly client?: string
  readonly kill?: string
  readonly start?: string
  readonly before?: string
}

/** The default hint of this file's usage errors. It is a complete set of options that the user can copy. */
const EXAMPLE = "Example: --attach kv-1,kv-2,kv-3 --port 7100 --client 'python3 client.py'"

const SERVERS_EXAMPLE = "Example: --servers localhost:7101,localhost:7102 --client 'python3 client.py'"

type ClusterChoices = AttachOptions & { readonly system?: string; readonly nodes?: string; readonly workload?: string }

/**
 * Returns the already running cluster that `--attach`, `--compose` or `--servers` names, or undefined if none of them
 * is given. It asks the engine for a compose service's containers. Throws UsageError.
 */
export async function attachedBy(options: ClusterChoices): Promise<RunningCluster | undefined> {
  const { attach, compose, others, servers, port, client, kill, start, before, system } = options
  const given = Object.entries({ attach, compose, servers }).filter(([, value]) => value !== undefined)
  if (given.length > 1) throw refused(`give only one of ${given.map(([name]) => `--${name}`).join(' and ')}`)
  if (given.length === 0) {
    const [alone] =
      Object.entries({ others, port, client, kill, start, before }).find(([, value]) => value !== undefined) ?? []
    if (alone === undefined) return undefined
    throw refused(`--${alone} needs a running cluster: add --attach, --compose or --servers`)
  }
  if (options.nodes !== undefined) throw refused('--nodes is for clusters that ordeal starts: leave it out')
  const commands = { ...(client !== undefined && { client }), ...(before !== undefined && { before }) }
  if (servers !== undefined) return { attached: attachedServers(options, servers, commands) }
  if (kill !== undefined || start !== undefined)
    throw refused('ordeal kills and starts containers itself: leave out --kill and --start')
  const { containers, ...roles } = await containersOf(attach, compose, others)
  if (system !== undefined && system !== ATTACHED) {
    if (port === undefined && client === undefined) return { attached: { containers, ...commands }, ...roles }
    throw refused(`${system} has its own port and client: leave out --port and --client`)
  }
  if (port === undefined || client === undefined)
    throw refused(`--${port === undefined ? 'port' : 'client'} is missing`)
  if (!isPort(port)) throw refused(`--port ${port}: expected 1 to 65535`)
  return { attached: registered({ containers, port: Number(port), ...commands }, options), ...roles }
}

function attachedServers(
  options: ClusterChoices,
  typed: string,
  commands: Pick<AttachedCluster, 'client' | 'before'>,
): AttachedCluster {
  const { system = ATTACHED, others, port, client, kill, start } = options
  const servers = namesIn('servers', typed)
  const wrong = servers.find((server) => !isPort(String(serverAt(server).port)))
  const [problem] = [
    ...(wrong === undefined ? [] : [`--servers ${wrong}: expected host:port`]),
    ...(others === undefined ? [] : ['--others names containers: it goes with --attach or --compose']),
    ...(port === undefined ? [] : ['--servers names the port of each server: leave out --port']),
    ...(system === ATTACHED ? [] : ['--servers needs --client, not --system']),
    ...(client === undefined ? ['--client is missing'] : []),
    ...((kill === undefined) === (start === undefined) ? [] : ['--kill and --start go together']),
  ]
  if (problem !== undefined) throw refused(problem, SERVERS_EXAMPLE)
  const process = kill === undefined || start === undefined ? {} : { kill, start }
  return registered({ servers, ...commands, ...process }, options)
}

function registered(cluster: AttachedCluster, { workload = DEFAULTS.workload }: ClusterChoices): AttachedCluster {
  registerAttached(cluster, workload)
  return cluster
}

function namesIn(option: string, typed: string): string[] {
  const names = typed.split(',').map((name) => name.trim())
  if (names.includes('')) throw refused(`--${option} ${typed}: a name is missing`)
  return names
}

function isPort(text: string): boolean {
  return /^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535
}

type Containers = { readonly containers: string[]; readonly roles?: NodeRole[] }

/**
 * Returns the containers that clients call, followed by those of `--others`. With `--others`, every container gets a
 * role.
 */
async function containersOf(attach = '', compose?: string, others?: string): Promise<Containers> {
  if (compose === undefined && others === undefined) return { containers: namesIn('attach', attach) }
  const [{ connectEngine }, { containersOfProject, rolesOfContainers }] = await Promise.all([
    import('../runtime/docker/engine/engine.ts'),
    import('../runtime/docker/attached/containers-of-project.ts'),
  ])
  const { docker } = await connectEngine()
  const called = compose === undefined ? namesIn('attach', attach) : await containersOfProject(docker, compose)
  if (others === undefined) return { containers: [...called] }
  const named = namesIn('others', others)
  const found = compose === undefined ? named : named.map((name) => containersOfProject(docker, besides(compose, name)))
  const rest = (await Promise.all(found)).flat()
  const [role = '', ...roles] = await rolesOfContainers(docker, [...called.slice(0, 1), ...rest])
  return {
    containers: [...called, ...rest],
    roles: [...called.map(() => ({ role })), ...roles.map((other) => ({ role: other, clients: false as const }))],
  }
}

/**
 * Qualifies a service from `--others` with the project from `--compose`, unless it names its own. For example,
 * 'shop:kv' and 'worker' give 'shop:worker'.
 */
function besides(service: string, other: string): string {
  const [, project = ''] = /^(.*:)/.exec(service) ?? []
  return other.includes(':') ? other : `${project}${other}`
}

function refused(message: string, hint = EXAMPLE): UsageError {
  return new UsageError('ATTACH', message, { hint })
}

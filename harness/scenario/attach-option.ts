/**
 * Turns `--attach`, `--compose` or `--servers`, and their related options, into the description of a cluster of the
 * user's, which is already running or comes from a compose file.
 */

import type { UsersCluster } from '../contracts/users-cluster.ts'
import { UsageError } from '../core/errors.ts'
import { unknownName } from '../core/nearest.ts'
import type { NodeRole } from '../core/roles.ts'
import type { AttachedCluster, Scenario, ServicePort } from '../core/scenario.ts'
import { serverAt } from '../core/server-address.ts'
import { ATTACHED } from '../plugins/attached-system.ts'
import { targetVariable } from '../plugins/command-system-client.ts'
import { systemAmong } from '../plugins/plugins-of-options.ts'
import type { ProjectPreview } from '../runtime/docker/compose/describe-project.ts'
import type { RunningCluster, ScenarioOptions } from './scenario-options.ts'

/** The default hint of this file's usage errors. It is a complete set of options that the user can copy. */
const EXAMPLE = "Example: --attach kv-1,kv-2,kv-3 --port 7100 --client 'python3 client.py'"

const FILE_EXAMPLE = "Example: --compose ./compose.yaml --port orders:8080,billing:8080 --client 'node client.mjs'"

const SERVERS_EXAMPLE = "Example: --servers localhost:7101,localhost:7102 --client 'python3 client.py'"

/**
 * Returns the cluster that `--attach`, `--compose` or `--servers` names, or undefined if none of them
 * is given. It asks the engine for a compose service's containers. Throws UsageError.
 */
export async function attachedBy(options: ScenarioOptions): Promise<RunningCluster | undefined> {
  const { attach, compose, env, others, servers, port, client, kill, start, before, system, reportsStatus } = options
  const given = Object.entries({ attach, compose, servers }).filter(([, value]) => value !== undefined)
  if (given.length > 1) throw refused(`give only one of ${given.map(([name]) => `--${name}`).join(' and ')}`)
  const file = compose !== undefined && isComposeFile(compose) ? compose : undefined
  if (env !== undefined && file === undefined) throw refused('--env needs a compose file', FILE_EXAMPLE)
  if (reportsStatus && client === undefined)
    throw refused('--reports-status needs --client', 'In a system definition, write `reportsStatus: true`.')
  if (given.length === 0) {
    const [alone] =
      Object.entries({ others, port, client, kill, start, before }).find(([, value]) => value !== undefined) ?? []
    if (alone === undefined) return undefined
    throw refused(`--${alone} needs a running cluster: add --attach, --compose or --servers`)
  }
  if (options.nodes !== undefined)
    throw refused(
      file === undefined
        ? '--nodes is for clusters that ordeal starts: leave it out'
        : 'the compose file says how many nodes there are: leave out --nodes',
    )
  const commands = {
    ...(client !== undefined && { client }),
    ...(before !== undefined && { before }),
    ...(reportsStatus && { reportsStatus }),
  }
  if (servers !== undefined) return { attached: attachedServers(options, servers, commands) }
  if (kill !== undefined || start !== undefined)
    throw refused('ordeal kills and starts containers itself: leave out --kill and --start')
  const services = port?.includes(':') ? servicesIn(port) : undefined
  const named =
    system === undefined || system === ATTACHED
      ? undefined
      : systemAmong(options.ownSystems, system.split(',')[0] ?? '')
  const adapts = named?.runtime === 'containers' ? named.usersCluster : undefined
  const { roles, keepsData, project, variations, ...nodes } = await (file === undefined
    ? containersOf(options, services)
    : projectOf(file, options, services, adapts))
  if (file === undefined && (client ?? before) !== undefined) await noteSecretsOf(nodes.containers)
  const withRoles = (attached: AttachedCluster) => ({
    attached,
    ...(roles && { roles }),
    keepsData,
    project,
    variations,
  })
  if (named !== undefined) {
    if (port === undefined && client === undefined) return withRoles({ ...nodes, ...commands })
    if (adapts === undefined) throw refused(`${system} has its own port and client: leave out --port and --client`)
    if (client !== undefined) throw refused(`${system} has its own client: leave out --client`)
  }
  if (port === undefined || (client ?? named) === undefined)
    throw refused(`--${port === undefined ? 'port' : 'client'} is missing`, file && FILE_EXAMPLE)
  if (services === undefined && !isPort(port)) throw refused(`--port ${port}: expected 1 to 65535`)
  const ports = { port: services?.[0]?.port ?? Number(port), ...(services && { services }) }
  return withRoles({ ...nodes, ...ports, ...commands })
}

/** A command may contain a password that is recognisable only from a container's settings. A missing engine or container is reported when the run attaches. */
async function noteSecretsOf(containers: readonly string[]): Promise<void> {
  const [{ connectEngine }, { noteSecretsOfContainers }] = await Promise.all([
    import('../runtime/docker/engine/engine.ts'),
    import('../runtime/docker/attached/examine-containers.ts'),
  ])
  await connectEngine()
    .then(({ docker }) => noteSecretsOfContainers(docker, containers))
    .catch(() => {})
}

export type { ProjectPreview }

/** Describes how ordeal would change and run the compose project, if the options name a compose file. */
export async function projectPreview({
  attached,
  roles,
}: Pick<Scenario, 'attached' | 'roles'>): Promise<ProjectPreview | undefined> {
  if (attached?.compose === undefined) return undefined
  return (await import('../runtime/docker/compose/describe-project.ts')).describeProject(attached, roles)
}

/** Returns true if `--compose` names a file, and not the service of a running project. */
export function isComposeFile(compose: string): boolean {
  return /\/|\.(ya?ml|json)$/.test(compose)
}

/** Returns the services over which clients are spread: the first in `--port`, and each one after a plus sign. */
function joinedIn(port = ''): readonly string[] {
  return (port.match(/(?<=^|\+)[^:,+]+(?=:)/g) ?? []).map((service) => service.trim())
}

/** Parses a `--port` such as orders:8080,billing:8080 or primary:7001+replica:7002. */
function servicesIn(typed: string): ServicePort[] {
  const services = namesIn('port', typed.replaceAll('+', ',')).map((item) => {
    const [, service, port = ''] = /^([^:]+):(.*)$/.exec(item) ?? []
    if (service !== undefined && isPort(port)) return { service, port: Number(port) }
    throw refused(`--port ${item}: expected SERVICE:PORT, with a port from 1 to 65535`, FILE_EXAMPLE)
  })
  const variables = services.map(({ service }) => targetVariable(service))
  const twice = variables.find((variable, i) => variables.indexOf(variable) < i)
  if (twice !== undefined) throw refused(`--port ${typed}: two entries would both set ${twice}`, FILE_EXAMPLE)
  return services
}

function attachedServers(
  options: ScenarioOptions,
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
    ...(options.failOnCrash ? ['ordeal cannot read the logs of --servers: leave out --fail-on-crash'] : []),
    ...(client === undefined ? ['--client is missing'] : []),
    ...((kill === undefined) === (start === undefined) ? [] : ['--kill and --start go together']),
  ]
  if (problem !== undefined) throw refused(problem, SERVERS_EXAMPLE)
  const process = kill === undefined || start === undefined ? {} : { kill, start }
  return { servers, ...commands, ...process }
}

function namesIn(option: string, typed: string): string[] {
  const names = typed.split(',').map((name) => name.trim())
  if (names.includes('')) throw refused(`--${option} ${typed}: a name is missing`)
  return names
}

function isPort(text: string): boolean {
  return /^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535
}

type Containers = Pick<AttachedCluster, 'compose' | 'variables' | 'standIn'> & {
  readonly containers: string[]
  readonly roles?: NodeRole[]
} & Pick<RunningCluster, 'keepsData' | 'project' | 'variations'>

/**
 * Returns the containers that clients call, followed by those in `--others` and those of the other services in
 * `--port`. With either option, each container is also given a role name, by which faults can target it.
 */
async function containersOf(
  { attach = '', compose, others, port }: ScenarioOptions,
  services?: readonly ServicePort[],
): Promise<Containers> {
  const isPlain = others === undefined && services === undefined
  if (compose === undefined && isPlain) return { containers: namesIn('attach', attach) }
  const [{ connectEngine }, { containersOfProject, rolesOfContainers }] = await Promise.all([
    import('../runtime/docker/engine/engine.ts'),
    import('../runtime/docker/attached/containers-of-project.ts'),
  ])
  const { docker } = await connectEngine()
  const called = compose === undefined ? namesIn('attach', attach) : await containersOfProject(docker, compose)
  if (isPlain) return { containers: [...called] }
  const [ofCalled, joined] = [await rolesOfContainers(docker, called), joinedIn(port)]
  const [role = ''] = ofCalled
  const [first = role, ...further] = services?.map(({ service }) => service) ?? []
  if (first !== role) throw refused(`--port must begin with ${role}, the service that the clients belong to`)
  const named = others === undefined ? [] : namesIn('others', others)
  const ofProject = async (project: string) => {
    const unnamed = further.filter((service) => !named.some((name) => name.split(':').at(-1) === service))
    return Promise.all([...named, ...unnamed].map((name) => containersOfProject(docker, besides(project, name))))
  }
  const rest = compose === undefined ? named : (await ofProject(compose)).flat()
  const roles = await rolesOfContainers(docker, rest)
  requireServices('port', further, [role, ...ofCalled.filter((own) => joined.includes(own)), ...roles])
  return {
    containers: [...called, ...rest],
    roles: [
      ...ofCalled.map((own) => ({ role: joined.includes(own) ? own : role })),
      ...roles.map((own) => ({
        role: own,
        ...(!joined.includes(own, 1) && { clients: false as const }),
        ...(![first, ...further].includes(own) && { needed: 'unknown' as const }),
      })),
    ],
  }
}

/**
 * Returns the nodes of a compose file. Clients connect to the first service in `--port` and to any after a plus sign. If `--port`
 * names no service, they connect to the system's servers, or else to every service, except for those in `--others`.
 */
async function projectOf(
  file: string,
  { env = [], others, port, client, app }: ScenarioOptions,
  services: readonly ServicePort[] = [],
  adapts?: UsersCluster,
): Promise<Containers> {
  const [{ readComposeFile, variablesInUse }, { membersOf }, { nodesOfProject }] = await Promise.all([
    import('../runtime/docker/compose/compose-file.ts'),
    import('../runtime/docker/compose/project-config.ts'),
    import('../runtime/docker/compose/project-nodes.ts'),
  ])
  const given = Object.fromEntries(env.map(variableIn))
  const config = await readComposeFile(file, given)
  const members = membersOf(config).filter(({ isOneShot }) => !isOneShot)
  const [all, withPort] = [members, services].map((each) => each.map(({ service }) => service)) as [string[], string[]]
  const without = others === undefined ? [] : namesIn('others', others)
  requireServices('port', withPort, all)
  requireServices('others', without, all)
  const chosen = adapts === undefined ? joinedIn(port) : withPort
  const nodes = nodesOfProject(config, members, { chosen, withPort, without }, adapts, !(client || app))
  if (nodes.roles.every(({ clients }) => clients === false))
    throw refused(`${file} has no service left that clients could call`, FILE_EXAMPLE)
  const variables = { ...(await variablesInUse(file, config, given)), ...given }
  return { compose: file, ...(Object.keys(variables).length > 0 && { variables }), ...nodes }
}

function variableIn(typed: string): readonly [string, string] {
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(typed) ?? []
  if (name === undefined)
    throw refused(
      `--env ${typed.replace(/(?<=[=:\s]).+/s, '...')}: expected NAME=VALUE`,
      'Example: --env BUG=dual-write',
    )
  return [name, value]
}

function requireServices(option: string, named: readonly string[], all: readonly string[]): void {
  const unknown = named.find((name) => !all.includes(name))
  if (unknown !== undefined) throw unknownName('NO_SERVICE', `service in --${option}`, unknown, [...new Set(all)])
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

/** Decides which services of a compose file get clients and which get faults, before any image is pulled or built. */
import { basename, join, resolve } from 'node:path'
import type { UsersCluster } from '../../../contracts/users-cluster.ts'
import { UsageError } from '../../../core/errors.ts'
import { areNumberedAlike, type NodeRole } from '../../../core/roles.ts'
import { textOf } from '../../host/file-secrets.ts'
import { isWithin } from '../search/places.ts'
import { filesOf, servicesNeeded } from './addresses.ts'
import { regionOf, standInOf } from './eventbridge.ts'
import { requireIsolable, withoutObstacles } from './isolate-project.ts'
import { pathOf } from './mounts.ts'
import { type ComposeConfig, extensionOf, type ProjectMember, programIn } from './project-config.ts'

/** The services that the user has chosen for the clients, all that `--port` names, and those of `--others`. */
type Named = { readonly [list in 'chosen' | 'withPort' | 'without']: readonly string[] }

/** The images of the proxies, dashboards and databases that often run beside a cluster. */
const TOOLS = /^(grafana|prometheus|haproxy|nginx|traefik|envoy|postgres|mysql|redis|kafdrop|akhq)$|[-_](ui|exporter)$/

/** Returns the nodes with their roles, beginning with those that get clients. Throws UsageError ATTACH or COMPOSE_FILE. */
export function nodesOfProject(
  config: ComposeConfig,
  members: readonly ProjectMember[],
  { chosen, withPort, without }: Named,
  system?: UsersCluster,
  hasOwnClients = false,
) {
  const all = members.map(({ service }) => service)
  const standIn = standInOf(config)
  const { servers, controllers } = recognise(config, all, system)
  const known = [chosen, servers].find(({ length }) => length > 0)
  const isTool = (name: string) => system !== undefined && TOOLS.test(builtProgram(config, name).image)
  const wanted = known ?? all.filter((name) => !controllers.includes(name) && !isTool(name))
  const withClients = wanted.filter((name) => !without.includes(name) && name !== standIn)
  if (system !== undefined && known === undefined && without.length === 0) requireAlike(config, withClients)
  const called = [...withPort, ...withClients]
  const needed = servicesNeeded(config, [called, servers, controllers, standIn ?? []].flat())
  // A vendor's server needs only the services that its settings name. The user's own code may call others by hard-coded names.
  const isVendors = system !== undefined && called.every((name) => config.services[name]?.build === undefined)
  const declared = (name: string) => extensionOf(name, config.services[name] ?? {})
  const kindOf = (name: string): Pick<NodeRole, 'kind'> => {
    if (system === undefined || [...called, ...servers, standIn].includes(name)) return {}
    if (controllers.includes(name)) return { kind: 'controller' }
    // A service that the servers name, and that resembles them, may be a member that was not recognised.
    const mayBeMember = needed.has(name) && called.some((server) => areAlike(config, name, server))
    return mayBeMember || declared(name).needed === true ? {} : { kind: 'bystander' }
  }
  const isCalled = ({ service }: ProjectMember) => withClients.includes(service)
  const isSpare = (name: string) => kindOf(name).kind === 'bystander' && !needed.has(name) && hasOwnClients
  const kept = withoutObstacles(config, ({ service }) => isSpare(service)).config
  requireIsolable(kept, system ? [] : called)
  const nodes = [...members.filter(isCalled), ...members.filter((m) => !isCalled(m) && m.service in kept.services)]
  const roles = nodes.map(
    ({ service }): NodeRole => ({
      role: service,
      ...(!withClients.includes(service) && { clients: false }),
      ...(service === standIn && { standIn: true }),
      ...(!needed.has(service) && { needed: isVendors || declared(service).needed === false ? 'no' : 'unknown' }),
      ...kindOf(service),
      ...('application' in declared(service) && { application: declared(service).application }),
      ...('logs' in declared(service) && { logs: declared(service).logs }),
    }),
  )
  const keepsData = roles.every(({ role, kind }) => kind === 'bystander' || hasVolume(config, role, system))
  const region = regionOf(config.services[nodes[0]?.service ?? ''])
  const variations = all.map((name) => declared(name).explore).find(Boolean)
  return {
    ...(keepsData && { keepsData }),
    ...(variations && { variations }),
    ...(system && hasOwnClients && { project: withClients.flatMap((name) => textsOf(config, name)) }),
    ...(standIn !== undefined && { standIn: { service: standIn, region } }),
    containers: nodes.map(({ name }) => name),
    roles,
  }
}

/** Returns a service's own settings, its mounted files, and the mounted JSON files that those name, which may be large exports. */
function textsOf(config: ComposeConfig, name: string): ReturnType<typeof filesOf> {
  const service = config.services[name]
  const own = [`the service ${name}`, `${service?.image ?? ''} ${programIn(service).commandLine}`] as const
  const texts = [own, ...filesOf(config, name)]
  const paths = texts.flatMap(
    ([, text]) => text.replace(/^[ \t]*[#%].*/gm, '').match(/(?<=[\s="'])\/[\w./-]+\.json/g) ?? [],
  )
  const named = paths.flatMap((path) => {
    const mount = service?.volumes?.findLast(({ type, target = '' }) => type === 'bind' && isWithin(path, target))
    return mount ? [[path, textOf(join(pathOf(mount), path.slice(mount.target?.length)), 2 ** 24)] as const] : []
  })
  return [...texts, ...named].map(([path, text]) => [basename(path), text.trim()])
}

/** A bind mount counts only if it covers the server's data folder, since it often holds only code or settings. */
function hasVolume(config: ComposeConfig, name: string, { dataFolder }: Partial<UsersCluster> = {}): boolean {
  const setting = new RegExp(`^(?!\\s*#).*?${dataFolder?.setting.source}["',=: ]+(/[^\\s"',]*)`, 'im')
  const stated = textsOf(config, name).flatMap(([, text]) => setting.exec(text)?.[1] ?? [])
  const holdsData = (target: string) => (stated[0] ? stated : dataFolder?.usual)?.some((each) => isWithin(each, target))
  const writable = config.services[name]?.volumes?.filter(({ read_only }) => !read_only) ?? []
  return writable.some(({ type, target = '' }) => type === 'volume' || (type === 'bind' && holdsData(target)))
}

/** If no server is recognised, all services get clients, unless some are copies of each other and another has nothing in common with them. */
function requireAlike(config: ComposeConfig, names: readonly string[]): void {
  const traitsOf = (name: string) => {
    const { environment = {}, volumes = [] } = config.services[name] ?? {}
    return [...Object.keys(environment), ...volumes.map(({ target }) => target)]
  }
  const copied = names.find((one, i) => names.some((other, j) => i !== j && areAlike(config, one, other)))
  if (copied === undefined) return
  const resembles = (name: string) =>
    areAlike(config, copied, name) || traitsOf(name).some((trait) => traitsOf(copied).includes(trait))
  if (names.every(resembles)) return
  throw new UsageError('ATTACH', `ordeal cannot tell which of ${[...new Set(names)].join(', ')} are the servers`, {
    hint: 'Name the other services in --others, or the servers in --port A:PORT+B:PORT.',
  })
}

function areAlike(config: ComposeConfig, one: string, other: string): boolean {
  return areNumberedAlike(one, other) || builtProgram(config, one).image === builtProgram(config, other).image
}

function recognise(config: ComposeConfig, names: readonly string[], system: UsersCluster | undefined) {
  const programsOf = (name: string) => [programIn(config.services[name]), builtProgram(config, name)]
  const controllers = names.filter((name) => {
    const files = filesOf(config, name).map(([, text]) => text)
    return programsOf(name).some((program) => system?.isController?.({ ...program, files }))
  })
  const isServer = (name: string) => programsOf(name).some((program) => system?.isServer(program))
  return { servers: names.filter((name) => isServer(name) && !controllers.includes(name)), controllers }
}

/** Returns a service's program. If the project builds its image, the last stage of the Dockerfile says what that is. */
function builtProgram({ services }: ComposeConfig, name: string): ReturnType<typeof programIn> {
  const service = services[name] ?? {}
  const build =
    service.build ?? Object.values(services).find((each) => each.build && each.image === service.image)?.build
  if (build === undefined) return programIn(service)
  const dockerfile = build.dockerfile_inline ?? textOf(resolve(build.context ?? '', build.dockerfile ?? 'Dockerfile'))
  const stage = dockerfile.split(/^FROM\s+(?:--\S+\s+)*/im).at(-1) ?? ''
  const { image, commandLine } = programIn({ ...service, image: stage.split(/\s/)[0] ?? '' })
  return { image, commandLine: [...(stage.match(/^(ENTRYPOINT|CMD).*/gim) ?? []), commandLine].join(' ') }
}

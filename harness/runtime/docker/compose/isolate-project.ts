/**
 * Rewrites a compose project so that it shares nothing with a copy that the user runs, and so that ordeal can remove
 * it by its labels. Each replica becomes a service of its own, because only a service can have a fixed address.
 */

import { posix } from 'node:path'
import { UsageError } from '../../../core/errors.ts'
import { FIRST_PORT_LABEL, type Labels, READY_PORT_LABEL } from '../labels.ts'
import type { Sysctls } from '../node-container.ts'
import { addressIn } from '../subnets.ts'
import { addressesInFiles, readdressed } from './addresses.ts'
import { copyFor, kindOf, type MountCopy, pathOf, privateMount } from './mounts.ts'
import {
  type ComposeConfig,
  type ComposeService,
  escaped,
  extensionOf,
  membersOf,
  type ProjectMember,
} from './project-config.ts'

export type ProjectPlace = {
  /** The unique name of the project, which is also that of its one network. */
  readonly name: string
  readonly subnet: string
  readonly labels: Labels
  readonly copies: readonly MountCopy[]
  /** The kernel settings of each node's network namespace. They replace those of the same name in the file. */
  readonly sysctls?: Sysctls | undefined
}

export type IsolatedProject = {
  readonly config: ComposeConfig
  /** The services to build. If several have the same `build` section, only the first is listed. */
  readonly builds: readonly string[]
  /** Each warning names a change that the application may notice. */
  readonly warnings: readonly string[]
}

/** Ordeal runs a healthcheck itself whenever it needs the answer, so the engine's own schedule would only cost time. */
const NEVER = '24h'
/** A mount of these folders holds this machine's sockets, and even a read-only one lets a container connect to them. */
const WITH_SOCKETS = /^\/$|^(\/var)?\/run(\/|$)/
/** The network modes that only one-off jobs may use. No fault hits a job, so it needs no network of its own. */
const OF_A_JOB = /^(none$|service:)/

/** Returns the name of a member's container. */
export function containerOf(project: string, member: string): string {
  return `${project}-${member}`
}

/** Returns the tag of each service whose image is built. Services with the same `build` share one. */
export function builtImages({ services }: ComposeConfig, project: string): ReadonlyMap<string, string> {
  const built = Object.entries(services).filter(([, { build }]) => build !== undefined)
  const recipeOf = ({ build, platform }: ComposeService) => JSON.stringify([build, platform])
  return new Map(
    Object.entries(services).flatMap(([name, service]) => {
      // A service may name the image that another one builds.
      const [, source] = built.find(([other, { image }]) => other === name || isSame(service, image)) ?? []
      const [first] = built.find(([, other]) => source !== undefined && recipeOf(other) === recipeOf(source)) ?? []
      return first === undefined ? [] : [[name, `${project}:${first}`] as const]
    }),
  )
}

function isSame({ build, image }: ComposeService, built: string | undefined): boolean {
  return build === undefined && image !== undefined && image === built
}

/**
 * Throws UsageError COMPOSE_FILE, listing every setting that would reach outside the project or fail in ordeal's isolated copy of
 * it. `called` names the services that the user's own client connects to. That client may follow any address that they advertise.
 */
export function requireIsolable(config: ComposeConfig, called: readonly string[] = []): void {
  const jobs = membersOf(config).flatMap(({ service, isOneShot }) => (isOneShot ? service : []))
  const reasons = Object.entries(config.services).flatMap(([name, service]) =>
    [...obstaclesIn(service, jobs.includes(name)), ...addressesInFiles(config, name, called.includes(name))].map(
      (obstacle) => `${name} ${obstacle}`,
    ),
  )
  if (reasons.length === 0) return
  throw new UsageError('COMPOSE_FILE', `ordeal cannot isolate this project: ${reasons.join('; ')}`, {
    hint: 'Change these settings, or start the project yourself and give --compose PROJECT:SERVICE.',
    facts: { reasons },
  })
}

/** Returns the project without those spare services that ordeal cannot isolate, and a warning for each of them. */
export function withoutObstacles(whole: ComposeConfig, isSpare: (member: ProjectMember) => boolean) {
  const spare = membersOf(whole).flatMap((member) => (!member.isOneShot && isSpare(member) ? member.service : []))
  const obstacleOf = (name: string) =>
    obstaclesIn(whole.services[name] ?? {}, false)[0] ?? addressesInFiles(whole, name, false)[0]
  const names = [...new Set(spare)].filter(obstacleOf)
  const services = Object.entries(without(whole.services, names)).map(([name, each]) => [
    name,
    { ...each, ...(each.depends_on && { depends_on: without(each.depends_on, names) }) },
  ])
  const config: ComposeConfig = { ...whole, services: Object.fromEntries(services) }
  return { config, leftOut: names.map((name) => `${name} is left out, because it ${obstacleOf(name)}`) }
}

function obstaclesIn(service: ComposeService, isJob: boolean): readonly string[] {
  const { network_mode: mode = 'bridge', volumes = [], volumes_from: from = [], pid, ipc } = service
  return [
    ...(mode === 'bridge' || (isJob && OF_A_JOB.test(mode))
      ? []
      : [`has network_mode: ${mode}, but needs a network of its own`]),
    ...volumes.flatMap(({ type, source = '' }) => {
      if (type !== 'bind') return []
      if (source.endsWith('.sock')) return `mounts the socket ${source}`
      return WITH_SOCKETS.test(posix.normalize(source)) ? `mounts ${source}, where this machine keeps its sockets` : []
    }),
    ...[...from, pid, ipc].flatMap((other) => (other?.startsWith('container:') ? `uses the ${other}` : [])),
    ...['external_links', 'provider', 'use_api_socket'].flatMap((key) => (service[key] ? `has ${key}` : [])),
  ]
}

/** Returns the project that ordeal starts in place of the user's. Throws UsageError COMPOSE_FILE. */
export function isolateProject(config: ComposeConfig, place: ProjectPlace): IsolatedProject {
  requireIsolable(config)
  const members = membersOf(config)
  const images = builtImages(config, place.name)
  const labels = Object.fromEntries(Object.entries(place.labels).map(([key, text]) => [key, escaped(text)]))
  const addressOf = (member: ProjectMember) => addressIn(place.subnet, members.indexOf(member))
  const changes: string[] = []
  const services = members.map((member) => {
    const image = images.get(member.service)
    const own = readdressed(config, member.service, (name) =>
      addressOf([member, ...members].find(({ service }) => service === name) ?? member),
    )
    changes.push(...own.changes)
    const { network_mode: mode = '', extra_hosts: ownHosts = [] } = own.service
    // These keep a killed service's name resolvable, unless replicas share the name or a program asks only DNS.
    const hosts = [...sharedAliases(config, member, members), ...namesOfPeers(config, member, members)]
      .filter(([name]) => !ownHosts.some((host) => host.split(/[:=]/)[0] === name))
      .map(([name, owner]) => `${name}:${addressOf(owner)}`)
    const service: ComposeService = {
      ...serviceOf(own.service, member, members, { ...place, labels }),
      ...(image !== undefined && { image, pull_policy: 'never' }),
      ...(hosts.length > 0 && { extra_hosts: [...new Set([...ownHosts, ...hosts])] }),
      ...(OF_A_JOB.test(mode)
        ? { network_mode: withMember(mode, members) }
        : { networks: { default: { aliases: aliasesOf(config, member), ipv4_address: addressOf(member) } } }),
    }
    return [member.name, service] as const
  })
  // A service without replicas may exist for its image, on which others build.
  for (const [name, { build }] of Object.entries(config.services))
    if (build !== undefined && !members.some(({ service }) => service === name))
      services.push([
        name,
        { build: buildOf(build, members, place), image: images.get(name) ?? '', pull_policy: 'never', scale: 0 },
      ])
  const buildable = services.filter(([, { build }]) => build !== undefined)
  return {
    config: {
      ...config,
      name: place.name,
      services: Object.fromEntries(services),
      networks: { default: { name: place.name, external: true } },
      // Without its name and driver options, a volume is new and belongs to this project alone.
      volumes: Object.fromEntries([
        ...Object.keys(config.volumes ?? {}).map((name) => [name, { labels }]),
        ...place.copies.map(({ volume }) => [volume, { name: `${place.name}_${volume}`, external: true }]),
      ]),
    },
    builds: [...Map.groupBy(buildable, ([, { image }]) => image).values()].map(([first]) => first?.[0] ?? ''),
    warnings: [...warningsOf(config, place), ...new Set(changes)],
  }
}

/** These keys are dropped, or replaced by others. Ordeal itself starts the services in the order of `depends_on`. */
const DROPPED = ['ports', 'network_mode', 'links', 'depends_on', 'profiles', 'scale', 'tty', 'x-ordeal']

function serviceOf(
  service: ComposeService,
  member: ProjectMember,
  members: readonly ProjectMember[],
  place: ProjectPlace,
) {
  const { build, deploy, volumes, volumes_from: from, pid, ipc } = service
  const { ready } = extensionOf(member.service, service)
  const port = typeof ready === 'number' ? ready : undefined
  const healthcheck = healthcheckOf(service, ready)
  const firstPort = port === undefined && healthcheck?.test === undefined ? firstPortOf(service) : undefined
  return {
    ...without(service, DROPPED),
    container_name: containerOf(place.name, member.name),
    labels: {
      ...service.labels,
      ...place.labels,
      ...(port && { [READY_PORT_LABEL]: String(port) }),
      ...(firstPort && { [FIRST_PORT_LABEL]: String(firstPort) }),
    },
    logging: { driver: 'json-file' },
    restart: restartOf(service, member),
    ...(place.sysctls && !member.isOneShot && { sysctls: { ...service.sysctls, ...place.sysctls } }),
    ...(healthcheck && { healthcheck }),
    ...(build && { build: buildOf(build, members, place) }),
    ...(deploy && { deploy: without(deploy, ['replicas', 'restart_policy']) }),
    ...(volumes && { volumes: volumes.map((mount) => privateMount(mount, place.copies)) }),
    ...(from && { volumes_from: from.map((other) => withMember(other, members, /^[^:]+/)) }),
    ...(pid && { pid: withMember(pid, members) }),
    ...(ipc && { ipc: withMember(ipc, members) }),
  }
}

/** Replaces the name of a service in a reference by that of its first replica. */
function withMember(reference: string, members: readonly ProjectMember[], service = /(?<=^service:).*/): string {
  return reference.replace(service, (name) => members.find((each) => each.service === name)?.name ?? name)
}

function buildOf(build: NonNullable<ComposeService['build']>, members: readonly ProjectMember[], place: ProjectPlace) {
  const contexts = Object.entries(build.additional_contexts ?? {}).map(([name, at]) => [name, withMember(at, members)])
  return {
    ...without(build, ['tags', 'cache_to']),
    // Without a label of its own, the image would be shared with other runs of this file, and each would remove it.
    labels: { ...build.labels, 'ordeal.project': place.name },
    ...(contexts.length > 0 && { additional_contexts: Object.fromEntries(contexts) }),
    // Compose prints a key as 'ID: PATH', but reads only 'ID=PATH'.
    ...(build.ssh && { ssh: build.ssh.map((key) => key.replace(': ', '=')) }),
  }
}

function healthcheckOf(
  { healthcheck }: ComposeService,
  ready: string | number | undefined,
): ComposeService['healthcheck'] {
  if (typeof ready === 'string') return { test: ['CMD-SHELL', ready], interval: NEVER }
  if (ready !== undefined || healthcheck?.disable === true || healthcheck?.test?.[0] === 'NONE')
    return { disable: true }
  return healthcheck && { ...without(healthcheck, ['start_period', 'start_interval']), interval: NEVER }
}

function firstPortOf({ ports = [], expose = [] }: ComposeService): number | undefined {
  const published = ports.flatMap(({ target, protocol = 'tcp' }) => (protocol === 'tcp' ? (target ?? []) : []))
  const exposed = expose.flatMap((port) => /^\d+(?=(-\d+)?(\/tcp)?$)/.exec(String(port))?.[0] ?? [])
  return [...published, ...exposed.map(Number)][0]
}

/**
 * The restart policy is kept, because a service that exits when it loses a peer relies on it, even after exit code 0.
 * Only `always` is weakened, since a restart of the engine would then bring back a node that a fault has killed.
 */
function restartOf({ restart = 'no', deploy }: ComposeService, { isOneShot }: ProjectMember): string {
  const policy = deploy?.restart_policy === undefined ? restart : (deploy.restart_policy.condition ?? 'any')
  if (policy.startsWith('on-failure')) return policy
  return isOneShot || ['no', 'none'].includes(policy) ? 'no' : 'unless-stopped'
}

/** Returns the names by which the other services may know this container in the user's own project. */
function aliasesOf({ name: project, services }: ComposeConfig, { service, replica }: ProjectMember): readonly string[] {
  const { container_name: own = `${project}-${service}-${replica}`, networks = {} } = services[service] ?? {}
  const linked = Object.values(services)
    .flatMap(({ links = [] }) => links.map((link) => link.split(':')))
    .flatMap(([target, alias]) => (target === service ? (alias ?? []) : []))
  return [...new Set([service, own, ...Object.values(networks).flatMap((each) => each?.aliases ?? []), ...linked])]
}

/**
 * Returns the names that belong to exactly one other node. The engine's DNS forgets a container that has stopped, whereas the
 * name of a crashed machine still resolves, and some servers wait a minute for a name that does not.
 */
function namesOfPeers(config: ComposeConfig, member: ProjectMember, members: readonly ProjectMember[]) {
  const names = members.flatMap((owner) => {
    const { hostname = owner.name } = config.services[owner.service] ?? {}
    return [...new Set([hostname, owner.name, ...aliasesOf(config, owner)])].map((name) => [name, owner] as const)
  })
  const isUnique = (name: string) => name !== 'localhost' && names.filter(([other]) => other === name).length === 1
  return member.isOneShot ? [] : names.filter(([name, owner]) => owner !== member && !owner.isOneShot && isUnique(name))
}

/** An alias may name different services on different networks. Returns such aliases, with the services they mean to this container. */
function sharedAliases({ services }: ComposeConfig, { service }: ProjectMember, members: readonly ProjectMember[]) {
  const names = members.flatMap((owner) =>
    Object.entries(services[owner.service]?.networks ?? {}).flatMap(([network, each]) =>
      [owner.service, ...(each?.aliases ?? [])].map((alias) => ({ alias, owner, network })),
    ),
  )
  return [...Map.groupBy(names, ({ alias }) => alias)].flatMap(([alias, all]) => {
    const seen = new Set(
      all.flatMap(({ owner, network }) => (network in (services[service]?.networks ?? {}) ? owner : [])),
    )
    return all.every(({ owner }) => seen.has(owner)) ? [] : [...seen].map((owner) => [alias, owner] as const)
  })
}

function warningsOf({ services, volumes = {} }: ComposeConfig, { copies }: ProjectPlace): readonly string[] {
  const binds = Object.entries(services).flatMap(([name, service]) =>
    (service.volumes ?? []).flatMap((mount) => (mount.type === 'bind' ? { name, mount } : [])),
  )
  const mounts = [...Map.groupBy(binds, ({ mount }) => pathOf(mount))].flatMap(([path, users]) => {
    const names = [...new Set(users.map(({ name }) => name))]
    const who = `${names.join(', ')} ${names.length === 1 ? 'gets' : 'share'}`
    if (!users.some(({ mount }) => copyFor(mount, copies)))
      return users.every(({ mount }) => mount.read_only) ? [] : `${who} a read-only mount of ${path}`
    return kindOf(path) === 'missing'
      ? `${who} an empty folder, because ${path} does not exist`
      : `${who} a private copy of ${path}`
  })
  const external = Object.keys(volumes).filter((name) => volumes[name]?.external || volumes[name]?.['driver_opts'])
  return [
    ...mounts,
    ...external.map((name) => `an empty volume stands in for the volume ${name}`),
    ...Object.keys(services).flatMap((name) =>
      services[name]?.['pre_stop'] ? `pre_stop of ${name} does not run` : [],
    ),
  ]
}

function without<Value extends object>(value: Value, keys: readonly string[]): Value {
  return Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key))) as Value
}

/**
 * Rewrites the addresses that would be wrong in ordeal's copy of a compose project: fixed IPs, and host addresses that
 * servers advertise. An advertised address would lead clients to the user's own running copy, which no fault hits.
 */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { textOf } from '../../host/file-secrets.ts'
import { kindOf, pathOf } from './mounts.ts'
import { type ComposeConfig, type ComposeService, extensionOf } from './project-config.ts'

const IPV4 = /(?<![\d.])\d+(\.\d+){3}(?!\.?\d)/g
/** This matches a variable, a flag or a line that tells clients where to connect. The groups are its name and its value. */
const ADVERTISED = /((?<![\w.-])(?![\w.-]*peer)[\w.-]*(?:advertise|announce)[\w.-]*[=: \0]+)((?:,\s+|[^\s\0])+)/gi
const ADDRESS = /(\[::1\]|[\w.-]+)(?::(\d+))?/g
const THIS_MACHINE = /^(localhost|127(\.\d+){3}|\[::1\]|host\.(docker|containers)\.internal)$/
const CONFIGURATION = /\.(properties|conf|cfg|ini|toml|env|sh|ya?ml)$|definitions\.json$/

/** Returns the service rewritten to use the addresses of ordeal's copy (from `addressOf`), and a description of each change. */
export function readdressed(
  config: ComposeConfig,
  name: string,
  addressOf: (service: string) => string,
): { readonly service: ComposeService; readonly changes: readonly string[] } {
  const fixed = fixedAddresses(config)
  const moved = (text: string) => text.replace(IPV4, (old) => (fixed.has(old) ? addressOf(fixed.get(old) ?? '') : old))
  const changes = [...fixed].flatMap(([old, owner]) =>
    owner === name ? `${name} gets another address than ${old}, also in the services' variables and commands` : [],
  )
  const rewrite = (text: string) =>
    moved(
      replaceAdvertised(config, name, text, (old, owner, port) => {
        const place = `the address of ${owner}${port === undefined ? '' : ` with port ${port}`}`
        changes.push(`${name} advertises ${old}, which does not lead to ordeal's copy, so ${place} replaces it`)
        return [addressOf(owner), port ?? []].flat().join(':')
      }),
    )
  // A flag and its value may be two words.
  const inWords = (words: readonly string[]) => (words.length === 0 ? words : rewrite(words.join('\0')).split('\0'))
  const service = config.services[name] ?? {}
  const { environment, healthcheck } = service
  const variables = Object.entries(environment ?? {}).map(([key, value]) => [
    key,
    value && rewrite(`${key}=${value}`).slice(key.length + 1),
  ])
  const lists = ['command', 'entrypoint', 'extra_hosts', 'dns'].filter((key) => Array.isArray(service[key]))
  return {
    service: {
      ...service,
      ...Object.fromEntries(lists.map((key) => [key, inWords(service[key] as string[])])),
      ...(environment && { environment: Object.fromEntries(variables) }),
      ...(healthcheck?.test && { healthcheck: { ...healthcheck, test: inWords(healthcheck.test) } }),
    },
    changes,
  }
}

/** Describes the lines of a service's mounted files that have fixed or advertised addresses, since ordeal does not edit files. */
export function addressesInFiles(config: ComposeConfig, name: string, followsAdvertised: boolean): readonly string[] {
  const fixed = fixedAddresses(config)
  return filesOf(config, name).flatMap(([file, text]) =>
    text.split('\n').flatMap((line, i) => {
      if (/^\s*#/.test(line)) return []
      const found = (line.match(IPV4) ?? []).flatMap((old) =>
        fixed.has(old) ? `has the fixed address ${old} in ${file}:${i + 1} (write ${fixed.get(old)} there)` : [],
      )
      if (followsAdvertised)
        replaceAdvertised(config, name, line, (old) => {
          const advice = 'move that setting to a variable or a flag in the compose file, where ordeal corrects it'
          found.push(`advertises ${old} in ${file}:${i + 1}, which does not lead to ordeal's copy (${advice})`)
          return old
        })
      return found.slice(0, 1)
    }),
  )
}

/** Returns the services that clients call and, transitively, those named in their settings or mounted files. `x-ordeal` overrides it. */
export function servicesNeeded(config: ComposeConfig, called: readonly string[]): ReadonlySet<string> {
  const needed = new Set(called)
  for (const user of needed) {
    const { depends_on, links, environment, command, entrypoint, extra_hosts } = config.services[user] ?? {}
    const settings = JSON.stringify([depends_on, links, environment, command, entrypoint, extra_hosts])
    const text = [settings.replace(/\\./g, ' '), ...filesOf(config, user).map(([, content]) => content)].join(' ')
    for (const [name, service] of Object.entries(config.services)) {
      const { container_name, hostname, networks = {} } = service
      const onNetworks = Object.values(networks).flatMap((each) => [each?.ipv4_address, each?.aliases].flat())
      const names = [name, container_name, hostname, ...onNetworks].flatMap((each) => each?.replace(/\W/g, '.') || [])
      if (extensionOf(name, service).needed ?? new RegExp(`\\b(${names.join('|')})\\b`, 'i').test(text))
        needed.add(name)
    }
  }
  return needed
}

function replaceAdvertised(
  { services }: ComposeConfig,
  name: string,
  text: string,
  replace: (old: string, owner: string, port: number | string | undefined) => string,
): string {
  const published = [name, ...Object.keys(services)].flatMap((owner) =>
    (services[owner]?.ports ?? []).map(({ published: port, target }) => ({ owner, port: String(port), target })),
  )
  const { environment, command } = services[name] ?? {}
  const others = [Object.entries(environment ?? {}).map((pair) => pair.join('=')), command].flat().join('\0')
  return text.replace(ADVERTISED, (_, setting: string, value: string) => {
    const replaced = value.replace(ADDRESS, (old, host: string, port?: string) => {
      if (fixedAddresses({ services }).has(host)) return old
      const forwarded = published.find((each) => each.port === port)
      // With a port that compose publishes, any IP address or loopback name (see /etc/hosts) is assumed to mean the Docker host.
      if (forwarded && (THIS_MACHINE.test(host) || /^[\d.]+$/.test(host) || loopbackNames().includes(host)))
        return replace(old, forwarded.owner, forwarded.target)
      // Keep an advertised localhost address that another setting also has, because the server listens there for its own use.
      const isInner = port !== undefined && others.replace(ADVERTISED, '').includes(old)
      return THIS_MACHINE.test(host) && !isInner ? replace(old, name, port) : old
    })
    return setting + replaced
  })
}

function loopbackNames(): readonly string[] {
  return (textOf('/etc/hosts').match(/^(127\.|::1)[^#\n]*/gm) ?? []).flatMap((line) => line.split(/\s+/))
}

function fixedAddresses({ services }: ComposeConfig): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(services).flatMap(([name, { networks = {} }]) =>
      Object.values(networks).flatMap((each) => (each?.ipv4_address ? [[each.ipv4_address, name] as const] : [])),
    ),
  )
}

/** Returns the service's configs and mounted files with their texts. In a folder, only the top level is read. */
export function filesOf(
  { services, configs = {} }: ComposeConfig,
  name: string,
): readonly (readonly [string, string])[] {
  const { volumes = [], configs: used = [] } = services[name] ?? {}
  const paths = volumes.filter(({ type }) => type === 'bind').map(pathOf)
  return [
    ...paths
      .flatMap((path) => (kindOf(path) === 'folder' ? configurationIn(path) : path))
      .map((path) => [path, textOf(path, path.endsWith('definitions.json') ? 2 ** 24 : undefined)] as const),
    ...used.map(({ source = '' }) => {
      const { file, content = '' } = configs[source] ?? {}
      return file === undefined ? ([`the config ${source}`, content] as const) : ([file, textOf(file)] as const)
    }),
  ]
}

function configurationIn(folder: string): readonly string[] {
  try {
    const paths = readdirSync(folder).flatMap((file) => (CONFIGURATION.test(file) ? join(folder, file) : []))
    // Skip a mounted folder that holds a compose file: it is the whole project's folder, not this service's configuration.
    return paths.some((path) => /^services:/m.test(textOf(path))) ? [] : paths
  } catch {
    return [] // A server may own its data folder.
  }
}

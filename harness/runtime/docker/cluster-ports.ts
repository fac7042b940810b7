/**
 * Assembles the mechanisms that inject faults into a cluster in containers, such as killing processes and cutting
 * links. Each is called a port.
 */

import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import {
  type AsyncPorts,
  type CheckOf,
  type Measurement,
  noMessageRules,
  noSuchPort,
  type PortName,
  type PortOf,
  type StepOf,
} from '../../contracts/ports.ts'
import type { LinkTraffic } from '../../core/traffic.ts'
import { ClientLinksPort } from './client-links/client-links-port.ts'
import type { ClientWay } from './client-links/rules.ts'
import type { DiskPort } from './disk/disk-port.ts'
import { type ChannelOf, HelperChannel } from './helper-channel.ts'
import type { LinesPort } from './lines/lines-port.ts'
import type { DockerNode } from './node.ts'
import { nodeNamed } from './node-named.ts'
import { CONTAINER_PORTS, PROXIED_PORTS } from './port-names.ts'
import { type CpuNode, CpuPort } from './ports/cpu-port.ts'
import { DataPort } from './ports/data-port.ts'
import { ExecPort } from './ports/exec-port.ts'
import type { Grudges } from './ports/grudges.ts'
import type { IdleCuts } from './ports/idle-cuts.ts'
import { InsidePort } from './ports/inside-port.ts'
import { type LinkNode, LinksPort } from './ports/links-port.ts'
import type { ProcessPort } from './ports/process-port.ts'
import { ProxiedLinksPort } from './ports/proxied-links-port.ts'
import { ResetsPort } from './ports/resets-port.ts'
import { ShutdownPort } from './ports/shutdown-port.ts'
import { TrafficCounter } from './ports/traffic.ts'
import { BadLinks } from './quality/bad-links.ts'
import type { WallClockPort } from './wall-clock/wall-clock-port.ts'

/**
 * A node with everything that fault injection needs. Its containers and its address may change when it restarts, so
 * they must be read at each use.
 */
export type PortNode = DockerNode & LinkNode & CpuNode

/**
 * Implements one mechanism of fault injection. `perform` applies or heals a fault, and `measure` checks whether it is
 * in force.
 */
type Handler<Port extends PortName> = {
  perform(step: StepOf<Port>): Promise<void> | void
  measure(check: CheckOf<Port>): Promise<Measurement> | Measurement
}

/**
 * The implementation of each fault mechanism (port), or undefined if this cluster lacks it. admin/administrator.ts adds
 * `admin`, `version` and `server` later.
 */
type Handlers = {
  readonly [Port in Exclude<PortOf<'containers'>, 'admin' | 'version' | 'server'>]: Handler<Port> | undefined
}

type Links = Handler<'links'> & {
  readonly grudges: Grudges
  /** Gives every node its packet rules. This method is absent if a proxy cuts the links instead. */
  install?(): Promise<void>
  /** A proxy also closes the connections of a cut link, so its counters cannot show that a cut did nothing. */
  readonly idle?: IdleCuts
}

export type ClusterPorts = AsyncPorts & {
  /** Reapplies the active faults to a node that has a new network namespace, and perhaps a new address. */
  renew(node: string): Promise<void>
  traffic(): Promise<readonly LinkTraffic[]>
  /** Closes the channels to the helper containers. No packet rule changes afterwards, even if a fault is still being applied. */
  close(): Promise<void>
}

/**
 * Builds the fault mechanisms (ports) of a cluster. Links are cut by packet rules in the nodes, or at the peer proxy if
 * there is one. Behind a proxy all peer packets come from the proxy's address, so links cannot be degraded or throttled
 * by sender, and the ports that `PORTS` calls `direct` are absent.
 *
 * Several steps may call `perform` and `measure` at once. The changes of one port apply to each node in the order of the
 * calls. A measurement begins after the port's earlier changes, and later changes do not wait for it.
 */
export async function clusterPorts(
  nodes: readonly PortNode[],
  clientWay: ClientWay,
  processes: ProcessPort,
  proxy: PeerProxy | undefined,
  wallClocks?: WallClockPort,
  disk?: DiskPort,
  lines?: LinesPort,
): Promise<ClusterPorts> {
  const channels = nodes.map((node) => ({ name: node.name, channel: new HelperChannel(node) }))
  const channelOf: ChannelOf = ({ name }) => nodeNamed(channels, name).channel
  const links: Links =
    proxy === undefined ? new LinksPort(nodes, channelOf) : new ProxiedLinksPort(nodes, proxy, channelOf)
  await links.install?.()
  const badLinks = proxy === undefined ? new BadLinks(nodes, clientWay, channelOf) : undefined
  const clients = new ClientLinksPort(nodes, clientWay, links.grudges, channelOf, badLinks)
  const traffic = new TrafficCounter(nodes, channelOf)
  const data = new DataPort(nodes)
  const inside = new InsidePort(nodes, { ...processes, perform: async (step) => handlers.process?.perform(step) })
  const handlers: Handlers = {
    process: withAftermath(processes, wallClocks, traffic, lines),
    links,
    messages: proxy && messageRules(proxy),
    quality: badLinks,
    rate: badLinks,
    clock: wallClocks?.monotonic,
    'wall-clock': wallClocks,
    clients,
    connections: clients,
    'client-delay': badLinks?.clientDelay,
    resets: proxy === undefined ? new ResetsPort(nodes, channelOf) : undefined,
    cpu: new CpuPort(nodes),
    disk,
    shutdown: new ShutdownPort(nodes),
    exec: new ExecPort(nodes, disk),
    data,
    inside,
    lines,
  }
  const names = proxy === undefined ? CONTAINER_PORTS : PROXIED_PORTS
  return {
    names: names.concat(wallClocks ? ['wall-clock', 'clock'] : [], disk ? 'disk' : [], lines ? 'lines' : []),
    perform: async (step) => handlerOf(handlers, step.port).perform(step),
    measure: async (check) => handlerOf(handlers, check.port).measure(check),
    obstacle: (step, node) => (step.port === 'data' ? data.obstacle(step, node) : inside.obstacle(step, node)),
    droppedNothing: async (fault) =>
      (await links.idle?.droppedNothing(fault)) || badLinks?.droppedNothing(fault) === true,
    async renew(node) {
      await Promise.all([links.install?.(), clients.renew(node), badLinks?.renew(node)])
      traffic.renew()
    },
    traffic: () => traffic.read(),
    async close() {
      await Promise.all([...channels.map(({ channel }) => channel.close()), badLinks?.close()])
    },
  }
}

function handlerOf(handlers: Handlers, port: PortName): Handler<PortName> {
  const handler = handlers[port as keyof Handlers]
  if (handler === undefined) throw port === 'messages' ? noMessageRules() : noSuchPort(port)
  return handler
}

/**
 * Wraps the handler that kills and starts servers. A start then returns only after any active clock skew is reapplied
 * to the new process, and a kill with `reset` also resets the server's connections. A killed thread never passes its held line.
 */
function withAftermath(
  processes: ProcessPort,
  wallClocks: WallClockPort | undefined,
  traffic: TrafficCounter,
  lines: LinesPort | undefined,
): Handler<'process'> {
  return {
    async perform(step) {
      if (step.do === 'kill' || step.do === 'power') lines?.noteKill(step.nodes)
      await processes.perform(step)
      if (step.do === 'start') await wallClocks?.follow(step.nodes)
      if (step.do === 'kill' && step.reset === true) await traffic.reset(step.nodes)
    },
    measure: (check) => processes.measure(check),
  }
}

function messageRules(proxy: PeerProxy): Handler<'messages'> {
  return {
    perform: (step) => proxy.setRules(step.rules),
    async measure(check) {
      const { rules } = await proxy.state()
      return { holds: JSON.stringify(rules) === JSON.stringify(check.rules), detail: { rules: rules.length } }
    },
  }
}

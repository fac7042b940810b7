/** Creates the network of a cluster, gives each node its address, and connects this machine and the peer proxy to it. */
import { networkInterfaces } from 'node:os'
import type Docker from 'dockerode'
import type { ClusterLayout, ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import { hasVendorSettings } from '../../core/configuration.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { nodeNames } from '../../core/node-names.ts'
import type { Engine } from './engine/engine.ts'
import type { Labels } from './labels.ts'
import { openWay, type Way } from './routes.ts'
import { ADDRESS_RANGE, addressIn, addressRange, freeSubnets, gatewayOf } from './subnets.ts'

export type NetworkOptions = Pick<ClusterLayout, 'run' | 'settings' | 'wantsBriefLogs'> & {
  readonly version: string
  readonly nodes: number
  readonly onProgress?: (text: string) => void
}

export type ClusterNetwork = {
  readonly layout: ClusterLayout
  readonly way: Way
  readonly proxy: PeerProxy | undefined
}

/** `network` is the engine's id of the network. */
export type EngineNetwork = { readonly network: string; readonly subnet: string }

type Place = EngineNetwork & { readonly labels: Labels; readonly helperImage: string }

/** The caller closes any tunnel and stops the proxy. */
export async function layOutNetwork(
  system: ContainerSystem,
  { run, version, settings, wantsBriefLogs, nodes: count, onProgress }: NetworkOptions,
  engine: Engine,
  { network, subnet, labels, helperImage: image }: Place,
): Promise<ClusterNetwork> {
  const nodes = nodeNames(count).map((name, i) => ({ name, address: addressIn(subnet, i), ...system.roles?.[i] }))
  const addresses = () => nodes.map(({ address }) => address)
  const hasProxy = system.usesPeerProxy?.(settings) === true
  const gateway = gatewayOf(subnet)
  const way = await openWay(engine, { image, labels, network, gateway, addresses, hasProxy, onProgress })
  try {
    const proxy = hasProxy ? await startProxy(system, nodes, way) : undefined
    const layout = { run, version, nodes, settings, ...(wantsBriefLogs && { wantsBriefLogs }) }
    return { layout: { ...layout, ...(proxy && { peerAddresses: proxy.addresses }) }, way, proxy }
  } catch (error) {
    await way.close()
    throw error
  }
}

/** Nodes with the user's configuration get no route out, because that configuration may name production servers. */
export function isIsolated({ configuration }: ContainerSystem, settings: ClusterLayout['settings']): boolean {
  return configuration !== undefined && hasVendorSettings(settings)
}

async function startProxy(
  system: ContainerSystem,
  nodes: readonly NodeAddress[],
  { source, tunnel }: Way,
): Promise<PeerProxy | undefined> {
  return system.startPeerProxy?.({ nodes, listenAddress: source, ...(tunnel && { tunnel }) })
}

/**
 * Creates the run's network and returns its id and subnet. It uses dockerode, since fixed addresses need a subnet and
 * testcontainers cannot set one. Concurrent runs may pick the same subnet. The engine then refuses the later run, which
 * tries the next subnet.
 */
export async function createNetwork(
  docker: Docker,
  name: string,
  labels: Labels,
  reach: 'routed' | 'internal' = 'routed',
): Promise<EngineNetwork> {
  const refusals: string[] = []
  for (const subnet of await requireSubnets(docker)) {
    try {
      const { id } = await docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        CheckDuplicate: true,
        ...(reach === 'internal' && { Internal: true }),
        Labels: { ...labels },
        IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gatewayOf(subnet) }] },
      })
      return { network: id, subnet }
    } catch (error) {
      if (!/overlap|already used/i.test(messageOf(error))) throw error
      refusals.push(messageOf(error))
    }
  }
  throw noSubnet(refusals)
}

/** Returns the subnets that neither the engine nor this machine uses. Throws EnvironmentError NO_SUBNET if there is none. */
export async function requireSubnets(docker: Docker): Promise<readonly string[]> {
  const networks = await docker.listNetworks()
  const ofEngine = networks.flatMap(({ IPAM }) => IPAM?.Config ?? [])
  const ofHost = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, cidr }) => ({ name, address, cidr: cidr ?? '' })),
  )
  const free = freeSubnets([...ofEngine.map(({ Subnet = '' }) => Subnet), ...ofHost.map(({ cidr }) => cidr)])
  if (free.length > 0) return free
  const isBridge = (address: string) => ofEngine.some(({ Gateway }) => Gateway === address)
  const owner = ofHost.find(({ address, cidr }) => !isBridge(address) && freeSubnets([cidr]).length === 0)
  if (owner === undefined) throw noSubnet([])
  const message = `the interface ${owner.name} (${owner.cidr}) leaves no network free in ${addressRange()}`
  throw new EnvironmentError('NO_SUBNET', message, { hint: `It may belong to a VPN. ${ANOTHER_RANGE}` })
}

const ANOTHER_RANGE = `--address-range or ${ADDRESS_RANGE} names another range, such as 100.96.0.0/16.`

function noSubnet(refusals: readonly string[]): EnvironmentError {
  return new EnvironmentError('NO_SUBNET', `no free /24 network is left in ${addressRange()}`, {
    hint: `Remove what killed runs left, of any host: ordeal clean --older-than 2h
It also lists what it does not remove. Networks of others are in: docker network ls
${ANOTHER_RANGE}`,
    facts: { refusals: refusals.slice(0, 5) },
  })
}

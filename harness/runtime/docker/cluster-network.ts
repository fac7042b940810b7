/** Creates the network of a cluster, gives each node its address, and connects this machine and the peer proxy to it. */
import { networkInterfaces } from 'node:os'
import type Docker from 'dockerode'
import type { ClusterLayout, ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { nodeNames } from '../../core/node-names.ts'
import type { Engine } from './engine/engine.ts'
import type { Labels } from './labels.ts'
import { openWay, type Way } from './routes.ts'
import { addressIn, freeSubnets, gatewayOf } from './subnets.ts'

export type NetworkOptions = Pick<ClusterLayout, 'run' | 'settings'> & {
  readonly version: string
  readonly nodes: number
  readonly onProgress?: (text: string) => void
}

export type ClusterNetwork = {
  readonly plan: ClusterLayout
  readonly way: Way
  readonly proxy: PeerProxy | undefined
}

type Place = { readonly name: string; readonly labels: Labels; readonly helperImage: string }

/** The caller closes the way and stops the proxy. It also removes the network, by its labels, even if this call fails. */
export async function makeNetwork(
  system: ContainerSystem,
  { run, version, settings, nodes: count, onProgress }: NetworkOptions,
  engine: Engine,
  { name, labels, helperImage: image }: Place,
): Promise<ClusterNetwork> {
  onProgress?.(`making the network ${name}`)
  const { network, subnet } = await createNetwork(engine.docker, name, labels)
  const nodes = nodeNames(count).map((name, i) => ({ name, address: addressIn(subnet, i), ...system.roles?.[i] }))
  const addresses = () => nodes.map(({ address }) => address)
  const way = await openWay(engine, { image, labels, network, gateway: gatewayOf(subnet), addresses, onProgress })
  try {
    const proxy = system.usesPeerProxy?.(settings) === true ? await startProxy(system, nodes, way) : undefined
    return { plan: { run, version, nodes, settings, ...(proxy && { peerAddresses: proxy.addresses }) }, way, proxy }
  } catch (error) {
    await way.close()
    throw error
  }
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
): Promise<{ readonly network: string; readonly subnet: string }> {
  const refusals: string[] = []
  for (const subnet of freeSubnets(await takenSubnets(docker))) {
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
  throw new EnvironmentError('NO_SUBNET', 'no free /24 network is left in 198.19.0.0/16', {
    hint: `Remove what killed runs left, of any host: ordeal clean --older-than 2h
It also lists what it does not remove. Networks of others are in: docker network ls`,
    facts: { refusals: refusals.slice(0, 5) },
  })
}

async function takenSubnets(docker: Docker): Promise<readonly string[]> {
  const networks = await docker.listNetworks()
  const ofEngine = networks.flatMap(({ IPAM }) => (IPAM?.Config ?? []).map(({ Subnet }) => Subnet ?? ''))
  const ofHost = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  return [...ofEngine, ...ofHost.flatMap(({ cidr }) => cidr ?? [])]
}

/**
 * Starts a system's nodes in containers and hands out the cluster as a run knows it.
 * The parts: node.ts (two containers a node), cluster-ports.ts, readiness.ts, reaper.ts.
 */

import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import type Docker from 'dockerode'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ClusterPlan, ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import type { Settings } from '../../contracts/options.ts'
import type { PeerProxy } from '../../contracts/peer-proxy.ts'
import type { PortName } from '../../contracts/ports.ts'
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.ts'
import { refuseUnknown } from '../../core/nearest.ts'
import { limitsInForce, type NodeLimits } from '../../core/node-limits.ts'
import { nodeNames } from '../../core/node-names.ts'
import { awaitReady } from '../readiness.ts'
import { type AdministeredNodes, Administrator, type Upgrade } from './admin/administrator.ts'
import { undoLater } from './cleanup.ts'
import { clusterPorts } from './cluster-ports.ts'
import { saveContainerLog } from './container-logs.ts'
import { copyFolder } from './copy-folder.ts'
import { connectEngine, type Engine } from './engine/engine.ts'
import { whileAnswering } from './engine/engine-connections.ts'
import { imageTag } from './images/image-tag.ts'
import { requireImage } from './images/images.ts'
import { LINKS_IMAGE } from './images/links-image.ts'
import { packagesIn } from './images/packages.ts'
import { clusterLabels, type Labels } from './labels.ts'
import { createLease, type Lease } from './lease.ts'
import { LimitWatch } from './limit-watch.ts'
import { type DockerNode, type NodeSetting, startNode } from './node.ts'
import { requireSameEngine } from './node-container.ts'
import { type ProcessPort, processPort } from './ports/process-port.ts'
import { removeCluster } from './reaper.ts'
import { assertReachable, routeQuestions } from './routes.ts'
import { requireRunName } from './run-name.ts'
import { serverQuestions } from './server-questions.ts'
import { addressIn, freeSubnets, gatewayOf } from './subnets.ts'
import { systemQuestions } from './system-questions.ts'
import { WallClockPort } from './wall-clock/wall-clock-port.ts'

export type ClusterOptions = {
  /** Of letters, digits, dashes and dots: it names containers, network and volumes. An engine holds one cluster of a name. */
  readonly run: string
  readonly nodes: number
  /** Resolved: every setting of the system is there. */
  readonly settings: Settings
  /** Tag, reference or id of an image that the engine holds. */
  readonly image: string
  /** The same, by the names of roles that have another image. */
  readonly roleImages?: { readonly [role: string]: string }
  readonly version: string
  /** The second version, for the port `version`. */
  readonly upgrade?: Upgrade
  /** What each node may take of the machine; a limit that is absent has its default. */
  readonly limits?: NodeLimits
  /** Ports that faults will need. Only if `wall-clock` or `clock` is named the servers' processes are taken hold of. */
  readonly ports?: readonly PortName[]
  readonly onProgress?: (text: string) => void
  /** Ends the start; what was made is removed. */
  readonly signal?: AbortSignal
  /** For all nodes to be ready; default: that of the system, or 60 s. */
  readonly readyDeadlineMs?: number
}

const OPTIONS: { readonly [name in keyof ClusterOptions]-?: 1 } = {
  run: 1,
  nodes: 1,
  settings: 1,
  image: 1,
  roleImages: 1,
  version: 1,
  upgrade: 1,
  limits: 1,
  ports: 1,
  onProgress: 1,
  signal: 1,
  readyDeadlineMs: 1,
}

const READY_DEADLINE_MS = 60_000
/** Of nodes that are ready. */
const EXAMINE_DEADLINE_MS = 10_000
const FEATURES_DEADLINE_MS = 1_000

/**
 * Resolves when every node answers. Throws EnvironmentError NO_ENGINE, IMAGE_MISSING, RUN_NAME_TAKEN, NODE_NOT_STARTED,
 * NODES_UNREACHABLE, NODE_DIED, WALL_CLOCK_REFUSED or NOT_READY, having removed what it made and nothing else.
 */
export async function startCluster(system: ContainerSystem, options: ClusterOptions): Promise<AsyncCluster> {
  refuseUnknown('startCluster()', options, OPTIONS)
  requireRunName(options.run)
  const engine = await connectEngine()
  const helperImage = imageTag(LINKS_IMAGE)
  const image = await requireImages(engine, options, helperImage)
  const administrator = new Administrator()
  const labels = clusterLabels(options.run)
  const started = Promise.withResolvers<void>()
  let lease: Lease | undefined
  let proxy: PeerProxy | undefined
  let wallClocks: WallClockPort | undefined
  let limits: LimitWatch | undefined
  // What is still being made when a signal comes would escape a removal that does not wait for it.
  const stop = undoLater(async () => {
    await started.promise
    limits?.stop()
    lease?.release()
    try {
      wallClocks?.stop()
      await Promise.all([proxy?.stop(), administrator.stop()])
    } finally {
      await removeWhole(engine, labels)
    }
  }, leftOf(options))
  const make = async (): Promise<Started> => {
    const own = await createLease(engine.docker, helperImage, labels)
    lease = own
    const taken = own.take()
    taken.catch(() => {}) // it is awaited when the proxy is known, which must be stopped then
    const planned = await planNodes(system, options, engine, labels)
    proxy = planned.proxy
    await taken
    const watched = await watchLimits(options, engine, planned.plan)
    limits = watched
    const { nodes, settingOf } = await startNodes(system, options, engine, helperImage, labels, planned.plan)
    await assertReachable(planned.gateway, nodes, routeQuestions(system.clientPort, engine.docker))
    if (options.ports?.some(isClock) === true) wallClocks = await WallClockPort.attach(nodes, options.run)
    return { ...planned, nodes, settingOf, wallClocks, lease: own, limits: watched }
  }
  try {
    const cast = await make().finally(started.resolve)
    const { plan, nodes } = cast
    const cluster = await clusterOf(system, options, engine, cast, image, stop)
    options.onProgress?.(`waiting for ${nodes.map(({ name }) => name).join(', ')} to answer`)
    const ready = awaitReady(plan.nodes, serverQuestions(system, nodes, 'must live'), {
      deadlineMs: options.readyDeadlineMs ?? system.startsWithinMs ?? READY_DEADLINE_MS,
      signal: AbortSignal.any([cast.limits.signal, options.signal].filter((signal) => signal !== undefined)),
      onProgress: options.onProgress,
    })
    await ready
    await system.examine?.(plan, EXAMINE_DEADLINE_MS)
    const versions = { ...cluster.versions, ...(await featuresOf(system, plan)) }
    return await administrator.administer({ ...cluster, versions }, system, cast, options.upgrade)
  } catch (error) {
    await stop().catch(() => {}) // the reason it did not start is the one to tell
    throw error
  }
}

type Planned = { readonly plan: ClusterPlan; readonly gateway: string; readonly proxy: PeerProxy | undefined }
type Started = Planned &
  AdministeredNodes & {
    readonly wallClocks: WallClockPort | undefined
    readonly lease: Lease
    readonly limits: LimitWatch
  }

/** Resolves with the servers' image as the record names it. */
async function requireImages({ docker }: Engine, options: ClusterOptions, helper: string): Promise<string> {
  const images = [options.image, helper, Object.values(options.roleImages ?? {}), options.upgrade?.image ?? []].flat()
  const [id = ''] = await Promise.all(images.map((image) => requireImage(docker, image)))
  return options.image === id ? id : `${options.image} ${id}`
}

/** Both are read by the same functions of a process. */
function isClock(port: PortName): boolean {
  return port === 'wall-clock' || port === 'clock'
}

/** Makes the network, which gives the nodes their addresses, and the proxy between them where the settings ask for it. */
async function planNodes(
  system: ContainerSystem,
  options: ClusterOptions,
  { docker }: Engine,
  labels: Labels,
): Promise<Planned> {
  const prefix = prefixOf(options)
  options.onProgress?.(`making the network ${prefix}`)
  const subnet = await createNetwork(docker, prefix, labels)
  const nodes = nodeNames(options.nodes).map((name, i) => ({
    name,
    address: addressIn(subnet, i),
    ...system.roles?.[i],
  }))
  const { run, version, settings } = options
  const plan: ClusterPlan = { run, version, nodes, settings }
  const gateway = gatewayOf(subnet)
  if (system.usesPeerProxy?.(options.settings) !== true) return { plan, gateway, proxy: undefined }
  // The proxy listens at the gateway, so no other way will do.
  await assertReachable(gateway, [], routeQuestions(system.clientPort, docker))
  const proxy = await system.startPeerProxy?.({ nodes, listenAddress: gateway })
  const told = proxy === undefined ? plan : { ...plan, peerAddresses: proxy.addresses }
  return { plan: told, gateway, proxy }
}

function watchLimits(options: ClusterOptions, { docker }: Engine, { nodes }: ClusterPlan): Promise<LimitWatch> {
  const servers = new Map(nodes.map(({ name }) => [`${prefixOf(options)}-${name}`, name]))
  return LimitWatch.begin(docker, { run: options.run, servers, ...limitsInForce(options.limits) })
}

async function startNodes(
  system: ContainerSystem,
  options: ClusterOptions,
  { docker }: Engine,
  helper: string,
  labels: Labels,
  plan: ClusterPlan,
): Promise<Omit<AdministeredNodes, 'plan'>> {
  const prefix = prefixOf(options)
  const limits = limitsInForce(options.limits)
  const setting = { docker, prefix, labels, network: prefix, nodes: plan.nodes, limits }
  const settingOf = (node: NodeAddress): NodeSetting => ({
    ...setting,
    images: { server: serverImage(options, node), helper },
  })
  options.onProgress?.(`starting ${plan.nodes.length} ${plan.nodes.length === 1 ? 'node' : 'nodes'} of ${system.name}`)
  await requireSameEngine(docker)
  // All settle before a failure is passed on: what still starts would escape the removal.
  const started = await Promise.allSettled(
    plan.nodes.map((node) => {
      options.signal?.throwIfAborted()
      return whileAnswering(
        docker,
        `start ${node.name}`,
        startNode(settingOf(node), node, system.container(plan, node)),
      )
    }),
  )
  const nodes = started.map((result) => {
    if (result.status === 'rejected') throw result.reason
    return result.value
  })
  options.signal?.throwIfAborted()
  return { nodes, settingOf }
}

function serverImage({ image, roleImages }: ClusterOptions, { role = '' }: NodeAddress): string {
  return roleImages?.[role] ?? image
}

function prefixOf({ run }: ClusterOptions): string {
  return `ordeal-${run}`
}

async function removeWhole({ docker }: Engine, labels: Labels): Promise<void> {
  const { failures } = await removeCluster(docker, labels)
  if (failures.length > 0) throw new EnvironmentError('NOT_REMOVED', failures.join('; '))
}

/** What stays when the cluster could not be removed. */
function leftOf(options: ClusterOptions): string {
  return `containers, networks and volumes named ${prefixOf(options)}; remove them with: ordeal clean ${options.run}`
}

async function clusterOf(
  system: ContainerSystem,
  options: ClusterOptions,
  engine: Engine,
  { plan, nodes, gateway, proxy, wallClocks, lease, limits }: Started,
  image: string,
  stop: () => Promise<void>,
): Promise<AsyncCluster> {
  const { raftLog } = system
  const processes = processPort(nodes)
  return {
    nodes: plan.nodes.map(({ name }) => name),
    ports: await clusterPorts(nodes, { gateway, port: system.clientPort }, processes, proxy, wallClocks),
    versions: {
      [system.name]: options.version,
      image,
      ...Object.fromEntries(Object.entries(options.roleImages ?? {}).map(([role, own]) => [`image of ${role}`, own])),
      ...engine.facts,
      ...(wallClocks && { clocks: 'vDSO patched through /proc/PID/mem' }),
    },
    lost: AbortSignal.any([lease.lost, limits.signal]),
    limitsReached: () => limits.reached(),
    open: (name) => system.open(nodeNamed(plan.nodes, name), options.settings),
    ready: (deadlineMs) => awaitReady(plan.nodes, serverQuestions(system, nodes, 'may be dead'), { deadlineMs }),
    ...systemQuestions(system, () => plan.nodes, options.settings),
    ...(proxy && { messages: proxy }),
    ...(raftLog && {
      saveRaftLogs: (directory: string) => saveRaftLogs(nodes, processes, raftLog.path, directory),
    }),
    packages: () => packageLists(nodes, (node) => serverImage({ ...options, image }, node)),
    saveLogs: async (directory) => {
      await Promise.all(nodes.map(({ name, server }) => saveContainerLog(server, join(directory, name, 'server.log'))))
    },
    stop: () =>
      stop().catch((error: unknown) => {
        const say = options.onProgress ?? ((text: string) => process.emitWarning(text))
        say(`not removed: ${leftOf(options)}\n  why: ${messageOf(error)}`)
      }),
  }
}

/** Nodes with the same image have the same packages, so one container of each image is asked. */
async function packageLists(nodes: readonly DockerNode[], imageOf: (node: DockerNode) => string): Promise<string> {
  const containers = new Map(nodes.map((node) => [imageOf(node), node.server]))
  for (const { helper } of nodes.slice(0, 1)) containers.set(imageTag(LINKS_IMAGE), helper)
  const lists = [...containers].map(async ([image, container]) =>
    [`# ${image}`, ...(await packagesIn(container)), ''].join('\n'),
  )
  return (await Promise.all(lists)).join('\n')
}

async function featuresOf(
  { features }: ContainerSystem,
  { nodes: [first] }: ClusterPlan,
): Promise<{ readonly [feature: string]: string }> {
  return first === undefined || features === undefined ? {} : features(first, FEATURES_DEADLINE_MS)
}

function nodeNamed<Node extends NodeAddress>(nodes: readonly Node[], name: string): Node {
  const node = nodes.find((each) => each.name === name)
  if (node === undefined) throw new UsageError('UNKNOWN_NODE', `the cluster has no node '${name}'`)
  return node
}

/**
 * Makes the network of a run. By dockerode, since a network of testcontainers has no subnet, and fixed addresses need
 * one.
 * Returns the subnet. Runs that start at once may reach for the same one: the engine refuses the later one, which then tries the next.
 */
async function createNetwork(docker: Docker, name: string, labels: Labels): Promise<string> {
  const refusals: string[] = []
  for (const subnet of freeSubnets(await takenSubnets(docker))) {
    try {
      await docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        CheckDuplicate: true,
        Labels: { ...labels },
        IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gatewayOf(subnet) }] },
      })
      return subnet
    } catch (error) {
      if (!/overlap/i.test(messageOf(error))) throw error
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

/**
 * Copies of all nodes' Raft logs, taken when every server is dead.
 * Kills all servers at once and copies `path` of each to `directory`/NODE. Resolves with what could not be copied, by node.
 * Rejects only if the servers cannot be killed: their logs would then tell nothing for sure.
 */
async function saveRaftLogs(
  nodes: readonly DockerNode[],
  processes: ProcessPort,
  path: string,
  directory: string,
): Promise<{ readonly [node: string]: string }> {
  const names = nodes.map(({ name }) => name)
  await processes.perform({ port: 'process', do: 'kill', nodes: names })
  const dead = await processes.measure({ port: 'process', nodes: names, state: 'dead' })
  if (!dead.holds) throw new Error(`servers still run: ${JSON.stringify(dead.detail)}`)
  const problems = await Promise.all(
    nodes.map(({ name, server }) =>
      copyFolder(server, path, join(directory, name)).then(
        () => [],
        (error: unknown) => [[name, messageOf(error)] as const],
      ),
    ),
  )
  return Object.fromEntries(problems.flat())
}

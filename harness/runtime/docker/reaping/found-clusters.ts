/**
 * Lists the whole or partial clusters in an engine, and determines whether the process that created each (its maker) is
 * still alive. Containers, networks and volumes without an ordeal label are never included.
 */
import type Docker from 'dockerode'
import { until } from '../../../contracts/until.ts'
import { messageOf } from '../../../core/errors.ts'
import {
  livenessOf,
  lookAt,
  type Machine,
  type PidState,
  type ProcessLife,
  thisMachine,
} from '../../host/process-identity.ts'
import { tolerating } from '../engine/engine-errors.ts'
import {
  ATTACHED_LABEL,
  CLUSTER_LABEL,
  type Labels,
  LEASE_LABEL,
  type Maker,
  MOUNT_LABEL,
  makerOf,
  RUN_LABEL,
  TAGS_LABEL,
} from '../labels.ts'
import { abortMount, removeDiskVolume } from './stale-mounts.ts'

export type EngineObject = {
  readonly name: string
  readonly labels: Labels
  /** The creation time by the engine's clock. */
  readonly createdAtMs: number
  /**
   * Removes the object. It rejects if the engine refuses, with 404 if the object is already gone. `force` also removes
   * a running container.
   */
  readonly remove: (force: boolean) => Promise<unknown>
}
type ContainerObject = EngineObject & { readonly state: string }

/**
 * The state of a cluster's lease, a container that runs as long as the cluster's creator lives (lease.ts). `not taken`
 * means that the container was created but not started: it is new, or its creator died in between. `none` means that an
 * ordeal version without leases made the cluster.
 */
type LeaseState = 'held' | 'not taken' | 'lost' | 'none'

export type FoundCluster = {
  /** An id that is unique to each start of a cluster. */
  readonly id: string
  readonly run: string
  readonly maker: Maker | undefined
  readonly lease: LeaseState
  /** The lease container, if it still exists. */
  readonly leaseContainer: EngineObject | undefined
  /** The cluster's containers, except the lease container. */
  readonly containers: readonly ContainerObject[]
  readonly networks: readonly EngineObject[]
  readonly volumes: readonly EngineObject[]
  /** The creation time of the cluster's oldest remaining object, by the engine's clock. */
  readonly createdAtMs: number
}

/** Returns the clusters that have this label, such as 'ordeal.run' or, with a value, 'ordeal.run=x'. */
export async function findClusters(docker: Docker, label: string = RUN_LABEL): Promise<readonly FoundCluster[]> {
  const ours = { filters: { label: [label] } }
  const [containers, networks, volumes] = await Promise.all([
    listContainers(docker, ours),
    listNetworks(docker, ours),
    listVolumes(docker, ours),
  ])
  const clusters = Map.groupBy([...containers, ...networks, ...volumes], ({ labels }) => clusterOf(labels))
  return [...clusters].map(([id, objects]) => {
    const has = (each: EngineObject): boolean => objects.includes(each)
    return foundCluster(id, objects, containers.filter(has), networks.filter(has), volumes.filter(has))
  })
}

/**
 * The longest wait for a lease container to stop after the process that created it was killed. The engine needs a
 * moment to notice that.
 */
const ENDING_MS = 2_000
const LOOK_AGAIN_MS = 100

/**
 * Returns all clusters in the engine. If a cluster's creator on this machine is dead but its lease container still
 * runs, it first waits up to two seconds for that container to stop.
 */
export async function findSettledClusters(docker: Docker, place: LocalHost): Promise<readonly FoundCluster[]> {
  const isEnding = (cluster: FoundCluster) => cluster.lease === 'held' && makerLiveness(cluster, place) === 'dead'
  let clusters: readonly FoundCluster[] = []
  await until({ withinMs: ENDING_MS, everyMs: LOOK_AGAIN_MS }, async () => {
    clusters = await findClusters(docker)
    return !clusters.some(isEnding)
  })
  return clusters
}

/**
 * Returns the id of the cluster that an object belongs to. Old ordeal versions set no cluster label, so their clusters
 * are identified by run name and creating process.
 */
function clusterOf(labels: Labels): string {
  const { startedAtMs: _, ...maker } = makerOf(labels) ?? { startedAtMs: 0 }
  return labels[CLUSTER_LABEL] ?? JSON.stringify([labels[RUN_LABEL], maker])
}

function foundCluster(
  id: string,
  objects: readonly EngineObject[],
  containers: readonly ContainerObject[],
  networks: readonly EngineObject[],
  volumes: readonly EngineObject[],
): FoundCluster {
  const labels = objects[0]?.labels ?? {}
  const leaseName = labels[LEASE_LABEL]
  const leaseContainer = containers.find(({ name }) => name === leaseName)
  return {
    id,
    run: labels[RUN_LABEL] ?? '',
    maker: makerOf(labels),
    lease: leaseName === undefined ? 'none' : leaseState(leaseContainer),
    leaseContainer,
    containers: containers.filter((each) => each !== leaseContainer),
    networks,
    volumes,
    createdAtMs: Math.min(...objects.map(({ createdAtMs }) => createdAtMs).filter(Number.isFinite)),
  }
}

/**
 * Derives the state of a cluster's lease (lease.ts) from its container. A missing container counts as a lost lease: it
 * is created first and removed first, so the cluster's removal has begun.
 */
function leaseState(container: ContainerObject | undefined): LeaseState {
  if (container === undefined || ['exited', 'dead', 'removing'].includes(container.state)) return 'lost'
  return container.state === 'created' ? 'not taken' : 'held'
}

/**
 * The ownership state of a cluster:
 * - `in use`: the process that created it is alive.
 * - `left behind`: that process is dead. `isOwn` is true if it ran on this machine.
 * - `unknown`: there is no evidence either way.
 */
export type Ownership =
  | { readonly state: 'in use' | 'unknown' }
  | { readonly state: 'left behind'; readonly isOwn: boolean }

/**
 * The local machine and its processes, as used to judge whether a cluster's creator is alive. Tests substitute a fake.
 */
export type LocalHost = {
  readonly machine: Machine
  readonly look: (pid: number) => PidState
  readonly isEngineLocal: boolean
}

export function thisPlace(docker: Docker): LocalHost {
  return { machine: thisMachine(), look: lookAt, isEngineLocal: isLocal(docker) }
}

/**
 * Returns true if the engine is reached through a local socket. A remote engine may be shared by cloned machines, which
 * cannot be distinguished.
 */
function isLocal({ modem }: Docker): boolean {
  return (modem as { readonly socketPath?: unknown }).socketPath !== undefined
}

export function standingOf(cluster: FoundCluster, place: LocalHost): Ownership {
  if (cluster.lease === 'held') return { state: 'in use' }
  const liveness = makerLiveness(cluster, place)
  if (liveness === 'alive') return { state: 'in use' }
  if (liveness !== 'dead' && cluster.lease === 'none') return { state: 'unknown' }
  return { state: 'left behind', isOwn: liveness === 'dead' }
}

function makerLiveness({ maker, containers }: FoundCluster, { machine, look, isEngineLocal }: LocalHost): ProcessLife {
  if (maker === undefined || !isEngineLocal) return 'elsewhere'
  const liveness = livenessOf(maker, maker.startedAtMs, machine, look)
  // If the creator seems to have died in an earlier boot but its containers still run, treat it as being on another
  // machine. No container survives a reboot, so the engine must be behind a forwarded socket.
  const isRunning = containers.some(({ state }) => state === 'running' || state === 'paused')
  return liveness === 'dead' && maker.boot !== machine.boot && isRunning ? 'elsewhere' : liveness
}

type Ours = { readonly filters: { readonly label: string[] } }

async function listContainers(docker: Docker, ours: Ours): Promise<readonly ContainerObject[]> {
  const containers = await docker.listContainers({ all: true, ...ours })
  return containers.map(({ Id, Names, Labels, State, Created }) => ({
    name: (Names[0] ?? Id).replace(/^\//, ''),
    labels: Labels,
    state: State,
    createdAtMs: Created * 1_000,
    remove: async (force) => {
      const container = docker.getContainer(Id)
      if (force && State === 'running' && Labels[ATTACHED_LABEL] !== undefined)
        await container.stop({ t: RULES_SECONDS })
      if (force && State === 'running' && Labels[MOUNT_LABEL] !== undefined) await abortMount(container)
      return removeContainer(container, force)
    },
  }))
}

/** The time that a helper gets to remove its packet rules from a user's container. */
const RULES_SECONDS = 5

async function removeContainer(container: Docker.Container, force: boolean): Promise<void> {
  try {
    await container.remove({ force, v: true })
  } catch (error) {
    if (!/removal .* in progress/.test(messageOf(error))) throw error
    // Another process is already removing the container. Wait until it is gone, because its volumes cannot be removed
    // before that.
    await container.wait({ condition: 'removed' })
  }
}

async function listNetworks(docker: Docker, ours: Ours): Promise<readonly EngineObject[]> {
  const networks = await docker.listNetworks(ours)
  return networks.map(({ Id, Name, Labels, Created }) => ({
    name: Name,
    labels: Labels ?? {},
    createdAtMs: Date.parse(Created),
    remove: async () => {
      for (const tag of Labels?.[TAGS_LABEL]?.match(/[^,]+/g) ?? []) await removeTag(docker, tag)
      await removeNetwork(docker.getNetwork(Id))
    },
  }))
}

/** A container of the user's may have joined the network. It is disconnected, and keeps running. */
async function removeNetwork(network: Docker.Network): Promise<void> {
  try {
    await network.remove()
  } catch (error) {
    const guests = Object.keys((await network.inspect().catch(() => undefined))?.Containers ?? {})
    if (guests.length === 0) throw error
    for (const Container of guests) await network.disconnect({ Container, Force: true })
    await network.remove()
  }
}

/** The image's parents stay, because they are the cache that makes the next build quick. */
function removeTag(docker: Docker, tag: string): Promise<unknown> {
  return tolerating([404], docker.getImage(tag).remove({ force: true, noprune: true }))
}

async function listVolumes(docker: Docker, ours: Ours): Promise<readonly EngineObject[]> {
  const { Volumes } = await docker.listVolumes(ours)
  return (Volumes ?? []).map((volume) => ({
    name: volume.Name,
    labels: volume.Labels ?? {},
    createdAtMs: Date.parse('CreatedAt' in volume ? String(volume.CreatedAt) : ''),
    remove: () => {
      const image = volume.Labels?.[MOUNT_LABEL]
      return image === undefined ? docker.getVolume(volume.Name).remove() : removeDiskVolume(docker, volume.Name, image)
    },
  }))
}

/**
 * Removes clusters from the engine: first containers, then networks, then volumes. A run removes its own cluster, and
 * the next run on the same machine removes what a killed run left. Ryuk, the reaper of testcontainers, is disabled
 * because it needs an image pull and does not know networks and volumes created through dockerode.
 */
import type Docker from 'dockerode'
import { messageOf } from '../../../core/errors.ts'
import { removeDeadFolders } from '../../host/temporary-folders.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { CLUSTER_LABEL, type Labels } from '../labels.ts'
import {
  type EngineObject,
  type FoundCluster,
  findClusters,
  findSettledClusters,
  standingOf,
  thisPlace,
} from './found-clusters.ts'

/** The names of the removed objects, and a message for each object that could not be removed. */
export type Removed = {
  readonly containers: readonly string[]
  readonly networks: readonly string[]
  readonly volumes: readonly string[]
  /** The temporary folders that were removed on this machine. */
  readonly folders: readonly string[]
  readonly failures: readonly string[]
}

/**
 * Removes the clusters and temporary folders that dead processes on this machine left. Failures on single objects are
 * returned, not thrown.
 */
export async function reap(docker: Docker): Promise<Removed> {
  const place = thisPlace(docker)
  const removedFolders = removeDeadFolders()
  const clusters = await findSettledClusters(docker, place)
  const isOwnAndDead = (cluster: FoundCluster): boolean => {
    const standing = standingOf(cluster, place)
    return standing.state === 'left behind' && standing.isOwn
  }
  const removed = await removeClusters(clusters.filter(isOwnAndDead), 'if left behind')
  const { folders, failures } = await removedFolders
  return { ...removed, folders, failures: [...removed.failures, ...failures] }
}

/** Removes the cluster with these labels, even if it is in use. Failures on single objects are returned, not thrown. */
export async function removeCluster(docker: Docker, labels: Labels): Promise<Removed> {
  return removeClusters(await findClusters(docker, `${CLUSTER_LABEL}=${labels[CLUSTER_LABEL]}`), 'always')
}

/**
 * Removes these clusters. With `if left behind`, a cluster is kept whole if its creator has taken the lease again
 * meanwhile.
 */
export async function removeClusters(
  clusters: readonly FoundCluster[],
  when: 'always' | 'if left behind',
): Promise<Removed> {
  const failures: string[] = []
  const gone = new Set<EngineObject>()
  const removeAll = async (objects: readonly EngineObject[], force: boolean): Promise<readonly string[]> => {
    const neededByOthers: { readonly object: EngineObject; readonly failure: string }[] = []
    const removed = await Promise.all(
      objects.map(async (object) => {
        try {
          await object.remove(force)
          gone.add(object)
          return [object.name]
        } catch (error) {
          const failure = `${object.name}: ${messageOf(error)}`
          if (statusOf(error) === 404) gone.add(object)
          else if (failure.includes('has dependent containers')) neededByOthers.push({ object, failure })
          else failures.push(failure)
          return []
        }
      }),
    )
    // Podman removes a container only after those that share its namespaces, so it gets another try once they are gone.
    const left = neededByOthers.map(({ object }) => object)
    if (left.length < objects.length) return [...removed.flat(), ...(await removeAll(left, force))]
    failures.push(...neededByOthers.map(({ failure }) => failure))
    return removed.flat()
  }
  const leases = clusters.flatMap(({ leaseContainer }) => leaseContainer ?? [])
  // Remove the lease containers first and without `force`. The engine refuses that for one that its creator has started
  // again, and that cluster is then kept.
  const lost = when === 'always' ? [] : await removeAll(leases, false)
  const doomed = clusters.filter(
    ({ leaseContainer }) => when === 'always' || leaseContainer === undefined || gone.has(leaseContainer),
  )
  const others = doomed.flatMap((cluster) => cluster.containers)
  const containers = await removeAll(when === 'always' ? [...leases, ...others] : others, true)
  const networks = await removeAll(
    doomed.flatMap((cluster) => cluster.networks),
    true,
  )
  const volumes = await removeAll(
    doomed.flatMap((cluster) => cluster.volumes),
    true,
  )
  return {
    containers: [...lost, ...containers].sort(),
    networks: networks.toSorted(),
    volumes: volumes.toSorted(),
    folders: [],
    failures,
  }
}

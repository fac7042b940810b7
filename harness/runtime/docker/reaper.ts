/**
 * Removes clusters from the engine: containers, then the networks they are on, then their volumes. A run removes its own; what
 * a killed one left is removed at the start of the next run on the same machine. Ryuk, the reaper of testcontainers, is off: it
 * is an image to be pulled, and it knows nothing of networks and volumes made through dockerode.
 */
import type Docker from 'dockerode'
import { messageOf } from '../../core/errors.ts'
import { statusOf } from './engine/engine-errors.ts'
import {
  type EngineObject,
  type FoundCluster,
  findClusters,
  findSettledClusters,
  standingOf,
  thisPlace,
} from './found-clusters.ts'
import { CLUSTER_LABEL, type Labels } from './labels.ts'
import { removeDeadFolders } from './temporary-folders.ts'

/** Names of what was removed, and sentences on what could not be. */
export type Removed = {
  readonly containers: readonly string[]
  readonly networks: readonly string[]
  readonly volumes: readonly string[]
  /** Temporary ones of this machine. */
  readonly folders: readonly string[]
  readonly failures: readonly string[]
}

/** Removes what dead processes of this machine left, temporary folders too. Never rejects for a single thing. */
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

/** Removes what was made with these very labels, in use or not. Never rejects for a single thing. */
export async function removeCluster(docker: Docker, labels: Labels): Promise<Removed> {
  return removeClusters(await findClusters(docker, `${CLUSTER_LABEL}=${labels[CLUSTER_LABEL]}`), 'always')
}

/** `if left behind`: a cluster whose maker has come back in the meantime stays whole. */
export async function removeClusters(
  clusters: readonly FoundCluster[],
  when: 'always' | 'if left behind',
): Promise<Removed> {
  const failures: string[] = []
  const gone = new Set<EngineObject>()
  const removeAll = async (objects: readonly EngineObject[], force: boolean): Promise<readonly string[]> => {
    const removed = await Promise.all(
      objects.map(async (object) => {
        try {
          await object.remove(force)
          gone.add(object)
          return [object.name]
        } catch (error) {
          if (statusOf(error) === 404) gone.add(object)
          else failures.push(`${object.name}: ${reasonOf(error)}`)
          return []
        }
      }),
    )
    return removed.flat()
  }
  const leases = clusters.flatMap(({ leaseContainer }) => leaseContainer ?? [])
  // Without force the engine refuses to remove the container of a lease that is held again.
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

/** In the engine's own words, without what dockerode puts before them. */
function reasonOf(error: unknown): string {
  return messageOf(error)
    .replace(/^\(HTTP code \d+\) .*? - /, '')
    .trim()
}

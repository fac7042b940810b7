/** Decides which clusters in the engine `ordeal clean` may remove. */

import { realpathSync } from 'node:fs'
import { basename } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { UsageError } from '../../core/errors.ts'
import type { Engine } from '../../runtime/docker/engine/engine.ts'
import { processOf } from '../../runtime/docker/labels.ts'
import {
  type FoundCluster,
  findSettledClusters,
  type LocalHost,
  type Ownership,
  standingOf,
} from '../../runtime/docker/reaping/found-clusters.ts'
import type { Observer } from '../observer.ts'

type Docker = Engine['docker']

/**
 * The time to wait before a cluster counts as abandoned. A process proves that it is alive by holding a connection to
 * the engine (its lease), and restores a broken one within half a second.
 */
const RECONNECTED_MS = 2_000

/**
 * A process connects to its cluster's lease container right after creating it, to prove that it is alive. If it has not
 * connected after this time, it is assumed to have died.
 */
const TAKEN_MS = 60_000

/** The clusters that `ordeal clean` will remove, and a message for each cluster that it leaves alone. */
export type Choice = { readonly chosen: readonly FoundCluster[]; readonly skipped: readonly string[] }

/** Chooses the clusters that dead processes of this machine left behind. */
export function chooseOwn(clusters: readonly FoundCluster[], place: LocalHost): Choice {
  return choose(clusters, (cluster) => {
    const standing = standingOf(cluster, place)
    if (standing.state === 'left behind' && standing.isOwn) return undefined
    return whyNot(cluster, standing)
  })
}

/** Chooses the clusters that dead processes of any host left behind, if they were created more than `least.ms` ago. */
export async function chooseOlder(
  docker: Docker,
  first: readonly FoundCluster[],
  place: LocalHost,
  least: { readonly typed: string; readonly ms: number },
  observer: Observer,
): Promise<Choice> {
  const { SystemTime } = (await docker.info()) as { readonly SystemTime?: string }
  const nowMs = Date.parse(SystemTime ?? '') || Date.now()
  const isLeft = (cluster: FoundCluster): boolean => standingOf(cluster, place).state === 'left behind'
  const leftBefore = new Set(first.filter(isLeft).map(({ id }) => id))
  if (leftBefore.size > 0) {
    observer.onMessage?.('checking for 2 s whether the makers of left runs connect again')
    await later(RECONNECTED_MS)
  }
  const clusters = leftBefore.size > 0 ? await findSettledClusters(docker, place) : first
  return choose(clusters, (cluster) => {
    const standing = standingOf(cluster, place)
    if (standing.state !== 'left behind') return whyNot(cluster, standing)
    if (!leftBefore.has(cluster.id)) return `it may be in use by ${makerOf(cluster)}, whose connection just broke`
    const ageMs = nowMs - cluster.createdAtMs
    if (cluster.lease === 'not taken' && ageMs < TAKEN_MS) return `it may be starting, by ${makerOf(cluster)}`
    return ageMs > least.ms ? undefined : `left behind by ${makerOf(cluster)}, but started less than ${least.typed} ago`
  })
}

function choose(clusters: readonly FoundCluster[], whySkip: (cluster: FoundCluster) => string | undefined): Choice {
  const rows = clusters.map((cluster) => ({ cluster, why: whySkip(cluster) }))
  return {
    chosen: rows.flatMap(({ cluster, why }) => (why === undefined ? [cluster] : [])),
    skipped: rows.flatMap(({ cluster, why }) => (why === undefined ? [] : [`${cluster.run}: ${why}`])),
  }
}

function whyNot(cluster: FoundCluster, { state }: Ownership): string {
  if (state === 'in use') return `in use by ${makerOf(cluster)}`
  const command = `To remove it: ordeal clean ${cluster.run}`
  if (state === 'left behind') return `left behind by ${makerOf(cluster)}. ${command}`
  return `it may be in use by ${makerOf(cluster)}: it has no lease, so ordeal cannot know. ${command}`
}

function makerOf({ maker }: FoundCluster): string {
  return maker === undefined ? 'an unknown process' : processOf(maker)
}

/**
 * Chooses the clusters that the user named. A name that matches several runs is refused, because some may be in use.
 */
export function chooseNamed(clusters: readonly FoundCluster[], names: readonly string[]): Choice {
  const found = names.map((typed) => {
    const name = nameFrom(typed)
    const exact = clusters.filter(({ run }) => run === name)
    const chosen = exact.length > 0 ? exact : clusters.filter((cluster) => isNamed(cluster, name))
    const runs = [...new Set(chosen.map(({ run }) => run))]
    if (runs.length > 1) {
      throw new UsageError('WHICH_RUN', `'${typed}' fits several runs: ${runs.join(', ')}`, {
        hint: 'Give the whole names of those that shall be removed.',
        facts: { typed, runs },
      })
    }
    return { typed, chosen }
  })
  const there = [...new Set(clusters.map(({ run }) => run))].join(', ') || 'none'
  return {
    chosen: [...new Set(found.flatMap(({ chosen }) => chosen))],
    skipped: found.flatMap(({ typed, chosen }) =>
      chosen.length > 0 ? [] : [`${typed}: the engine holds nothing of such a run. Runs that it holds: ${there}`],
    ),
  }
}

/**
 * Returns the name of the run that the user meant. A path, or a link such as runs/latest, stands for its folder's name.
 */
function nameFrom(typed: string): string {
  if (!typed.includes('/')) return typed
  try {
    return basename(realpathSync(typed))
  } catch {
    return basename(typed) // The path does not exist here, so use its last part as the run's name.
  }
}

/**
 * Returns true if the name is that of the cluster's run folder, or of one of its containers, networks or volumes. A
 * cluster is named after its folder, a process id and a random suffix (startServers in runtime/start.ts).
 */
function isNamed({ run, containers, leaseContainer, networks, volumes }: FoundCluster, name: string): boolean {
  if (run.startsWith(`${name}-`) && /^-\d+-[0-9a-f]{4}$/.test(run.slice(name.length))) return true
  const objects = [...containers, ...networks, ...volumes, ...(leaseContainer === undefined ? [] : [leaseContainer])]
  return name === `ordeal-${run}` || objects.some((object) => object.name === name)
}

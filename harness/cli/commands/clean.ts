/** `ordeal clean`: removes what runs left in the engine and in the folder for temporary files. */
import { realpathSync } from 'node:fs'
import { basename } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { table } from '../../../reports/text/table.ts'
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import {
  type FoundCluster,
  findSettledClusters,
  type Place,
  type Standing,
  standingOf,
  thisPlace,
} from '../../runtime/docker/found-clusters.ts'
import { findUnusedImages } from '../../runtime/docker/images/unused-images.ts'
import { processOf } from '../../runtime/docker/labels.ts'
import { removeClusters } from '../../runtime/docker/reaper.ts'
import { removeDeadFolders } from '../../runtime/docker/temporary-folders.ts'
import { duration } from '../../scenario/option-values.ts'
import { EXIT } from '../exit-codes.ts'
import { print, say } from '../terminal/output.ts'
import { imageRows } from './images.ts'

type Docker = Awaited<ReturnType<typeof connectEngine>>['docker']

export type CleanOptions = { readonly all?: boolean; readonly olderThan?: string; readonly images?: boolean }

/** A maker whose connection broke makes it again within half a second; a lease is lost if it still is after this. */
const RECONNECTED_MS = 2_000
/** A lease is taken as soon as it is created; one that is not taken after this time belongs to a process that died in between. */
const TAKEN_MS = 60_000

/** Clusters to be removed, and lines on the others. */
type Choice = { readonly chosen: readonly FoundCluster[]; readonly skipped: readonly string[] }

export async function clean(runs: readonly string[], options: CleanOptions): Promise<number> {
  const { all = false, olderThan, images = false } = options
  if ([runs.length > 0, all, olderThan !== undefined].filter(Boolean).length > 1)
    throw new UsageError('WHICH_RUNS', 'give names of runs, --older-than or --all, but only one of them')
  const least = olderThan === undefined ? undefined : { typed: olderThan, ms: duration('older-than', olderThan) }

  const { folders, failures } = await removeDeadFolders()
  for (const folder of folders) print(`removed ${folder}\n`)
  const { docker } = await connectEngine()
  const place = thisPlace(docker)
  const clusters = await findSettledClusters(docker, place)
  let choice: Choice
  if (all) choice = { chosen: clusters, skipped: [] }
  else if (runs.length > 0) choice = chooseNamed(clusters, runs)
  else if (least === undefined) choice = chooseOwn(clusters, place)
  else choice = await chooseOlder(docker, clusters, place, least)

  const removed = await removeClusters(choice.chosen, all || runs.length > 0 ? 'always' : 'if left behind')
  const { containers, networks, volumes } = removed
  for (const name of [...containers, ...networks, ...volumes]) print(`removed ${name}\n`)
  for (const line of choice.skipped) print(`skipped ${line}\n`)
  const removedFromEngine = `${containers.length} containers, ${networks.length} networks, ${volumes.length} volumes`
  print(`${removedFromEngine} and ${folders.length} temporary folders removed\n`)
  const imageFailures = images ? await removeUnusedImages(docker) : []
  endWith([...failures, ...removed.failures, ...imageFailures])
  return EXIT.valid
}

function endWith(failures: readonly string[]): void {
  if (failures.length === 0) return
  for (const failure of failures) say(`not removed: ${failure}`)
  throw new EnvironmentError(
    'NOT_CLEAN',
    `${failures.length === 1 ? '1 item' : `${failures.length} items`} could not be removed`,
    {
      hint: 'The lines above say why.',
      facts: { failures },
    },
  )
}

/** What dead processes of this machine left. */
function chooseOwn(clusters: readonly FoundCluster[], place: Place): Choice {
  return choose(clusters, (cluster) => {
    const standing = standingOf(cluster, place)
    if (standing.state === 'left behind' && standing.isOwn) return undefined
    return whyNot(cluster, standing)
  })
}

/** What dead processes of any host left that started longer ago than this. */
async function chooseOlder(
  docker: Docker,
  first: readonly FoundCluster[],
  place: Place,
  least: { readonly typed: string; readonly ms: number },
): Promise<Choice> {
  const { SystemTime } = (await docker.info()) as { readonly SystemTime?: string }
  const nowMs = Date.parse(SystemTime ?? '') || Date.now()
  const isLeft = (cluster: FoundCluster): boolean => standingOf(cluster, place).state === 'left behind'
  const leftBefore = new Set(first.filter(isLeft).map(({ id }) => id))
  if (leftBefore.size > 0) {
    say('checking for 2 s whether the makers of left runs connect again')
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

function whyNot(cluster: FoundCluster, { state }: Standing): string {
  if (state === 'in use') return `in use by ${makerOf(cluster)}`
  const command = `To remove it: ordeal clean ${cluster.run}`
  if (state === 'left behind') return `left behind by ${makerOf(cluster)}. ${command}`
  return `it may be in use by ${makerOf(cluster)}: it has no lease, so ordeal cannot know. ${command}`
}

function makerOf({ maker }: FoundCluster): string {
  return maker === undefined ? 'an unknown process' : processOf(maker)
}

/** Clusters by what a person typed. A name that fits several runs is refused: the others may be in use. */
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

/** A path, also that of a link such as runs/latest, stands for the name of its folder. */
function nameFrom(typed: string): string {
  if (!typed.includes('/')) return typed
  try {
    return basename(realpathSync(typed))
  } catch {
    return basename(typed) // removed, or on another machine
  }
}

/** The folder's name is followed by the process number and a random part; see startContainers in runtime/start.ts. */
function isNamed({ run, containers, leaseContainer, networks, volumes }: FoundCluster, name: string): boolean {
  if (run.startsWith(`${name}-`) && /^-\d+-[0-9a-f]{4}$/.test(run.slice(name.length))) return true
  const objects = [...containers, ...networks, ...volumes, ...(leaseContainer === undefined ? [] : [leaseContainer])]
  return name === `ordeal-${run}` || objects.some((object) => object.name === name)
}

const MB = 1e6
const UNTAGGED = 'build stage, or replaced by a newer build'

/**
 * `ordeal clean --images`: lists the images of ordeal that no container uses, and removes them.
 * Resolves with sentences on what could not be removed.
 */
async function removeUnusedImages(docker: Docker): Promise<readonly string[]> {
  const images = await findUnusedImages(docker)
  if (images.length === 0) {
    print('no images of ordeal are unused\n')
    return []
  }
  print('images that no container uses:\n')
  print(table(images.map(({ name, isTagged, sizeBytes }) => [name, megabytes(sizeBytes), isTagged ? '' : UNTAGGED])))
  const failures: string[] = []
  const removed = new Set<string>()
  // One after the other: an image goes before the one that it was built on.
  for (const { name, remove } of images) {
    try {
      await remove()
      removed.add(name)
    } catch (error) {
      failures.push(`${name}: ${messageOf(error)}`)
    }
  }
  print(`${removed.size} images removed\n`)
  const current = (await imageRows(docker)).filter(({ tag }) => removed.has(tag)).map(({ name }) => name)
  if (current.length > 0)
    print(`to build those again that this version uses: ordeal images build ${current.join(' ')}\n`)
  return failures
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / MB)} MB`
}

/** `ordeal clean` removes what runs left behind in the container engine and in the folder for temporary files. */

import { table } from '../../../reports/text/table.ts'
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.ts'
import { duration } from '../../core/option-values.ts'
import { type Choice, chooseNamed, chooseOlder, chooseOwn } from '../../execute/machine/choose-clusters.ts'
import { imageRows } from '../../execute/machine/image-recipes.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { connectEngine } from '../../runtime/docker/engine/engine.ts'
import { findUnusedImages } from '../../runtime/docker/images/unused-images.ts'
import { findSettledClusters, thisPlace } from '../../runtime/docker/reaping/found-clusters.ts'
import { removeClusters } from '../../runtime/docker/reaping/reaper.ts'
import { removeDeadFolders } from '../../runtime/host/temporary-folders.ts'
import { EXIT } from '../exit-codes.ts'
import { MESSAGES, print, printMessage } from '../terminal/output.ts'

type Docker = Awaited<ReturnType<typeof connectEngine>>['docker']

export type CleanOptions = { readonly all?: boolean; readonly olderThan?: string; readonly images?: boolean }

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
  else choice = await chooseOlder(docker, clusters, place, least, MESSAGES)

  const removed = await removeClusters(choice.chosen, all || runs.length > 0 ? 'always' : 'if left behind')
  const { containers, networks, volumes } = removed
  for (const name of [...containers, ...networks, ...volumes]) print(`removed ${name}\n`)
  for (const line of choice.skipped) print(`skipped ${pasteable(line)}\n`)
  const removedFromEngine = `${containers.length} containers, ${networks.length} networks, ${volumes.length} volumes`
  print(`${removedFromEngine} and ${folders.length} temporary folders removed\n`)
  const imageFailures = images ? await removeUnusedImages(docker) : []
  endWith([...failures, ...removed.failures, ...imageFailures])
  return EXIT.valid
}

function endWith(failures: readonly string[]): void {
  if (failures.length === 0) return
  for (const failure of failures) printMessage(`not removed: ${failure}`)
  throw new EnvironmentError(
    'NOT_CLEAN',
    `${failures.length === 1 ? '1 item' : `${failures.length} items`} could not be removed`,
    {
      hint: 'The lines above say why.',
      facts: { failures },
    },
  )
}

const MB = 1e6
const UNTAGGED = 'build stage, or replaced by a newer build'

/**
 * Lists and removes the images of ordeal that no container uses. Resolves with a line for each image that could not be
 * removed.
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
  // The images are removed in order, because an image must go before the image that it was built on.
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
  if (current.length > 0) print(`the next run that needs one of these gets it again: ${current.join(' ')}\n`)
  return failures
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / MB)} MB`
}

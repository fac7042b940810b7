/**
 * Lists the packages in an image with their versions: Debian's packages, and any that its recipe lists in a file, such
 * as Go modules or jars.
 */
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type Docker from 'dockerode'
import { extract } from 'tar-stream'
import { ownIdentity } from '../../host/process-identity.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { runLabels } from '../labels.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { withContainer } from '../with-container.ts'

/** The path at which a recipe may list further packages, with one `NAME VERSION` per line. */
const LIST_OF_RECIPE = '/usr/share/ordeal/packages.txt'
const LIST_OF_DEBIAN = '/var/lib/dpkg/status'

/**
 * Returns the container's packages as sorted `NAME VERSION` lines, or none if the image has no list. The container need
 * not be running.
 */
export async function packagesIn(container: Docker.Container): Promise<readonly string[]> {
  const listed = (await textIn(container, LIST_OF_RECIPE)).split('\n').filter((line) => line.trim() !== '')
  return [...listed, ...debianPackages(await textIn(container, LIST_OF_DEBIAN))].sort()
}

/** Returns an image's packages, by creating a temporary container that is never started. */
export async function packagesOf(docker: Docker, image: string): Promise<readonly string[]> {
  const Labels = runLabels('images', ownIdentity(), new Date().toISOString())
  // `Cmd` is a placeholder that never runs. The engine requires a command, and an image built from scratch has none.
  const HostConfig = { ...hostRights(CONTAINER_KINDS.files), NetworkMode: 'none' }
  return withContainer(docker, 'packages', { Image: image, Cmd: ['none'], Labels, HostConfig }, packagesIn)
}

/**
 * Parses the installed packages from dpkg's status file, which has one paragraph per package, including removed ones
 * (dpkg-query(1)).
 */
export function debianPackages(status: string): readonly string[] {
  return status.split('\n\n').flatMap((paragraph) => {
    const field = (name: string): string => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)?.[1] ?? ''
    return field('Status').endsWith(' installed') ? [`${field('Package')} ${field('Version')}`] : []
  })
}

/**
 * Returns the differences between two package lists as `NAME OLD -> NEW`, `NAME VERSION added` or `NAME VERSION
 * removed`.
 */
export function packageChanges(before: readonly string[], after: readonly string[]): readonly string[] {
  const old = new Map(before.map(nameAndVersion))
  const now = new Map(after.map(nameAndVersion))
  return [...new Set([...old.keys(), ...now.keys()])].sort().flatMap((name) => {
    const [from, to] = [old.get(name), now.get(name)]
    if (from === to) return []
    if (from === undefined) return [`${name} ${to} added`]
    return [to === undefined ? `${name} ${from} removed` : `${name} ${from} -> ${to}`]
  })
}

function nameAndVersion(line: string): readonly [name: string, version: string] {
  const at = line.indexOf(' ')
  return at < 0 ? [line, ''] : [line.slice(0, at), line.slice(at + 1)]
}

/** Returns the text of a file in the container, or an empty string if the file does not exist. */
export async function textIn(container: Docker.Container, path: string): Promise<string> {
  let archive: Readable
  try {
    archive = (await container.getArchive({ path })) as unknown as Readable
  } catch (error) {
    if (statusOf(error) === 404) return ''
    throw error
  }
  const entries = extract()
  archive.on('error', (error) => entries.destroy(error))
  archive.pipe(entries)
  let all = ''
  for await (const entry of entries) all += await text(entry as unknown as AsyncIterable<Buffer>)
  return all
}

/**
 * Names and versions of what an image was made from: Debian's packages, and what its recipe lists in a file of its own, such
 * as Go modules or jars.
 */
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type Docker from 'dockerode'
import { extract } from 'tar-stream'
import { statusOf } from '../engine/engine-errors.ts'
import { runLabels } from '../labels.ts'
import { ownIdentity } from '../process-identity.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { withContainer } from '../with-container.ts'

/** A recipe may put a file here, with one `NAME VERSION` a line. */
const LIST_OF_RECIPE = '/usr/share/ordeal/packages.txt'
const LIST_OF_DEBIAN = '/var/lib/dpkg/status'

/** `NAME VERSION`, sorted; none where the image has no list. The container may be dead, or never have run. */
export async function packagesIn(container: Docker.Container): Promise<readonly string[]> {
  const listed = (await textIn(container, LIST_OF_RECIPE)).split('\n').filter((line) => line.trim() !== '')
  return [...listed, ...debianPackages(await textIn(container, LIST_OF_DEBIAN))].sort()
}

/** The same of an image that has no container: one is made, which never runs. */
export async function packagesOf(docker: Docker, image: string): Promise<readonly string[]> {
  const Labels = runLabels('images', ownIdentity(), new Date().toISOString())
  // An image from scratch has no command, and the engine asks for one.
  const HostConfig = { ...hostRights(CONTAINER_KINDS.files), NetworkMode: 'none' }
  return withContainer(docker, 'packages', { Image: image, Cmd: ['none'], Labels, HostConfig }, packagesIn)
}

/** From the text of dpkg's status file: one paragraph a package, also of those that were removed (dpkg-query(1)). */
export function debianPackages(status: string): readonly string[] {
  return status.split('\n\n').flatMap((paragraph) => {
    const field = (name: string): string => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)?.[1] ?? ''
    return field('Status').endsWith(' installed') ? [`${field('Package')} ${field('Version')}`] : []
  })
}

/** What differs between two lists: `NAME OLD -> NEW`, `NAME VERSION added` or `removed`. */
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

/** Of a file in the container; empty if it has none. */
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

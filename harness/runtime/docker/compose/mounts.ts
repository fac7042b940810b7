/**
 * Gives a project private copies of the files that it may write to. A copy is a volume, so it is removed with the
 * project. Mounts whose paths overlap use one copy, and so still see each other's writes.
 */

import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import type { Labels } from '../labels.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { runOnce } from '../run-once.ts'
import { isWithin } from '../search/places.ts'
import { type ComposeConfig, type ComposeMount, escaped, unescaped } from './project-config.ts'

export type MountCopy = {
  readonly source: string
  readonly kind: 'folder' | 'file' | 'missing'
  /** The volume's key under `volumes` in the compose file. */
  readonly volume: string
  /** The volume's folder on the engine's machine, once the copy has been made. */
  readonly folder?: string
}

/** These folders belong to the kernel or the engine. They cannot be copied, and are mounted read-only. */
const OF_THE_MACHINE = /^\/(proc|sys|dev|(usr\/)?lib\/modules|var\/lib\/(docker|containers))(\/|$)/
const COPY_MS = 300_000

/** Returns the outermost mounted paths in which a service may write, or in which the engine would create a folder. */
export function copiesOf({ services }: ComposeConfig): readonly MountCopy[] {
  const binds = Object.values(services)
    .flatMap(({ volumes = [] }) => volumes.filter(({ type }) => type === 'bind'))
    .map((mount) => ({ path: pathOf(mount), isReadOnly: mount.read_only === true }))
    .filter(({ path }) => !OF_THE_MACHINE.test(path))
  const written = binds.filter(({ path, isReadOnly }) => !isReadOnly || !existsSync(path))
  const paths = [...new Set(binds.map(({ path }) => path))]
  return paths
    .filter((path) => !paths.some((outer) => outer !== path && isWithin(path, outer)))
    .filter((outer) => written.some(({ path }) => isWithin(path, outer)))
    .map((source, i) => ({ source, kind: kindOf(source), volume: `ordeal-copy-${i + 1}` }))
}

export function copyFor(mount: ComposeMount, copies: readonly MountCopy[]): MountCopy | undefined {
  return mount.type === 'bind' ? copies.find(({ source }) => isWithin(pathOf(mount), source)) : undefined
}

/** Redirects a mount to its private copy. A bind mount without a copy becomes read-only. */
export function privateMount(mount: ComposeMount, copies: readonly MountCopy[]): ComposeMount {
  const copy = copyFor(mount, copies)
  if (copy === undefined) return mount.type === 'bind' ? { ...mount, read_only: true } : mount
  const { source, kind, volume, folder = '' } = copy
  const kept = { target: mount.target ?? '', ...(mount.read_only && { read_only: true }) }
  const inside = kind === 'file' ? 'file' : relative(source, pathOf(mount))
  if (inside === '') return { ...kept, type: 'volume', source: volume, volume: { nocopy: kind === 'folder' } }
  // Engines before Docker 26 cannot mount a part of a volume.
  return {
    ...kept,
    type: 'bind',
    source: escaped(join(folder, inside)),
    bind: { create_host_path: true },
  }
}

/**
 * Creates and fills the volumes. A container copies the files, because they may belong to a server's user, and must keep
 * that owner. Throws EnvironmentError COMPOSE_FAILED.
 */
export async function makeCopies(
  docker: Docker,
  copies: readonly MountCopy[],
  { name, labels, image }: { readonly name: string; readonly labels: Labels; readonly image: string },
): Promise<readonly MountCopy[]> {
  const made: MountCopy[] = []
  for (const copy of copies) {
    const Name = `${name}_${copy.volume}`
    await docker.createVolume({ Name, Labels: { ...labels } })
    made.push({ ...copy, folder: (await docker.getVolume(Name).inspect()).Mountpoint })
  }
  const filled = copies.filter(({ kind }) => kind !== 'missing')
  if (filled.length === 0) return made
  const Mounts = filled.flatMap(({ source, kind, volume }): Docker.MountSettings[] => [
    { Type: 'bind', Source: source, Target: `/from/${volume}${kind === 'file' ? '/file' : ''}`, ReadOnly: true },
    { Type: 'volume', Source: `${name}_${volume}`, Target: `/to/${volume}` },
  ])
  const { exitCode, stderr } = await runOnce(docker, {
    image,
    labels,
    command: ['sh', '-c', 'cp -a /from/* /to'],
    rights: CONTAINER_KINDS.copy,
    place: { NetworkMode: 'none', Mounts },
    deadlineMs: COPY_MS,
  })
  if (exitCode === 0) return made
  const sources = filled.map(({ source }) => source).join(', ')
  throw new EnvironmentError('COMPOSE_FAILED', `ordeal could not copy ${sources}: ${stderr.split('\n')[0]}`, {
    hint: 'Add :ro to the mounts that the services only read. Those need no copy.',
  })
}

/** Links are resolved, because a link in a copy could otherwise lead a writable mount back to the user's files. */
export function pathOf({ source = '' }: ComposeMount): string {
  const real = (path: string): string =>
    existsSync(path) ? realpathSync(path) : join(real(dirname(path)), basename(path))
  return real(unescaped(source))
}

export function kindOf(path: string): MountCopy['kind'] {
  if (!existsSync(path)) return 'missing'
  return statSync(path).isDirectory() ? 'folder' : 'file'
}

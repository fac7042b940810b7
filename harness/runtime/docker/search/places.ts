/** Decides where the files are that one node, and no other, may have written. */
import type Docker from 'dockerode'

export type Mount = Pick<
  Docker.ContainerInspectInfo['Mounts'][number],
  'Type' | 'Name' | 'Source' | 'Destination' | 'RW'
>

/** A difference between a container's files and its image. The engine also lists every folder above it as modified. */
export type FileChange = { readonly Path: string; readonly Kind: number }
const [MODIFIED, ADDED] = [0, 1]

export type SearchPlace = {
  readonly path: string
  /** How the path differs from the image. A `modified` folder is not searched, because its unchanged files come from the image. */
  readonly kind: 'mount' | 'added' | 'modified'
  readonly owns: (file: string) => boolean
}

/** Returns a node's writable mounts, except paths that other nodes can write too, and except tmpfs mounts, which Docker cannot read. */
export function mountedPlaces(mounts: readonly Mount[], others: readonly Mount[]): readonly SearchPlace[] {
  const shared = others.filter(isStorage).map(sourceOf)
  return mounts.filter(isStorage).flatMap((mount) => {
    const path = mount.Destination
    const inner = mounts.filter((each) => each !== mount && isWithin(each.Destination, path))
    const owns = (file: string) =>
      !inner.some(({ Destination }) => isWithin(file, Destination)) &&
      !shared.some((source) => isWithin(sourceOf(mount) + file.slice(path.length), source))
    return owns(path) ? { path, kind: 'mount', owns } : []
  })
}

/** Returns the fewest paths that cover all changed files in the container's writable layer. None of the paths contains a mount. */
export function changedPlaces(changes: readonly FileChange[], mounts: readonly Mount[]): readonly SearchPlace[] {
  const parents = new Set(changes.map(({ Path }) => parentOf(Path)))
  const unmounted = changes.filter(
    ({ Path }) => !mounts.some(({ Destination }) => isWithin(Destination, Path) || isWithin(Path, Destination)),
  )
  const added = new Set(unmounted.flatMap(({ Path, Kind }) => (Kind === ADDED ? Path : [])))
  return unmounted
    .filter(
      ({ Path, Kind }) => !added.has(parentOf(Path)) && (Kind === ADDED || (Kind === MODIFIED && !parents.has(Path))),
    )
    .map(({ Path, Kind }) => ({ path: Path, kind: Kind === ADDED ? 'added' : 'modified', owns: () => true }))
}

function isStorage({ RW, Type }: Mount): boolean {
  return RW && Type !== 'tmpfs'
}

/** A volume of a plugin may have no folder on the engine's machine. */
function sourceOf({ Source, Name }: Mount): string {
  return Source || `volume ${Name}`
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'))
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`)
}

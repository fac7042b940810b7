/** Packs this copy of ordeal and the user's files for the pods. Each keeps its path from the root, so imports resolve as they do here. */
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { pack } from 'tar-stream'
import { UsageError } from '../../core/errors.ts'
import { packageRoot } from '../../runtime/host/package-root.ts'

const OWN_FILES = ['package.json', 'harness', 'systems', 'nemesis', 'checkers', 'reports', 'dist']
const MEGABYTES_MAX = 500
const NEVER_RUN = /^(\.|node_modules$)|\.(map|md|d\.[cm]?ts)$/

export async function archiveOf(files: Iterable<string>, packages: Iterable<string>): Promise<Buffer> {
  const megabytes = Math.round([...files].reduce((sum, path) => sum + statSync(path).size, 0) / 1e6)
  if (megabytes > MEGABYTES_MAX)
    throw new UsageError(
      'BAD_SUITE',
      `the suite's files have ${megabytes} MB, and a pod gets at most ${MEGABYTES_MAX} MB`,
      {
        hint: '--list shows them. Leave some out with .dockerignore or a narrower mount, or put them into an image.',
      },
    )
  const links = new Map<string, string>()
  /** Returns the real path, and notes the links on the way there, of which pnpm and workspaces have many. */
  const real = (path: string): string => {
    if (realpathSync(path) === path) return path
    const at = join(real(dirname(path)), basename(path))
    if (lstatSync(at).isSymbolicLink()) links.set(relative('/', at), relative(dirname(at), realpathSync(at)) || '.')
    return realpathSync(at)
  }
  const root = realpathSync(packageRoot())
  const folders = new Set([root, ...[...packages].map(real)])
  for (const folder of folders) {
    const { dependencies, optionalDependencies, peerDependencies } = JSON.parse(
      readFileSync(join(folder, 'package.json'), 'utf8'),
    )
    for (const name of Object.keys({
      ...dependencies,
      ...optionalDependencies,
      ...(folder !== root && peerDependencies),
    })) {
      const place = /^(@types\/|typescript$)/.test(name) ? undefined : installedAt(name, folder)
      if (place !== undefined) folders.add(real(place))
    }
  }
  folders.delete(root)
  const code = [...OWN_FILES.map((name) => join(root, name)).filter(existsSync), ...folders].flatMap(filesAt)
  const archive = pack()
  // Streaming thousands of small files would take several times as long.
  for (const path of new Set([...code, ...[...files].map(real)]))
    archive.entry({ name: relative('/', path), mode: lstatSync(path).mode & 0o777 }, readFileSync(path))
  for (const [name, linkname] of links) archive.entry({ name, linkname, type: 'symlink' })
  archive.finalize()
  return gzipSync(Buffer.concat(await Readable.from(archive as unknown as AsyncIterable<Buffer>).toArray()), {
    level: 3,
  })
}

function filesAt(path: string): readonly string[] {
  const stats = lstatSync(path)
  if (!stats.isDirectory()) return stats.isFile() ? [path] : []
  return readdirSync(path).flatMap((name) => (NEVER_RUN.test(name) ? [] : filesAt(join(path, name))))
}

/** Returns the folder of the package that code in `folder` gets by this name. */
export function installedAt(name: string, folder: string): string | undefined {
  const manifest = findUpwards(join('node_modules', name, 'package.json'), folder)
  return manifest && dirname(manifest)
}

export function findUpwards(name: string, folder: string): string | undefined {
  if (existsSync(join(folder, name))) return join(folder, name)
  return dirname(folder) === folder ? undefined : findUpwards(name, dirname(folder))
}

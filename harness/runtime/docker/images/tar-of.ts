/**
 * Archives files for the container engine. The host's `tar` cannot do this job: on macOS it adds extended attributes,
 * which the engine refuses.
 */
import { createReadStream } from 'node:fs'
import { lstat, readdir, readlink } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { pack } from 'tar-stream'

const PERMISSION_BITS = 0o7777

/**
 * Returns a tar stream of these paths, which are relative to `folder`. A folder is archived with all that it holds.
 * Modes and symlinks are kept, the owner is root, and sockets and devices are left out. `texts` replaces the contents
 * of files by path. A file that cannot be read fails the stream.
 */
export function tarOf(
  folder: string,
  paths: readonly string[] = ['.'],
  texts: { readonly [path: string]: string } = {},
): Readable {
  const archive = pack()
  const add = async (name: string): Promise<void> => {
    const path = join(folder, name)
    const stats = await lstat(path)
    const header = { name, mode: stats.mode & PERMISSION_BITS, mtime: stats.mtime }
    if (Object.hasOwn(texts, name)) archive.entry(header, texts[name] ?? '')
    else if (stats.isFile()) await pipeline(createReadStream(path), archive.entry({ ...header, size: stats.size }))
    else if (stats.isSymbolicLink()) archive.entry({ ...header, type: 'symlink', linkname: await readlink(path) })
    else if (stats.isDirectory()) {
      if (name !== '.') archive.entry({ ...header, type: 'directory' })
      for (const entry of (await readdir(path)).sort()) await add(join(name, entry))
    }
  }
  const addAll = async (): Promise<void> => {
    for (const path of paths) await add(path)
    archive.finalize()
  }
  // The files are opened only when the stream is read, so that no error comes before its reader listens.
  return Readable.from(
    (async function* () {
      addAll().catch((error: Error) => archive.destroy(error))
      yield* archive as unknown as AsyncIterable<Buffer>
    })(),
    { objectMode: false },
  )
}

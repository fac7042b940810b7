/**
 * Packs a run's folder into a gzipped tar archive with a README as its first file, for the maintainers of the tested
 * system.
 */
import { createReadStream, createWriteStream, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { type Pack, pack } from 'tar-stream'
import { storeError } from './store-error.ts'

const README_FILE = 'README.txt'

/** Returns the sorted relative paths of all regular files below the folder. Links such as `latest` are not followed. */
export function filesOf(directory: string): readonly string[] {
  return [...below('')].sort()

  function below(folder: string): readonly string[] {
    return readdirSync(join(directory, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) return below(path)
      return entry.isFile() ? [path] : []
    })
  }
}

/**
 * Streams `files`, and `readme` as README.txt, into an archive with one top folder. The archive appears only once it is
 * complete. Rejects with EnvironmentError STORE_FULL or STORE_UNWRITABLE if a write fails.
 */
export async function writeBundle(
  directory: string,
  files: readonly string[],
  readme: string,
  target: string,
): Promise<void> {
  const unfinished = `${target}.unfinished`
  const archive = pack()
  const packing = addAll(archive, directory, files, readme)
  try {
    await Promise.all([packing, pipeline(Readable.from(archive), createGzip(), createWriteStream(unfinished))])
    renameSync(unfinished, target)
  } catch (error) {
    archive.destroy()
    rmSync(unfinished, { force: true })
    throw storeError(target, error)
  }
}

async function addAll(archive: Pack, directory: string, files: readonly string[], readme: string): Promise<void> {
  const folder = basename(directory)
  archive.entry({ name: `${folder}/${README_FILE}`, mtime: statSync(directory).mtime }, readme)
  for (const file of files) {
    if (file === README_FILE) continue
    const path = join(directory, file)
    const { size, mtime } = statSync(path)
    const header = { name: `${folder}/${file}`, size, mtime }
    if (size === 0) archive.entry(header, '')
    // A log that is still growing is packed only up to the size in its header.
    else await pipeline(createReadStream(path, { end: size - 1 }), archive.entry(header))
  }
  archive.finalize()
}

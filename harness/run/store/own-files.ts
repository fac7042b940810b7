/** Distinguishes the files that ordeal wrote from the user's files, so that no command overwrites a file of the user. */
import { existsSync, lstatSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { constants, gunzipSync } from 'node:zlib'
import { UsageError } from '../../core/errors.ts'

/**
 * For each name of a file, a pattern that its content matches if ordeal wrote it. Each file is recognised by itself, since a CI cache
 * may restore one without the others.
 */
export type Signatures = { readonly [file: string]: RegExp }

export const OWN_PAGE: RegExp = /<header class="brand"><span>(<a rel="up".*?)?<b>ordeal<\/b> /
/** The link `latest` points to a folder with the name TIME-SUFFIX. */
export const LATEST_LINK: Signatures = { latest: /^([\w.-]+\/)?\d{8}T\d{6}Z-[\w.-]*$/ }
export const RUN_INDEX: Signatures = { 'index.html': OWN_PAGE }
/** Every command that stores runs writes these files at the top of its folder. */
export const BESIDE_RUNS: Signatures = { ...RUN_INDEX, ...LATEST_LINK }

/** Unpacking this much of an archive reveals its first file. */
const ARCHIVE_HEAD_BYTES = 4_096

/** Throws UsageError FOREIGN_FILES if `folder` has a file of one of these names that ordeal did not write. */
export function refuseForeignFiles(
  folder: string,
  signatures: Signatures,
  hint = 'Give --out another folder, or move what is in the way.',
): void {
  const foreign = Object.entries(signatures).flatMap(([file, signature]) =>
    isForeign(join(folder, file), signature) ? file : [],
  )
  if (foreign.length === 0) return
  const message = `${folder} has ${foreign.join(', ')}, which this command did not write and would replace`
  throw new UsageError('FOREIGN_FILES', message, { hint })
}

function isForeign(path: string, signature: RegExp): boolean {
  try {
    const stats = lstatSync(path)
    if (stats.isSymbolicLink()) return !signature.test(readlinkSync(path))
    // A tool that uploads a folder follows the link `latest`, which then comes back as a copy of its run.
    if (stats.isDirectory()) return !existsSync(join(path, 'history.jsonl'))
    return !stats.isFile() || !signature.test(contentOf(path))
  } catch (error) {
    // Another job may create the link `latest` just after it was missing.
    return (error as NodeJS.ErrnoException).code !== 'ENOENT' && existsSync(path)
  }
}

function contentOf(file: string): string {
  const bytes = readFileSync(file)
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes.toString()
  return gunzipSync(bytes.subarray(0, ARCHIVE_HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH }).toString()
}

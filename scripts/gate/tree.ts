/** Identifies the content of a working tree, with its uncommitted changes and new files, but without what git ignores. */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { lstatSync, readFileSync, readlinkSync, type Stats } from 'node:fs'
import { join } from 'node:path'

export type Tree = {
  /** The hash covers the files' names, contents and permissions to execute, so a commit does not change it. */
  readonly hash: string
  /** Returns false once a file has been written, added or removed, even if it has its old content again. */
  isUntouched(): boolean
}

/** Returns undefined if git cannot list the files, for example because the folder is not a clone. */
export function readTree(root: string): Tree | undefined {
  const stamps = () => digest(root, (_, { mtimeMs, size, mode }) => `${mtimeMs} ${size} ${mode}`)
  const before = stamps()
  const hash = digest(root, contentOf)
  return hash === undefined ? undefined : { hash, isUntouched: () => stamps() === before }
}

function contentOf(path: string, stats: Stats): string {
  if (stats.isSymbolicLink()) return `link ${readlinkSync(path)}`
  if (!stats.isFile()) return 'folder'
  return `${stats.mode & 0o100} ${createHash('sha256').update(readFileSync(path)).digest('hex')}`
}

function digest(root: string, describe: (path: string, stats: Stats) => string): string | undefined {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 })
  if (status !== 0) return undefined
  const hash = createHash('sha256')
  for (const name of new Set(stdout.split('\0').filter(Boolean).sort())) {
    const path = join(root, name)
    // Git still lists a deleted file until its deletion is staged.
    const stats = lstatSync(path, { throwIfNoEntry: false })
    if (stats !== undefined) hash.update(`${name}\0${describe(path, stats)}\0`)
  }
  return hash.digest('hex')
}

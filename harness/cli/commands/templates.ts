/** Reads the files that `ordeal new` and `ordeal init` start from, and writes them into the user's project. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EnvironmentError } from '../../core/errors.ts'
import { pathInPackage, withPagePaths } from '../../execute/package-paths.ts'
import { packageRoot } from '../../runtime/host/package-root.ts'

/** Returns a bundled template, filled in by `fill`. Paths to the docs and its JSON Schema are made relative to the working folder. */
export function templateAt(path: string, fill: (text: string) => string): string {
  const text = withPagePaths(fill(readFileSync(join(packageRoot(), path), 'utf8')))
  return text.replace(/(?<=\$schema=)\S+/, (schema) => pathInPackage(schema))
}

/** Writes a file and its folders. It returns false and changes nothing if the name is taken, even by a dead link. */
export function writeIfNew(file: string, text: string): boolean {
  try {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text, { flag: 'wx' })
    return true
  } catch (cause) {
    const { code, syscall } = cause as NodeJS.ErrnoException
    if (code === 'EEXIST' && syscall === 'open') return false
    throw new EnvironmentError('FILE_NOT_WRITTEN', `cannot write ${file}`, {
      cause,
      hint: 'Check that you may write to this folder, and that no file has the name of a folder in that path.',
    })
  }
}

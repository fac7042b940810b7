/** Lists the project's TypeScript files and their imports, for the tests of coding rules in test/house. */
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'

export const ROOT: string = join(import.meta.dirname, '../..')

export type SourceFile = {
  /** The path relative to the project's root, with forward slashes. */
  readonly path: string
  readonly text: string
  readonly lines: number
  readonly imports: readonly Import[]
}

/** The `target` of a relative import is a path from the project's root. For any other import it is the specifier. */
export type Import = { readonly target: string; readonly relative: boolean; readonly typeOnly: boolean }

/** Returns all .ts files below these folders, except build output and installed packages. */
export function sourceFiles(folders: readonly string[]): readonly SourceFile[] {
  return folders.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.endsWith('.ts'))
      .map((entry) => join(entry.parentPath, entry.name).slice(ROOT.length + 1))
      .filter((path) => !/(^|\/)(dist|node_modules)\//.test(path))
      .sort()
      .map(read),
  )
}

function read(path: string): SourceFile {
  const text = readFileSync(join(ROOT, path), 'utf8')
  return { path, text, lines: text.split('\n').length - 1, imports: importsOf(path, text) }
}

const STATIC_IMPORT = /^(?:import|export)\s+(type\s+)?(?:[^'";]*?\sfrom\s+)?'([^']+)'/gm
const DYNAMIC_IMPORT = /\bimport\(\s*'([^']+)'\s*\)/g

export function importsOf(path: string, text: string): readonly Import[] {
  const statics = [...text.matchAll(STATIC_IMPORT)].map((match) => ({ to: match[2], typeOnly: match[1] !== undefined }))
  const dynamics = [...text.matchAll(DYNAMIC_IMPORT)].map((match) => ({ to: match[1], typeOnly: false }))
  return [...statics, ...dynamics].flatMap(({ to, typeOnly }) => {
    if (to === undefined) return []
    const relative = to.startsWith('.')
    return [{ target: relative ? posix.join(dirname(path), to) : to, relative, typeOnly }]
  })
}

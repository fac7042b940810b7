import { dirname } from 'node:path/posix'
import { describe, expect, it } from 'vitest'
import { importsOf, type SourceFile, sourceFiles } from '../support/source-files.ts'
import { IMPORT_TABLE } from './import-table.ts'

const FOLDERS = ['harness', 'systems', 'nemesis', 'checkers', 'reports']

function covers(entry: string, path: string): boolean {
  if (entry.endsWith('/*')) return dirname(path) === dirname(entry)
  return path.startsWith(entry.replace('*', path.split('/')[1]))
}

/** Describes each import of the file that the import table does not allow. */
function forbidden({ path, imports }: SourceFile): readonly string[] {
  const [row] = Object.keys(IMPORT_TABLE)
    .filter((folder) => covers(folder, path))
    .sort((a, b) => b.length - a.length)
  if (row === undefined) return [`${path} is in no row of the import table`]
  return imports
    .filter(({ target }) => ![row, ...IMPORT_TABLE[row]].some((entry) => covers(entry, target)))
    .map(({ target }) => `${path} imports ${target}`)
}

/** Returns the import cycles as chains of files, such as 'a.ts -> b.ts -> a.ts'. Type-only imports are ignored. */
function cycles(files: readonly SourceFile[]): readonly string[] {
  const byPath = new Map(files.map((file) => [file.path, file]))
  const state = new Map<string, 'open' | 'done'>()
  const found: string[] = []
  const visit = (file: SourceFile, trail: readonly string[]): void => {
    state.set(file.path, 'open')
    for (const { target, typeOnly } of file.imports) {
      const next = byPath.get(target)
      if (typeOnly || next === undefined) continue
      if (state.get(target) === 'open') found.push([...trail, file.path, target].join(' -> '))
      else if (state.get(target) === undefined) visit(next, [...trail, file.path])
    }
    state.set(file.path, 'done')
  }
  for (const file of files) if (!state.has(file.path)) visit(file, [])
  return found
}

/**
 * Returns both paths up to the first segment in which they differ: a/b/x.ts and a/c/y.ts give a/b and a/c. The files
 * and folders directly in harness/ count as top-level ones.
 */
function entriesOf(from: string, to: string): readonly [string, string] {
  const steps = (path: string) => path.split(/(?<!^harness)\//)
  const depth = steps(from).findIndex((step, i) => step !== steps(to)[i]) + 1
  return [steps(from).slice(0, depth).join('/'), steps(to).slice(0, depth).join('/')]
}

/**
 * Returns the folders that are part of an import cycle among sibling folders and files. Type-only imports count too.
 */
function foldersInCircles(files: readonly SourceFile[]): readonly string[] {
  const edges = files.flatMap(({ path, imports }) =>
    imports.filter(({ relative }) => relative).map(({ target }) => entriesOf(path, target)),
  )
  const outOf = Map.groupBy(edges, ([from]) => from)
  const next = (entry: string) => outOf.get(entry)?.map(([, to]) => to) ?? []
  return [...outOf.keys()].filter((entry) => {
    if (entry.endsWith('.ts')) return false
    const reached = new Set(next(entry))
    for (const each of reached) for (const to of next(each)) reached.add(to)
    return reached.has(entry)
  })
}

describe('imports', () => {
  const files = sourceFiles(FOLDERS)

  it('are all allowed by the import table', () => expect(files.flatMap(forbidden)).toEqual([]))

  it('are ruled by a table that names only folders, all of which exist', () => {
    const entries = Object.entries(IMPORT_TABLE)
      .flat(2)
      .filter((entry) => FOLDERS.includes(entry.split('/')[0]))
    const isFolder = (entry) => /\/\*?$/.test(entry) && files.some(({ path }) => covers(entry, path))
    expect(entries.filter((entry) => !isFolder(entry))).toEqual([])
  })

  it('of harness/cli/ come only from files inside that folder', () => {
    const users = files.filter(({ imports }) => imports.some(({ target }) => target.startsWith('harness/cli/')))
    expect(users.length).toBeGreaterThan(0)
    expect(users.map(({ path }) => path).filter((path) => !path.startsWith('harness/cli/'))).toEqual([])
  })

  it('form no cycle between files, apart from type-only imports', () => expect(cycles(files)).toEqual([]))

  it('form no cycle between folders, even if type-only imports are counted', () => {
    // porcupine-ts is left out, because it is a separate package.
    expect(foldersInCircles(files.filter(({ path }) => !path.startsWith('checkers/porcupine-ts/')))).toEqual([])
  })

  it('of the form `export * from` appear only in index.ts files', () => {
    const barrels = files.filter(({ path, text }) => !path.endsWith('index.ts') && /^export \* from/m.test(text))
    expect(barrels.map(({ path }) => path)).toEqual([])
  })
})

describe('the check of imports', () => {
  it('recognises static, type-only, side-effect, re-exporting and dynamic imports', () => {
    const text = `import a from './a.ts'\nimport type { B } from '../b.ts'\nimport {\n  c,\n  d,\n} from 'c'\nimport './e.ts'\nexport { f } from './f.ts'\nconst g = await import('./g.ts')\n`
    expect(importsOf('x/y.ts', text).map(({ target, typeOnly }) => `${target}${typeOnly ? ' type' : ''}`)).toEqual([
      'x/a.ts',
      'b.ts type',
      'c',
      'x/e.ts',
      'x/f.ts',
      'x/g.ts',
    ])
  })

  it('detects a forbidden import and a cycle', () => {
    const file = (path: string, text: string): SourceFile => ({ path, text, lines: 1, imports: importsOf(path, text) })
    const core = file('harness/core/x.ts', `import { y } from '../run/y.ts'\n`)
    const run = file('harness/run/y.ts', `import { x } from '../core/x.ts'\n`)
    expect(forbidden(core)).toEqual(['harness/core/x.ts imports harness/run/y.ts'])
    const simulated = file('systems/raft-kv/x.ts', `import '../y.ts'\nimport '../etcd/z.ts'\n`)
    expect(forbidden(simulated)).toEqual(['systems/raft-kv/x.ts imports systems/etcd/z.ts'])
    expect(cycles([core, run])).toHaveLength(1)
    const types = file('harness/run/z.ts', `import type { W } from '../core/w.ts'\n`)
    expect(foldersInCircles([core, types])).toEqual(['harness/core', 'harness/run'])
  })
})

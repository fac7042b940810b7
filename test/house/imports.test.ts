import { describe, expect, it } from 'vitest'
import { importsOf, type SourceFile, sourceFiles } from '../support/source-files.ts'
import { IMPORT_TABLE, type ImportRow } from './import-table.ts'

const FOLDERS = ['harness', 'systems', 'nemesis', 'checkers', 'reports']

function rowOf(path: string): ImportRow | undefined {
  return IMPORT_TABLE.filter(({ of }) => path.startsWith(of)).sort((a, b) => b.of.length - a.of.length)[0]
}

/** Every import of the file that its row does not allow. */
function forbidden({ path, imports }: SourceFile, used: Set<string>): readonly string[] {
  const row = rowOf(path)
  if (row === undefined) return [`${path} is in no row of the import table`]
  return imports.flatMap(({ target, relative }) => {
    if (relative && target.startsWith(row.of)) return []
    const allowed = row.may.find((prefix) => target.startsWith(prefix))
    if (allowed === undefined) return [`${path} imports ${target}`]
    used.add(`${row.of} -> ${allowed}`)
    return []
  })
}

/** Import cycles that are not of types alone, each named by the file that closes it. */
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

/** The two entries of one folder that an import connects. The entries of harness/ count as top-level ones. */
function entriesOf(from: string, to: string): readonly [string, string] {
  const steps = (path: string) => path.split(/(?<!^harness)\//)
  const depth = steps(from).findIndex((step, i) => step !== steps(to)[i]) + 1
  return [steps(from).slice(0, depth).join('/'), steps(to).slice(0, depth).join('/')]
}

/** Folders that import themselves through their neighbours, types included. */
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
  const used = new Set<string>()
  const broken = files.flatMap((file) => forbidden(file, used))

  it('keep to the import table', () => expect(broken).toEqual([]))

  it('use every entry of the table: a stale entry is a hole', () => {
    const entries = IMPORT_TABLE.flatMap(({ of, may }) => may.map((allowed) => `${of} -> ${allowed}`))
    expect(entries.filter((entry) => !used.has(entry))).toEqual([])
  })

  it('never lead into the command line from outside it', () => {
    const users = files.filter(({ imports }) => imports.some(({ target }) => target.startsWith('harness/cli/')))
    expect(users.length).toBeGreaterThan(0)
    expect(users.map(({ path }) => path).filter((path) => !path.startsWith('harness/cli/'))).toEqual([])
  })

  it('make no cycles', () => expect(cycles(files)).toEqual([]))

  it('make no circle of folders, types included', () => {
    // porcupine-ts is a package of its own.
    expect(foldersInCircles(files.filter(({ path }) => !path.startsWith('checkers/porcupine-ts/')))).toEqual([])
  })

  it('go out from index.ts alone where a folder is passed on whole', () => {
    const barrels = files.filter(({ path, text }) => !path.endsWith('index.ts') && /^export \* from/m.test(text))
    expect(barrels.map(({ path }) => path)).toEqual([])
  })
})

describe('the import reader', () => {
  it('sees static, type, side-effect, re-exporting and dynamic imports', () => {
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

  it('finds a forbidden import and a cycle when there is one', () => {
    const file = (path: string, text: string): SourceFile => ({ path, text, lines: 1, imports: importsOf(path, text) })
    const core = file('harness/core/x.ts', `import { y } from '../run/y.ts'\n`)
    const run = file('harness/run/y.ts', `import { x } from '../core/x.ts'\n`)
    expect(forbidden(core, new Set())).toEqual(['harness/core/x.ts imports harness/run/y.ts'])
    expect(cycles([core, run])).toHaveLength(1)
    const types = file('harness/run/z.ts', `import type { W } from '../core/w.ts'\n`)
    expect(foldersInCircles([core, types])).toEqual(['harness/core', 'harness/run'])
  })
})

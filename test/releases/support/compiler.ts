/** Asks the compiler what the packages of a checkout export, and whether programs compile against them. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { API, SymbolFlags } from 'typescript/unstable/sync'
import { type Files, type Names, writeFiles } from './pins.ts'

/** Maps each entry point, such as `ordeal/vitest`, to its source file. */
function entryPoints(root: string): [name: string, file: string][] {
  return globSync(['package.json', 'checkers/*/package.json'], { cwd: root }).flatMap((path) => {
    const { name, exports } = JSON.parse(readFileSync(join(root, path), 'utf8'))
    return Object.entries(exports).map(([entry, target]) => [
      join(name, entry),
      join(root, dirname(path), target['ordeal-source'] ?? target),
    ])
  })
}

/** Returns the exports of the checkout at `root` with their members, and the type errors of each program that has any. */
export function compile(root: string, programs: Files): { exports: Names; errors: Names } {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-releases-'))
  const entries = entryPoints(root)
  const modules = entries.filter(([, file]) => file.endsWith('.ts'))
  const sources = Object.keys(programs).filter((path) => path.endsWith('.ts'))
  writeFiles(folder, { ...programs, 'package.json': '{ "type": "module" }' })
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(settings(root, modules, sources)))
  const api = new API({ cwd: folder })
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(folder, 'tsconfig.json')] }).getProjects()
    const errorsOf = (file) =>
      [...project.program.getSyntacticDiagnostics(file), ...project.program.getSemanticDiagnostics(file)].map(
        ({ text }) => text,
      )
    const errors = sources.map((path) => [path, errorsOf(join(folder, path))])
    return {
      exports: Object.fromEntries([
        ['entry points', entries.map(([name]) => name)],
        ...modules.flatMap(([name, file]) => exportsOf(project, name, file)),
      ]),
      errors: Object.fromEntries(errors.filter(([, texts]) => texts.length > 0)),
    }
  } finally {
    api.close()
    rmSync(folder, { recursive: true, force: true })
  }
}

function settings(root: string, modules: [string, string][], sources: string[]): object {
  const paths = [...modules, ['vitest', join(root, 'node_modules/vitest/dist/index.d.ts')]]
  return {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: {
      typeRoots: [join(root, 'node_modules/@types')],
      paths: Object.fromEntries(paths.map(([name, file]) => [name, [file]])),
      // An example from the docs may end with a variable that only shows its result.
      noUnusedLocals: false,
    },
    files: [...sources, ...modules.map(([, file]) => file)],
    include: [],
  }
}

function exportsOf({ program, checker }, entry: string, file: string): [string, string[]][] {
  const exported = checker
    .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
    .map((symbol) => ({
      name: symbol.name,
      target: symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
    }))
  // Members that the language gives to every string, array or error are not ordeal's to keep.
  const isOwn = ({ name, declarations }) =>
    /^\w+$/.test(name) && !name.startsWith('__') && !declarations.some(({ path }) => path.endsWith('.d.ts'))
  const kinds = [
    ['value', SymbolFlags.Value, (symbol) => checker.getTypeOfSymbol(symbol)],
    ['type', SymbolFlags.Type, (symbol) => checker.getDeclaredTypeOfSymbol(symbol)],
  ]
  return kinds.flatMap(([kind, flag, typeOf]) => {
    const ofKind = exported.filter(({ target }) => target.flags & flag)
    const members = ofKind.map(({ name, target }) => [
      `${entry}: members of the ${kind} ${name}`,
      checker
        .getPropertiesOfType(typeOf(target))
        .filter(isOwn)
        .map((member) => member.name)
        .filter((member) => member !== 'prototype'),
    ])
    return [[`${entry}: ${kind}s`, ofKind.map(({ name }) => name)], ...members].filter(([, names]) => names.length > 0)
  })
}

/**
 * The files of this installation of ordeal, be it a clone or a package.
 *
 *     node package-files.js           prints its version, with a hash of its files
 *     node package-files.js FOLDER    copies it to FOLDER/ordeal, and the packages that it needs beside that
 */
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, statSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = realpathSync(fileURLToPath(new URL('../../../../..', import.meta.url)))
const CODE = existsSync(join(ROOT, 'harness/cli/main.ts'))
  ? ['checkers', 'nemesis', 'reports']
  : ['dist', 'nemesis/plans']
const FILES = ['package.json', 'LICENSE', 'NOTICE', 'harness', 'systems', ...CODE].flatMap(filesAt)

const [, , target] = process.argv
if (target === undefined) {
  const hash = createHash('sha256')
  for (const file of FILES) hash.update(`${file}\0`).update(readFileSync(join(ROOT, file)))
  process.stdout.write(`${manifestOf(ROOT).version}-${hash.digest('hex').slice(0, 8)}\n`)
} else {
  for (const file of FILES) cpSync(join(ROOT, file), join(target, 'ordeal', file))
  copyDependencies()
}

function filesAt(path) {
  if (!statSync(join(ROOT, path)).isDirectory()) return [path]
  const names = readdirSync(join(ROOT, path)).filter((name) => name !== 'node_modules' && name !== 'dist')
  return names.sort().flatMap((name) => filesAt(join(path, name)))
}

function manifestOf(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}

/** Each package gets one folder, with links to its dependencies. That works whichever package manager installed them. */
function copyDependencies() {
  const copies = new Map([[ROOT, join(target, 'ordeal')]])
  for (const [folder, copy] of copies) {
    const { dependencies, optionalDependencies, peerDependencies } = manifestOf(folder)
    for (const name of Object.keys({
      ...dependencies,
      ...optionalDependencies,
      ...(folder !== ROOT && peerDependencies),
    })) {
      const source = installed(name, folder)
      if (source === undefined || name.startsWith('@types/')) continue
      if (!copies.has(source)) copies.set(source, copyPackage(source, copies.size))
      const link = join(copy, 'node_modules', name)
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(relative(dirname(link), copies.get(source)), link)
    }
  }
}

function installed(name, folder) {
  const places = createRequire(join(folder, 'package.json')).resolve.paths(`${name}/`)
  const place = places.find((each) => existsSync(join(each, name, 'package.json')))
  return place && realpathSync(join(place, name))
}

function copyPackage(source, number) {
  const inside = relative(ROOT, source)
  if (FILES.includes(join(inside, 'package.json'))) return join(target, 'ordeal', inside)
  const copy = join(target, `${number}-${basename(source)}`)
  cpSync(source, copy, { recursive: true, filter: (path) => path !== join(source, 'node_modules') })
  return copy
}

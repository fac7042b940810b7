/**
 * Removes the type declarations that no export of the package refers to. They are almost half of dist/, and npm's time to pack and to
 * install grows with the number of files.
 */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'

const { exports } = JSON.parse(readFileSync('package.json', 'utf8'))
const entries = Object.values(exports).flatMap(({ types = [] }) => types)
const listed = execFileSync('tsc', ['--ignoreConfig', '--module', 'nodenext', '--listFilesOnly', ...entries], {
  encoding: 'utf8',
})
const needed = new Set(
  listed
    .trim()
    .split('\n')
    .map((file) => realpathSync(file)),
)
if (!entries.every((file) => needed.has(resolve(file))))
  throw new Error(`tsc did not list the exports' declarations:\n${listed}`)

for (const file of readdirSync('dist', { recursive: true }).map((name) => resolve('dist', name)))
  if (file.endsWith('.d.ts') && !needed.has(file)) rmSync(file)

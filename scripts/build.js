/**
 * Builds dist/ of ordeal and of the two packages that it includes. npm's time to pack and to install grows with the number of files.
 * So rolldown bundles the modules, and this script removes the type declarations that no export needs.
 */
import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { build } from 'rolldown'
import { loadConfig } from 'rolldown/config'

for (const options of await loadConfig(resolve('rolldown.config.ts'))) {
  rmSync(join(options.cwd, 'dist'), { recursive: true, force: true })
  await Promise.all([writeDeclarations(options.cwd), build(options)])
}

async function writeDeclarations(folder) {
  await tsc(folder, '--noCheck', '--project', 'tsconfig.build.json')

  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const entries = Object.values(exports).flatMap(({ types = [] }) => types)
  const listed = await tsc(folder, '--ignoreConfig', '--module', 'nodenext', '--noLib', '--listFilesOnly', ...entries)
  const needed = new Set(listed.split('\n').map((file) => realpathSync(file)))
  if (!entries.every((file) => needed.has(join(folder, file))))
    throw new Error(`tsc did not list the exports' declarations:\n${listed}`)

  for (const name of readdirSync(join(folder, 'dist'), { recursive: true })) {
    const file = join(folder, 'dist', name)
    if (file.endsWith('.d.ts') && !needed.has(file)) rmSync(file)
  }
}

async function tsc(cwd, ...args) {
  try {
    return (await promisify(execFile)('tsc', args, { cwd })).stdout.trim()
  } catch ({ message, stdout }) {
    throw new Error(`${message}\n${stdout}`) // tsc prints its errors on stdout.
  }
}

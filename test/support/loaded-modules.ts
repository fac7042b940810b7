/** Makes a child process list the modules that it has loaded. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from './ordeal-command.ts'

const LIST_MODULES = `import { registerHooks } from 'node:module'
const loaded = []
registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) })
process.on('exit', () => console.error(loaded.join('\\n')))`

/** Returns the environment in which the process writes their URLs to its standard error when it exits. */
export function listingModules() {
  const file = join(temporaryFolder(), 'list.mjs')
  writeFileSync(file, LIST_MODULES)
  return { NODE_OPTIONS: `--import ${pathToFileURL(file)}` }
}

/**
 * Importing this file prepares a process or a worker thread to run ordeal from its TypeScript sources, as a clone does.
 * An installed package runs from dist/ and does not need it.
 */
import { enableCompileCache, registerHooks } from 'node:module'
import { fileURLToPath } from 'node:url'

const ROOT = new URL('..', import.meta.url).href
const FOLDERS = ['harness', 'systems', 'nemesis', 'checkers', 'reports'].map((name) => `${ROOT}${name}/`)

// Without the cache, stripping the types takes most of the time of a short command.
enableCompileCache(fileURLToPath(`${ROOT}node_modules/.cache/ordeal`))

registerHooks({
  resolve(specifier, context, nextResolve) {
    const { parentURL = '' } = context
    // One source file names another by its exact path. Node's lookups of links and of package.json files would take a
    // third of the start-up.
    if (/^\.\.?\/.*\.ts$/.test(specifier) && FOLDERS.some((folder) => parentURL.startsWith(folder)))
      return { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true }
    // The export condition `ordeal-source` makes the workspace's packages resolve to their TypeScript sources.
    return nextResolve(specifier, { ...context, conditions: [...context.conditions, 'ordeal-source'] })
  },
})

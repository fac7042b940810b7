/** Bundles the sources of each package into fewer files in its dist/. scripts/build.js says why. */
import { globSync, readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import type { BuildOptions } from 'rolldown'
import { ENTRY_POINTS } from './harness/core/entry-points.ts'

type Manifest = { readonly exports: Record<string, string | { readonly 'ordeal-source': string }> }

/** Rolldown rewrites some syntax, such as a tagged template with a closing script tag, with functions that users have not installed. */
const SYNTAX_HELPERS = '@oxc-project/runtime/'

function packageIn(folder: string, entryPoints: readonly string[]): BuildOptions {
  const cwd = join(import.meta.dirname, folder)
  const manifest: Manifest = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'))
  const exported = Object.values(manifest.exports).flatMap((target) =>
    typeof target === 'string' ? [] : target['ordeal-source'].slice('./'.length, -'.ts'.length),
  )
  return {
    cwd,
    input: Object.fromEntries([...exported, ...entryPoints].map((path) => [path, `./${path}.ts`])),
    external: (name) => !name.startsWith('.') && !isAbsolute(name) && !name.startsWith(SYNTAX_HELPERS),
    // The platform `node` would add an import of node:module, but the checkers must run without Node's modules.
    platform: 'neutral',
    transform: { target: 'es2024' },
    // Shared code must not move into an entry point, since importing that would start its program.
    preserveEntrySignatures: 'strict',
    // Most tests run the sources, so the build changes them as little as it can.
    treeshake: false,
    optimization: { inlineConst: false },
    output: {
      dir: 'dist',
      chunkFileNames: 'chunks/[name].js',
      minify: false,
      minifyInternalExports: false,
      comments: false,
    },
  }
}

/** systems/lookup.ts loads each system by its path. */
const SYSTEMS = globSync('systems/*/system.ts', { cwd: import.meta.dirname }).map((path) =>
  path.slice(0, -'.ts'.length),
)

/** Ordeal comes last, because its declarations need those of the other two. */
export default [
  packageIn('checkers/isolation-ts', []),
  packageIn('checkers/porcupine-ts', ['workers/part-worker']),
  packageIn('.', [...ENTRY_POINTS, ...SYSTEMS]),
]

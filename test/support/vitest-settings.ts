/** Settings that vitest.config.ts and unit-projects.ts have in common. */
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { ViteUserConfig } from 'vitest/config'

type Variables = { readonly [name: string]: string }

// The checker packages are resolved to their sources, so a clean clone needs no build.
// 'import' is left out: Node would apply it to require() too, and pg would then load the wrong build of pg-pool.
const resolve = { conditions: ['ordeal-source', 'node', 'module', 'default'] }
export const FROM_SOURCE: ViteUserConfig = { resolve, ssr: { resolve } }

const COMMON: Variables = {
  // Printed commands then begin with `ordeal`, however it is installed on this machine.
  ORDEAL_COMMAND: 'ordeal',
  ORDEAL_REGISTRY_MIRROR: '',
  // The workers, and the processes that they start, share the compile cache of the command `ordeal`.
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../node_modules/.cache/ordeal'),
  // The image of etcd is built with this flag. Without it, Go would compile its standard library again for the examples.
  GOFLAGS: `${process.env['GOFLAGS'] ?? ''} -trimpath`.trim(),
}

/**
 * Apart from the real runs, no test and none of its child processes may ask a registry, or use a vendor's image that
 * happens to be in the engine. The tests of pulling name a registry of their own. Only the container tests may build what
 * they lack.
 */
export const NO_IMAGES: Variables = { ...COMMON, ORDEAL_GET_IMAGES: 'never' }
export const BUILT_IMAGES: Variables = { ...COMMON, ORDEAL_GET_IMAGES: 'build' }

export const CONTAINER_TESTS = 'test/containers/**/*.test.ts'
export const SLOW_TESTS = 'test/**/*.slow.test.ts'
export const REAL_RUNS = 'test/real-runs.test.ts'
export const REAL_IMAGES = 'test/real-images.test.ts'
export const HOUSE_TESTS = 'test/house/**/*.test.ts'

/** Some tests wait in real time for servers and deadlines. On two cores, a third worker uses the core that they leave idle. */
export const MAX_WORKERS: number = Math.max(3, availableParallelism() - 1)

/** Node imports the sources itself, which is faster than vitest's module runner. */
export const NODE_LOADER: NonNullable<ViteUserConfig['test']> = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
}

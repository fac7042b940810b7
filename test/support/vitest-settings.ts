/** Settings that vitest.config.ts and vitest.unit.config.ts have in common. */
import { availableParallelism } from 'node:os'
import type { ViteUserConfig } from 'vitest/config'

// The checker packages are resolved to their sources, so a clean clone needs no build.
// 'import' is left out: Node would apply it to require() too, and pg would then load the wrong build of pg-pool.
const resolve = { conditions: ['ordeal-source', 'node', 'module', 'default'] }
export const FROM_SOURCE: ViteUserConfig = { resolve, ssr: { resolve } }

export const CONTAINER_TESTS = 'test/containers/**/*.test.ts'
export const HOUSE_TESTS = 'test/house/**/*.test.ts'

/** Some tests wait in real time for servers and deadlines. On two cores, a third worker uses the core that they leave idle. */
export const MAX_WORKERS: number = Math.max(3, availableParallelism() - 1)

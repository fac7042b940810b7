/**
 * This is the entry point 'ordeal/vitest'. It declares runs and directed scenarios as tests, and adds a matcher for
 * histories. See docs/reference/library.md.
 *
 * package.json names vitest only under `peerDependenciesMeta`, which is enough for pnpm. With an entry in `peerDependencies`, npm would
 * look up all of vitest's own peers in every installation, and would refuse a project that has another version of vitest.
 */
import { expect } from 'vitest'
import type { ModelName } from './core/shipped-names.generated.ts'
import { toBeLinearizable } from './vitest/matcher.ts'

export type { GivenOp } from './vitest/given-ops.ts'
export { type GuaranteeTest, guarantee } from './vitest/guarantee.ts'
export { type ScenarioTest, scenario } from './vitest/scenario.ts'
export { type SuiteTest, scenarios } from './vitest/scenarios.ts'

declare module 'vitest' {
  interface Matchers<R extends void | Promise<void> = void | Promise<void>, T = unknown> {
    /**
     * Asserts that a History, or an ordered list of ops (GivenOp), is linearizable for the model. `ordeal list models`
     * shows the names of the models. A history that cannot be decided within the checker's budget fails, even with
     * `not`. Throws UsageError UNKNOWN_MODEL.
     */
    toBeLinearizable(model: ModelName): R
  }
}

expect.extend({ toBeLinearizable })

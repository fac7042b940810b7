/**
 * Skips tests that need a container engine if there is none, or fails them under ORDEAL_CONTAINERS=required. The reason
 * is part of the skipped block's name, so every reporter shows it.
 */
import { describe, it } from 'vitest'
import { EnvironmentError } from '../../harness/core/errors.ts'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'

const missing = await connectEngine().then(
  () => undefined,
  (error: unknown) => {
    if (error instanceof EnvironmentError) return error
    throw error
  },
)

const required = process.env['ORDEAL_CONTAINERS'] === 'required'

/** Works like `describe` for tests that need a container engine. */
export function describeWithEngine(name: string, tests: () => void): void {
  if (missing === undefined) describe(name, tests)
  else if (required)
    describe(name, () => {
      it('finds a container engine, as ORDEAL_CONTAINERS=required demands', () => {
        throw missing
      })
    })
  else describe.skip(`${name} (skipped: ${missing.message}; start one: scripts/engine)`, tests)
}

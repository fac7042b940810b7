/**
 * These helpers surround the run in a vitest test. They skip the test without an engine, and wait until the cluster is
 * removed.
 */

import { isLocal, type System } from '../contracts/system.ts'
import { EnvironmentError } from '../core/errors.ts'
import { visible } from '../core/visible.ts'
import type { Observer } from '../execute/observer.ts'
import { DEFAULTS } from '../scenario/defaults.ts'
import { duration } from '../scenario/option-values.ts'
import type { CellOptions } from '../suite/cell-options.ts'

export const SEED = 1
export const FAILURE_NAME = 'ScenarioFailure'

const REMOVAL_MS = 120_000
/** A test gets this much extra time for starting and removing the cluster, recovery, the final reads and the check. */
const AROUND_MS = 180_000
/**
 * The test timeout for one repeat of a directed scenario. It leaves room for containers, and for retries if the
 * scenario fails to force its situation.
 */
const ATTEMPT_MS = 600_000

export function timeoutOf({ scenario, time = DEFAULTS.time }: CellOptions): number {
  return scenario === undefined ? duration('time', time) + AROUND_MS : ATTEMPT_MS
}

/**
 * Skips the test if the system needs a container engine and there is none. With ORDEAL_CONTAINERS=required it rejects
 * instead.
 */
export async function skipWithoutEngine(system: System, skip: (why: string) => void): Promise<void> {
  if (system.runtime !== 'containers' || isLocal(system)) return
  const { connectEngine } = await import('../runtime/docker/engine/engine.ts')
  try {
    await connectEngine()
  } catch (error) {
    const isMissing = error instanceof EnvironmentError && error.code === 'NO_ENGINE'
    if (!isMissing || process.env['ORDEAL_CONTAINERS'] === 'required') throw error
    skip(`${error.message} (npx ordeal doctor tells more)`)
  }
}

/**
 * Makes vitest wait until the cluster is removed. Otherwise a test that timed out would abort the run and move on at
 * once.
 */
export function removedInTheEnd<Result>(
  running: Promise<Result>,
  onTestFinished: (wait: () => Promise<void>, timeoutMs: number) => void,
): Promise<Result> {
  onTestFinished(() => running.then(nothing, nothing), REMOVAL_MS)
  return running
}

function nothing(): void {}

export function failure(message: string): Error {
  return Object.assign(new Error(message), { name: FAILURE_NAME })
}

/**
 * Returns the abort signal and the message callback for a run inside a test. The callback prints warnings to stderr and
 * escapes their control characters, because they may quote the system under test.
 */
export function observerOfTest(signal: AbortSignal): Observer {
  return { signal, onMessage: (line) => void process.stderr.write(`${visible(line)}\n`) }
}

/** Records an exception in a simulated node's own code, and describes it for the user. */
import type { SimEvent } from '../../contracts/sim-system.ts'
import type { SystemFailure } from '../../core/results/system-failure.ts'

/** Process.step throws this error, with the system's own exception as its `cause`. */
export class NodeThrew extends Error {}

export type NodeCrash = {
  readonly node: string
  readonly event: SimEvent['type']
  readonly timeUs: number
  readonly error: unknown
}

export function errorText(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}

/** Describes a crash as a system failure. `startUs` is the simulator time at which the run began. */
export function failureOf({ node, event, timeUs, error }: NodeCrash, startUs: number): SystemFailure {
  const when = timeUs < startUs ? 'before the run began' : `at ${((timeUs - startUs) / 1e6).toFixed(6)} s`
  const what = event === 'start' ? 'when it started' : `while it handled a ${event}`
  return {
    name: 'node-crashed',
    sentence: `${node} threw an error ${what}, ${when}: ${errorText(error)}`,
    ...(error instanceof Error && error.stack !== undefined ? { stack: error.stack } : {}),
  }
}

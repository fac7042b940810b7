/** Records an exception in a simulated node's own code, and describes it for the user. */
import type { SimEvent, SimRaft } from '../../contracts/sim-system.ts'
import type { SystemFailure } from '../../core/results/system-failure.ts'

/** Process.step throws this error, with the system's own exception as its `cause`. */
export class NodeThrew extends Error {}

export type NodeCrash = {
  readonly node: string
  readonly event: SimEvent
  readonly timeUs: number
  readonly error: unknown
}

export function errorText(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}

/** Describes a crash as a system failure. `startUs` is the simulator time at which the run began. */
export function failureOf(
  { node, event, timeUs, error }: NodeCrash,
  startUs: number,
  raft: SimRaft | undefined,
): SystemFailure {
  const when = timeUs < startUs ? 'before the run began' : `at ${((timeUs - startUs) / 1e6).toFixed(6)} s`
  const handled =
    event.type === 'message' && raft !== undefined
      ? `the message '${raft.typeOf(event.message)}' from ${event.from}`
      : `a ${event.type}`
  const what = event.type === 'start' ? 'when it started' : `while it handled ${handled}`
  return {
    name: 'node-crashed',
    sentence: `${node} threw an error ${what}, ${when}: ${errorText(error)}`,
    ...(error instanceof Error && error.stack !== undefined ? { stack: error.stack } : {}),
  }
}

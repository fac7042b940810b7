/** A simulated node whose own code threw, and what people are told of it. */
import type { SimEvent } from '../../contracts/sim-system.ts'
import type { SystemFailure } from '../../core/results/system-failure.ts'

/** Thrown by Process.step; `cause` is what the system threw. */
export class NodeThrew extends Error {}

export type NodeCrash = {
  readonly node: string
  readonly event: SimEvent['type']
  readonly timeUs: number
  readonly error: unknown
}

export function errorWords(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}

/** `startUs`: when the run began, by the world's time. */
export function failureOf({ node, event, timeUs, error }: NodeCrash, startUs: number): SystemFailure {
  const when = timeUs < startUs ? 'before the run began' : `at ${((timeUs - startUs) / 1e6).toFixed(6)} s`
  const what = event === 'start' ? 'when it started' : `while it handled a ${event}`
  return {
    name: 'node-crashed',
    sentence: `${node} threw an error ${what}, ${when}: ${errorWords(error)}`,
    ...(error instanceof Error && error.stack !== undefined ? { stack: error.stack } : {}),
  }
}

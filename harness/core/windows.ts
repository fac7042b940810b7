/**
 * With `--in-flight`, a client sends a window of messages without waiting, and then waits for all of them. A process of a history has only
 * one open operation, so a client gets one process for each place in its window. Two clients with windows of three have these processes:
 *
 *     worker 0:  0  2  4     and after an unknown outcome, with a new client:  6  8 10
 *     worker 1:  1  3  5                                                       7  9 11
 */
import { isProbe } from './probes.ts'
import type { Scenario } from './scenario.ts'

export type Windows = { readonly size: number; readonly workers: number }

export function windowsOf({
  inFlight = 1,
  concurrency,
}: Pick<Scenario, 'inFlight' | 'concurrency'>): Windows | undefined {
  return inFlight > 1 ? { size: inFlight, workers: concurrency } : undefined
}

/** Returns the first process of the client that this process belongs to. A client's invocations are in the order in which it sent them. */
export function clientOf(process: number, windows: Windows | undefined): number {
  if (windows === undefined || isProbe(process)) return process
  return process - (process % (windows.size * windows.workers)) + (process % windows.workers)
}

/** Keeps Ctrl-C in a user's program from leaving a cluster behind. */
import { EnvironmentError } from '../core/errors.ts'
import { END_SIGNALS, undoOnSignals, unlessEnding } from '../runtime/host/cleanup.ts'

const running = new Set<AbortController>()
let removeHandlers: (() => void) | undefined

/**
 * Does the work with a signal that also aborts on SIGINT, SIGTERM and SIGHUP. The process then removes its clusters and
 * exits. A program that handles one of these signals keeps control of all three, and aborts through `given`.
 */
export async function removingOnSignals<Result>(
  given: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const own = new AbortController()
  running.add(own)
  if (END_SIGNALS.every((name) => process.listenerCount(name) === 0))
    removeHandlers = undoOnSignals((name) => {
      for (const each of running) each.abort(new EnvironmentError('INTERRUPTED', `interrupted by ${name}`))
    })
  try {
    return await work(given === undefined ? own.signal : AbortSignal.any([own.signal, given]))
  } finally {
    // If a signal is ending the process, wait here forever, so that a rejection cannot end it before its clusters are
    // removed.
    await unlessEnding()
    running.delete(own)
    if (running.size === 0) removeHandlers?.()
  }
}

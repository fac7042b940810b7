/**
 * Handles a signal or an uncaught error that ends the process early. In both cases the process first removes everything
 * that it created, prints what it could not remove, and exits with a code other than 0.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { EnvironmentError } from '../../core/errors.ts'
import { displayPath } from '../../execute/display-path.ts'
import type { Observer } from '../../execute/observer.ts'
import {
  type EndSignal,
  endProcess,
  nothingToUndo,
  SAME_SIGNAL_MS,
  undoOnSignals,
  unlessEnding,
} from '../../runtime/host/cleanup.ts'
import { exitCodeOfError } from '../exit-codes.ts'
import { printError, printMessage } from './output.ts'
import { StatusLine } from './status-line.ts'

/**
 * The running task of a command. On a signal, `abort` cancels it, and `left` returns the message that tells the user
 * what is removed and which files remain.
 */
type Work = {
  readonly abort: (reason: Error) => void
  readonly left: () => string
  readonly isKillable: boolean
  readonly status: StatusLine
  /** This is set once a run has reached its main phase, and so has something to judge. */
  mayFinish?: true
}

/** The observer that the command line passes to the application. It shows progress on the status line. */
export type Terminal = Required<
  Omit<Observer, 'testName' | 'onBegun' | 'onStarted' | 'onViolation' | 'onInterim' | 'runsAtOnce' | 'wantsEnd'>
> & {
  readonly status: StatusLine
  close(): Promise<void>
}

let current: Work | undefined
/**
 * This function removes the signal handlers. They stay installed between the runs of a command, and while reports are
 * written.
 */
let removeHandlers: (() => void) | undefined
/** The time of the Ctrl-C that asked a run to finish. */
let finishingSinceMs: number | undefined

/** Runs work that the user may interrupt, with a terminal that is closed afterwards. */
export async function interruptible<Result>(
  work: (terminal: Terminal) => Promise<Result>,
  left: () => string,
  options?: { readonly isKillable?: boolean },
): Promise<Result> {
  const terminal = openTerminal(left, options)
  try {
    return await work(terminal)
  } finally {
    await terminal.close()
  }
}

/**
 * Gives work that the user may interrupt a status line and an abort signal. After a signal, the text from `left` is
 * printed and `close` never settles, because the process exits with the signal's exit code. With `isKillable: false`,
 * a signal waits for synchronous work to finish, so that `left` is always called.
 */
export function openTerminal(left: () => string, { isKillable = true } = {}): Terminal {
  const status = new StatusLine(process.stderr, () => performance.now())
  const interrupted = new AbortController()
  const abort = (reason: Error) => {
    status.clear()
    interrupted.abort(reason)
  }
  current = { abort, left, isKillable, status }
  handleSignals()
  return {
    status,
    signal: interrupted.signal,
    onStep: (text) => status.step(text),
    onProgress: (text, isUrgent) => status.progress(text, isUrgent === true ? 0 : undefined),
    onMessage: (line) => {
      status.clear()
      printMessage(line)
    },
    compute: killable,
    async close() {
      // If a signal is already ending the process, wait here forever, so that errors caused by the abort are not printed.
      await unlessEnding()
      status.clear()
      current = undefined
    },
  }
}

/** The function for a run's observer. From its first call on, the first Ctrl-C lets the run finish. */
export function wantsEnd(): boolean {
  if (current !== undefined) current.mayFinish = true
  return wasInterrupted()
}

export function wasInterrupted(): boolean {
  return finishingSinceMs !== undefined
}

/** Returns true if the signal only asks a run to finish, or is a copy of that request. */
function asksToFinish(signal: EndSignal): boolean {
  if (signal !== 'SIGINT') return false
  if (finishingSinceMs !== undefined) return performance.now() - finishingSinceMs <= SAME_SIGNAL_MS
  if (!current?.mayFinish) return false
  finishingSinceMs = performance.now()
  current.status.clear()
  printMessage(
    'SIGINT: healing the faults, then reading and judging what was recorded. Press Ctrl-C again to stop at once',
  )
  return true
}

/** Returns the message for a signal that interrupts work without clusters, so that nothing has to be removed. */
export function keptIn(out: string): () => string {
  return () => `what was kept until now stays in ${displayPath(out)}`
}

/** Returns the text for a signal that interrupts runs on clusters. */
export function removingAndKeptIn(out: string): string {
  return `removing what was started; what was recorded stays in ${displayPath(out)}`
}

/**
 * Runs long synchronous work, during which no signal handler could run. If nothing has to be cleaned up, it removes the
 * handlers meanwhile, so that a signal ends the process at once.
 */
export async function killable<Result>(work: () => Result): Promise<Result> {
  if (removeHandlers === undefined) return work()
  // The copy of a Ctrl-C that npm forwards must not end the work that this Ctrl-C asked for.
  if (finishingSinceMs !== undefined) await sleep(Math.max(0, finishingSinceMs + SAME_SIGNAL_MS - performance.now()))
  await unlessEnding()
  if (current?.isKillable === false || !nothingToUndo()) return work()
  ignoreSignals()
  try {
    return work()
  } finally {
    handleSignals()
  }
}

/** Makes an uncaught error, for example from a plugin, clean up and end the process as a signal does. */
export function endOnErrors(): void {
  process.on('uncaughtException', (error) => {
    current?.abort(new EnvironmentError('INTERRUPTED', 'interrupted by an error'))
    printError(error)
    endProcess(exitCodeOfError(error), printNotRemoved)
  })
}

export function printNotRemoved(left: readonly string[]): void {
  for (const each of left) printMessage(`not removed: ${each}`)
}

function handleSignals(): void {
  removeHandlers ??= undoOnSignals(
    (signal) => {
      const work = current
      work?.abort(new EnvironmentError('INTERRUPTED', `interrupted by ${signal}`))
      printMessage(work === undefined ? signal : `${signal}: ${work.left()}`)
    },
    printNotRemoved,
    asksToFinish,
  )
}

/** Removes the signal handlers, so that a signal ends the process at once again. */
export function ignoreSignals(): void {
  removeHandlers?.()
  removeHandlers = undefined
}

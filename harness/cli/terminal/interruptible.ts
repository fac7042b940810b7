/**
 * How this process ends before its work is done: by a signal, or by an error that nobody caught. Either way everything that
 * was made is removed first, what could not be removed is named, and the exit code is never 0.
 */

import { EnvironmentError } from '../../core/errors.ts'
import { displayPath } from '../../execute/display-path.ts'
import type { Observer } from '../../execute/observer.ts'
import { endProcess, nothingToUndo, undoOnSignals, unlessEnding } from '../../runtime/docker/cleanup.ts'
import { exitCodeOfError } from '../exit-codes.ts'
import { say, sayError } from './output.ts'
import { StatusLine } from './status-line.ts'

/** The work under way: how it is told to end, and what becomes of what it has begun. */
type Work = { readonly abort: (reason: Error) => void; readonly left: () => string; readonly isKillable: boolean }

/** The observer that the command line passes to the application. It shows progress on the status line. */
export type Terminal = Required<Omit<Observer, 'onBegun'>> & { readonly status: StatusLine }

let current: Work | undefined
/** Takes the handlers of signals off. They stay on between two runs of one command and while reports are written. */
let noMoreSignals: (() => void) | undefined

/**
 * Does work that a person may interrupt: it gets a status line, and a signal that aborts. After a signal `left` tells what
 * becomes of what was begun, and this never settles: the process ends with the signal's exit code.
 * With `isKillable: false` a signal waits for synchronous work, so that `left` is always called.
 */
export async function interruptible<Result>(
  work: (terminal: Terminal) => Promise<Result>,
  left: () => string,
  { isKillable = true }: { readonly isKillable?: boolean } = {},
): Promise<Result> {
  const status = new StatusLine(process.stderr, () => performance.now())
  const interrupted = new AbortController()
  const abort = (reason: Error) => {
    status.clear()
    interrupted.abort(reason)
  }
  current = { abort, left, isKillable }
  heedSignals()
  try {
    return await work({
      status,
      signal: interrupted.signal,
      onStep: (text) => status.step(text),
      onProgress: (text) => status.progress(text),
      onMessage: (line) => {
        status.clear()
        say(line)
      },
      compute: killable,
    })
  } finally {
    await unlessEnding() // an error on the way to the end is no news
    status.clear()
    current = undefined
  }
}

/** Where nothing was started that must be removed. */
export function keptIn(out: string): () => string {
  return () => `what was kept until now stays in ${displayPath(out)}`
}

/** Returns the text for a signal that interrupts runs on clusters. */
export function removingAndKeptIn(out: string): string {
  return `removing what was started; what was recorded stays in ${displayPath(out)}`
}

/**
 * Does long synchronous work, during which no handler of a signal could run: where nothing is to be undone, a signal ends the
 * process at once.
 */
export async function killable<Result>(work: () => Result): Promise<Result> {
  if (noMoreSignals === undefined) return work()
  await unlessEnding()
  if (current?.isKillable === false || !nothingToUndo()) return work()
  ignoreSignals()
  try {
    return work()
  } finally {
    heedSignals()
  }
}

/** From now on an error that nobody caught, a plugin's say, ends the process as a signal does. */
export function endOnErrors(): void {
  process.on('uncaughtException', (error) => {
    current?.abort(new EnvironmentError('INTERRUPTED', 'interrupted by an error'))
    sayError(error)
    endProcess(exitCodeOfError(error), sayLeft)
  })
}

export function sayLeft(left: readonly string[]): void {
  for (const each of left) say(`not removed: ${each}`)
}

function heedSignals(): void {
  noMoreSignals ??= undoOnSignals((signal) => {
    const work = current
    work?.abort(new EnvironmentError('INTERRUPTED', `interrupted by ${signal}`))
    say(work === undefined ? signal : `${signal}: ${work.left()}`)
  }, sayLeft)
}

/** Signals end the process at once again. */
export function ignoreSignals(): void {
  noMoreSignals?.()
  noMoreSignals = undefined
}

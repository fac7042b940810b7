/**
 * Tracks what must be cleaned up before this process exits, such as containers, networks and temporary folders. SIGKILL
 * cannot be caught, so its leftovers are removed at the next start (reaper.ts).
 */
import { constants } from 'node:os'

export type Undo = () => Promise<unknown>

type Entry = {
  readonly undo: Undo
  readonly left: string
  running: Promise<void> | undefined
  failure: string | undefined
}

/**
 * A list of cleanup actions, each of which stays on the list until it has succeeded. This class does not handle
 * signals.
 */
export class UndoList {
  readonly #entries = new Set<Entry>()

  /**
   * Registers a cleanup action. `left` describes what remains if it fails, and the command that removes it. The
   * returned function runs the action now. Concurrent calls share one execution, and a call after a failure tries
   * again.
   */
  add(undo: Undo, left = ''): () => Promise<void> {
    const entry: Entry = { undo, left, running: undefined, failure: undefined }
    this.#entries.add(entry)
    return () => this.#undo(entry)
  }

  /**
   * Runs all cleanup actions, latest first, so that a container is removed before its network. It never rejects, and
   * returns the errors.
   */
  async undoAll(): Promise<readonly unknown[]> {
    const failures: unknown[] = []
    const tried = new Set<Entry>()
    for (;;) {
      const entry = [...this.#entries].findLast((each) => !tried.has(each))
      if (entry === undefined) return failures
      tried.add(entry)
      await this.#undo(entry).catch((error: unknown) => failures.push(error))
    }
  }

  /** Returns the descriptions of what has not been cleaned up yet, each with its error if the cleanup failed. */
  left(): readonly string[] {
    return [...this.#entries]
      .filter(({ left }) => left !== '')
      .map(({ left, failure }) => (failure === undefined ? left : `${left}\n  why: ${failure}`))
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  #undo(entry: Entry): Promise<void> {
    entry.running ??= Promise.resolve()
      .then(entry.undo)
      .then(
        () => void this.#entries.delete(entry),
        (error: unknown) => {
          entry.running = undefined
          entry.failure = error instanceof Error ? error.message : String(error)
          throw error
        },
      )
    return entry.running
  }
}

const ofThisProcess = new UndoList()

/**
 * Registers a cleanup action to run before this process exits, and returns a function that runs it now. `left`
 * describes what remains if it fails.
 */
export function undoLater(undo: Undo, left?: string): () => Promise<void> {
  return ofThisProcess.add(undo, left)
}

/**
 * Runs all cleanup actions of this process and returns descriptions of what is left (see UndoList.left). It never
 * rejects.
 */
export async function undoAll(): Promise<readonly string[]> {
  await ofThisProcess.undoAll()
  return ofThisProcess.left()
}

export function nothingToUndo(): boolean {
  return ofThisProcess.isEmpty
}

export const END_SIGNALS = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const
export type EndSignal = (typeof END_SIGNALS)[number]

/** Returns the exit code that shells report for a process that this signal ended. */
export function exitCodeAfter(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal]
}

/** A callback that receives the descriptions of what could not be cleaned up, just before the process exits. */
export type OnLeft = (left: readonly string[]) => void

let isEnding = false

/** Cleans everything up and then exits with this code. Only the first call has an effect. */
export function endProcess(exitCode: number, onLeft: OnLeft): void {
  if (isEnding) return
  isEnding = true
  process.on('exit', () => {
    process.exitCode = exitCode // Keep this exit code even if other code calls process.exit during the cleanup.
  })
  void undoAll().then((left) => {
    onLeft(left)
    process.exit(exitCode)
  })
}

/**
 * Resolves once all pending signals have been handled, but never if the process is shutting down, so that the caller
 * cannot exit before the cleanup ends. Signals that arrive during synchronous work wait for the event loop's poll
 * phase, which lies between two setImmediate turns.
 */
export async function unlessEnding(): Promise<void> {
  for (let turn = 1; turn <= 2; turn++) await new Promise((resolve) => setImmediate(resolve))
  if (isEnding) await new Promise(() => {})
}

/**
 * A repeated signal within this time counts as the same one. npm and npx forward the interrupt that the terminal has
 * already sent to all of them, so one Ctrl-C arrives twice.
 */
export const SAME_SIGNAL_MS = 500

/**
 * Installs handlers so that the first signal cleans everything up and then exits. The same signal again exits at once.
 * A different signal does not, because CI systems send SIGINT and then SIGTERM, and the cleanup needs the time until
 * SIGKILL. `onSignal` is called first, to notify the user. A signal for which `isHandled` returns true
 * does not count. Returns a function that removes the handlers.
 */
export function undoOnSignals(
  onSignal: (signal: EndSignal) => void = () => {},
  onLeft: OnLeft = () => {},
  isHandled: (signal: EndSignal) => boolean = () => false,
): () => void {
  let first: { readonly signal: EndSignal; readonly atMs: number } | undefined
  const handlers = END_SIGNALS.map((signal) => {
    const handler = (): void => {
      const nowMs = performance.now()
      if (first === undefined) {
        if (isHandled(signal)) return
        onSignal(signal)
        // A copy of the signal waits while `onSignal` writes reports, so the time counts from its end.
        first = { signal, atMs: performance.now() }
        endProcess(exitCodeAfter(signal), onLeft)
      } else if (signal === first.signal && nowMs - first.atMs > SAME_SIGNAL_MS) {
        onLeft(ofThisProcess.left())
        process.exit(exitCodeAfter(signal))
      }
    }
    process.on(signal, handler)
    return () => process.off(signal, handler)
  })
  return () => {
    for (const takeOff of handlers) takeOff()
  }
}

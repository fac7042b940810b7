/** Every asynchronous loop that polls is a call of `until`, so that each has a deadline, can be aborted, and can say what it waits for. */

export type Wait = {
  /** The condition is tested at least once, and for the last time when this much time has passed. It may be Infinity. */
  readonly withinMs: number
  /** The pause between two tests. The default is 100 ms. */
  readonly everyMs?: number | undefined
  /** Once it has aborted, the wait rejects with its reason. */
  readonly signal?: AbortSignal | undefined
  /** If the wait lasts longer than two seconds, `show` is called once with `text`. */
  readonly progress?: { readonly text: string; readonly show: (text: string) => void } | undefined
  /** The pauses of a wait in the background do not keep this process alive. */
  readonly inBackground?: boolean
}

/** A wait that is limited by the number of its tests suits a test that may itself be slow, as on a busy machine. */
export type CountedWait = Omit<Wait, 'withinMs'> & { readonly tries: number }

const EVERY_MS = 100
export const SILENT_MS = 2_000

/**
 * Calls `look` until it returns a truthy value or the time is up, and returns its last value. An error of `look` ends the wait.
 * A call that is under way is not interrupted, so `look` receives the time that is left.
 *
 * @example
 * const leader = await until({ withinMs: 5_000, signal }, () => cluster.leader())
 */
export function until<Value>(wait: Wait | CountedWait, look: (leftMs: number) => Value): Promise<Awaited<Value>> {
  const { withinMs, tries, everyMs = EVERY_MS, signal } = { withinMs: Infinity, tries: Infinity, ...wait }
  const endMs = performance.now() + withinMs
  const leftMs = () => Math.max(0, endMs - performance.now())
  const poll = async (): Promise<Awaited<Value>> => {
    for (let tried = 1; ; tried++) {
      signal?.throwIfAborted()
      const value = await look(leftMs())
      if (value || leftMs() === 0 || tried >= tries) return value
      await sleep(Math.min(everyMs, leftMs()), signal, wait)
    }
  }
  return announced(wait, poll())
}

/**
 * Shows the text of a wait if the promise takes long. This serves work that consists of several waits.
 *
 * @example
 * await announced({ progress }, restartAll())
 */
export function announced<Value>({ progress }: Pick<Wait, 'progress'>, waiting: Promise<Value>): Promise<Value> {
  const announcement = progress && setTimeout(() => progress.show(progress.text), SILENT_MS)
  return waiting.finally(() => clearTimeout(announcement))
}

/**
 * Waits for this long. It rejects with the signal's own reason, where Node's version would wrap that in an AbortError.
 *
 * @example
 * await sleep(500, signal)
 */
export async function sleep(timeMs: number, signal?: AbortSignal, options?: Pick<Wait, 'inBackground'>): Promise<void> {
  signal?.throwIfAborted()
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const timer = setTimeout(resolve, Math.max(0, timeMs))
  if (options?.inBackground) timer.unref()
  const abort = () => reject(signal?.reason)
  signal?.addEventListener('abort', abort)
  try {
    await promise
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', abort)
  }
}

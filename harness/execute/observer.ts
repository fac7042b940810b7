/**
 * An observer lets the caller follow and abort long work. The application prints nothing and installs no signal
 * handlers, so the command line, vitest and programs each pass an observer of their own.
 */
export type Observer = {
  /** The user's name for this run, such as that of its cell in a suite. */
  readonly testName?: string
  /** Aborting this signal ends the work. Its clusters are removed, and it rejects with the signal's reason. */
  readonly signal?: AbortSignal
  /**
   * This callback receives the folder of a run, or of one execution of a directed scenario in containers, as soon as
   * the folder exists.
   */
  readonly onBegun?: (directory: string) => void
  /** This callback is called when the cluster of a run or an attempt is ready. For a system's first cluster, its name begins with `prefix`. */
  readonly onStarted?: (prefix: string) => void
  /** This callback receives each step that begins, such as the start of a node. */
  readonly onStep?: (text: string) => void
  /**
   * This callback receives progress updates, up to thousands a second. Each is a function that builds the text, so that
   * updates that are not shown cost little. An urgent update says what a long wait is for, and must not be skipped.
   */
  readonly onProgress?: (text: () => string, isUrgent?: boolean) => void
  /** This callback is called once, when a checker that follows the run first sees a violation. */
  readonly onViolation?: () => void
  /** This callback receives the result so far of long work, so that an interruption need not lose it. */
  readonly onInterim?: (result: unknown) => void
  /** This callback receives the lines that must stay on the screen, such as warnings. */
  readonly onMessage?: (line: string) => void
  /** This function wraps long synchronous work, so that the command line can let Ctrl-C end the process during it. */
  readonly compute?: <Result>(work: () => Result) => Promise<Result>
  /** A run asks this throughout its main phase. Once it returns true, the run heals, makes its final reads and is judged. */
  readonly wantsEnd?: () => boolean
  /** Returns the most runs that the caller has had under way at once since this one began. */
  readonly runsAtOnce?: () => number
}

/** Returns the entry for a record's `versions` that says how many runs shared the machine. A run that was alone has none. */
export function sharingOf({ runsAtOnce = () => 1 }: Observer): { readonly [name: string]: string } {
  return runsAtOnce() > 1 ? { 'runs-at-once': String(runsAtOnce()) } : {}
}

/** Returns true if the signal was aborted because a time limit, such as a suite's budget, was reached. */
export function isOutOfTime({ signal }: Pick<Observer, 'signal'>): boolean {
  return signal?.reason instanceof DOMException && signal.reason.name === 'TimeoutError'
}

/** Returns an observer for one of many runs. It reports the run's steps as progress, with a prefix that names the run. */
export function prefixed(observer: Observer, prefix: () => string): Observer {
  const onProgress = (text: () => string, isUrgent?: boolean) =>
    observer.onProgress?.(() => `${prefix()}${text()}`, isUrgent)
  return { ...observer, onProgress, onStep: (text) => onProgress(() => text) }
}

/**
 * The final reads of a workload, for one worker. It reads every key that the run used once, without pacing. If reading
 * removes an element, it reads until the object is empty. Wrap it in `byEachClient`, so that every node is asked for
 * every key.
 *
 * It always terminates: an unsuccessful read is retried once after a pause, and a worker whose node keeps failing gives
 * up. The checkers report any reads that are missing.
 */
import { DONE, type Generator, type GeneratorEvent, type Worker } from '../contracts/generator.ts'
import type { SettingOption } from '../contracts/options.ts'
import type { WorkloadContext } from '../contracts/workload.ts'
import { eachWorker } from '../generator/each-worker.ts'
import { onWorkers } from '../generator/route.ts'
import { pending } from '../generator/steps.ts'
import { NO_KEYS, type TouchedKeys, touch, touchedNames } from './numbered-keys.ts'

export const QUIET: SettingOption = {
  summary:
    'the longest time until reads show an acknowledged write, such as 40s; the final reads wait that long for a missing one',
  values: ['auto'],
  default: 'auto',
  takesDuration: true,
  omitsDefault: true,
}

const ATTEMPTS_PER_KEY = 2
/** After this many consecutive failures the node is considered unresponsive. Each failure may take a whole deadline. */
const FAILURES_TO_GIVE_UP = 5
/** The limit on elements taken from one key, in case it never becomes empty. No workload inserts this many. */
const TAKES_MAX = 500
const PAUSE_AFTER_FAILURE_NS = 500_000_000

type Progress = {
  /** The `f` of the operation that reads a key, such as 'read' or 'dequeue'. */
  readonly f: string
  readonly takes: boolean
  /** The number of elements taken from the current key so far. */
  readonly taken: number
  readonly keys: readonly string[]
  /** The position in `keys` of the key to read next. */
  readonly position: number
  readonly attempts: number
  readonly failuresInRow: number
  readonly notBeforeNs: number
  /** The worker whose read is in progress. */
  readonly reading?: Worker
}

/**
 * Returns a generator that reads every key of the run once, with the operation `f`. It learns the keys from the
 * history's events until it is first asked for an operation.
 */
export function finalReads(f: string): Generator {
  return readTouched(f, false, NO_KEYS)
}

/**
 * Works like `finalReads` for a function `f` that removes an element. It repeats `f` on each key until the result is
 * null.
 */
export function finalTakes(f: string): Generator {
  return readTouched(f, true, NO_KEYS)
}

/** Lets each of the context's readers make all these reads. */
export function byEachClient({ readers = Infinity }: WorkloadContext, reads: Generator): Generator {
  return onWorkers((worker) => Number(worker) < readers, eachWorker(reads))
}

function readTouched(f: string, takes: boolean, touched: TouchedKeys): Generator {
  return {
    next(context) {
      const keys = touchedNames(touched)
      return readOn({
        f,
        takes,
        taken: 0,
        keys,
        position: 0,
        attempts: 0,
        failuresInRow: 0,
        notBeforeNs: context.timeNs,
      }).next(context)
    },
    update(event) {
      if (event.key === undefined) return this
      const known = touch(touched, event.key)
      return known === touched ? this : readTouched(f, takes, known)
    },
  }
}

function readOn(progress: Progress): Generator {
  return {
    next(context) {
      if (progress.reading !== undefined) return pending(this, undefined)
      const key = progress.keys[progress.position]
      if (key === undefined || progress.failuresInRow >= FAILURES_TO_GIVE_UP) return DONE
      if (context.timeNs < progress.notBeforeNs) return pending(this, progress.notBeforeNs)
      const worker = context.free[0]
      if (worker === undefined) return pending(this, undefined)
      const op = { worker, f: progress.f, value: null, key }
      return { type: 'op', op, next: readOn({ ...progress, reading: worker }) }
    },
    update(event) {
      if (event.type === 'invoke' || event.worker !== progress.reading) return this
      return readOn(completed(progress, event))
    },
  }
}

function completed({ reading: _, ...progress }: Progress, event: GeneratorEvent): Progress {
  if (event.type === 'ok') {
    const answered = { ...progress, attempts: 0, failuresInRow: 0 }
    const more = progress.takes && event.value !== null && progress.taken < TAKES_MAX
    return more
      ? { ...answered, taken: progress.taken + 1 }
      : { ...answered, taken: 0, position: progress.position + 1 }
  }
  const failed = {
    ...progress,
    failuresInRow: progress.failuresInRow + 1,
    notBeforeNs: event.timeNs + PAUSE_AFTER_FAILURE_NS,
  }
  const attempts = progress.attempts + 1
  if (attempts < ATTEMPTS_PER_KEY) return { ...failed, attempts }
  return { ...failed, attempts: 0, taken: 0, position: progress.position + 1 }
}

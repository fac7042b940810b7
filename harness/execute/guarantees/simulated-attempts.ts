/**
 * Runs many simulated attempts of directed scenarios in batches on worker threads. Results arrive in order, whatever
 * the number of threads. Only the attempts that a user may want to inspect are kept as files.
 */

import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import {
  type AttemptResult,
  type FormAttempts,
  firstOfWorst,
  gravityOf,
  type Tries,
} from '../../../reports/form-attempts.ts'
import { entryPoint } from '../../core/entry-points.ts'
import { inOrder } from '../../simulator/campaign/pool.ts'
import type { Observer } from '../observer.ts'
import { withHiddenInKept } from './hidden-in-attempts.ts'
import type { PreparedAttempt } from './prepare-attempts.ts'
import { nthAttempt, type SimulationTask, serveSimulations, simulate, simulateAndKeep } from './simulated-attempt.ts'

/** A worker thread gets this many attempts at a time, which is about 100 ms of work. */
const PARCEL = 20
/** With fewer attempts than this, the main thread finishes them before worker threads could start. */
const ATTEMPTS_FOR_THREADS = 200
/**
 * At most this many attempts of each scenario variant are kept as files. The others can be repeated from their seeds.
 */
const KEPT_MAX = 20

export type SimulatedForm = FormAttempts & {
  /** For each attempt that was kept as files, its tries: the first execution of the script and any retries. */
  readonly kept: readonly Tries[]
}

export type SimulatedOptions = {
  /** The number of times to run each form (variant of a scenario). */
  readonly repeat: number
  /** The folder below which attempts are kept. */
  readonly out: string
  /** The most attempts at once. In the simulator, the default is one for each core. */
  readonly jobs?: number | undefined
  /** The caller accepts some anomaly, and that one may hide a worse one. So each invalid attempt is searched for those. */
  readonly findsHidden?: boolean
}

/**
 * Yields the attempts of each form (variant of a scenario), whose seeds count up from the spec's seed. It keeps the
 * files of the first attempt, and of those that needed a retry or did not hold. Throws an attempt's error, or the
 * signal's reason.
 */
export async function* simulatedForms(
  forms: readonly PreparedAttempt[],
  options: SimulatedOptions,
  observer: Observer,
): AsyncGenerator<SimulatedForm, void, void> {
  const { repeat } = options
  const later = attemptsOf(forms, options, observer.signal)
  try {
    for (const each of forms) {
      await setImmediate() // Signal handlers can run here.
      observer.signal?.throwIfAborted()
      // The first repetition of a scenario always writes its files. Later ones write none, and are re-run if they are worth storing.
      const first = keepAttempt(each, options, observer)
      const [results, kept] = [[first.result], [first.tries]]
      observer.onProgress?.(() => `${each.spec.scenario}:${each.spec.form} ${results.length}/${repeat}`)
      while (results.length < repeat) {
        const { done, value: result } = await later.next()
        if (done === true) return
        // The report shows the worst attempt, so that one is kept even if attempts that missed their situation have filled the list.
        const isWorst = result.verdict !== 'valid' && results.every((earlier) => gravityOf(earlier) < gravityOf(result))
        if (isWorst || ((result.verdict !== 'valid' || result.tries > 1) && kept.length < KEPT_MAX))
          kept.push(keepAttempt({ ...each, spec: nthAttempt(each.spec, results.length) }, options, observer).tries)
        results.push(result)
        observer.onProgress?.(() => `${each.spec.scenario}:${each.spec.form} ${results.length}/${repeat}`)
      }
      const last = kept.flatMap((tries) => tries.at(-1) ?? [])
      yield { plan: each.spec, results, kept, shown: firstOfWorst(last) ?? last[0] }
    }
  } finally {
    await later.return()
  }
}

function keepAttempt(
  prepared: PreparedAttempt,
  { out, findsHidden }: SimulatedOptions,
  observer: Observer,
): { readonly result: AttemptResult; readonly tries: Tries } {
  const tries: Tries[number][] = []
  const result = simulate(prepared, (oneTry) => {
    const stored = simulateAndKeep(oneTry, out, observer)
    const kept = findsHidden ? withHiddenInKept(stored, oneTry) : stored
    tries.push(kept)
    return kept.record
  })
  return { result, tries }
}

/** Repeats each scenario in turn, and yields the result of every repetition except the first, which the caller runs itself. */
async function* attemptsOf(forms: readonly PreparedAttempt[], options: SimulatedOptions, signal?: AbortSignal) {
  const { repeat, jobs: workers = availableParallelism() } = options
  const parcels =
    forms.length * repeat < ATTEMPTS_FOR_THREADS
      ? servedHere(tasksOf(forms, options, 1), signal)
      : inOrder<SimulationTask, readonly AttemptResult[]>(tasksOf(forms, options, PARCEL), {
          module: entryPoint('harness/execute/guarantees/simulated-attempts-worker'),
          workers,
          signal,
        })
  for await (const parcel of parcels) yield* parcel
}

function* tasksOf(
  forms: readonly PreparedAttempt[],
  { repeat, findsHidden = false }: SimulatedOptions,
  parcel: number,
): Generator<SimulationTask> {
  for (const { spec } of forms)
    for (let first = 1; first < repeat; first += parcel)
      yield { spec, first, count: Math.min(parcel, repeat - first), findsHidden }
}

async function* servedHere(tasks: Iterable<SimulationTask>, signal: AbortSignal | undefined) {
  for (const task of tasks) {
    signal?.throwIfAborted()
    yield await serveSimulations(task)
    await setImmediate() // Yield to the event loop, so that signal handlers can run between two attempts.
  }
}

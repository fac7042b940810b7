/**
 * Runs many simulated attempts of directed scenarios in batches on worker threads. Results arrive in order, whatever
 * the number of threads. Only the attempts that a user may want to inspect are kept as files.
 */

import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import type { FormAttempts, Tries } from '../../../reports/text/guarantees.ts'
import { inOrder, workerModule } from '../../campaign/pool.ts'
import type { Observer } from '../observer.ts'
import type { AttemptPlan } from './plan-attempts.ts'
import {
  nthAttempt,
  type SimulatedAttempt,
  type SimulationTask,
  serveSimulations,
  simulateAndKeep,
} from './simulated-attempt.ts'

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
}

/**
 * Yields the attempts of each form (variant of a scenario), whose seeds count up from the plan's seed. It keeps the
 * files of the first attempt, and of those that needed a retry or did not hold. Throws an attempt's error, or the
 * signal's reason.
 */
export async function* simulatedForms(
  plans: readonly AttemptPlan[],
  { repeat, out }: SimulatedOptions,
  observer: Observer,
): AsyncGenerator<SimulatedForm, void, void> {
  const forms = plans.map((each) => ({ each, results: [] as SimulatedAttempt[], kept: [] as Tries[] }))
  const current = forms.values()
  let form = current.next().value
  for await (const result of attemptsOf(plans, repeat, observer.signal)) {
    if (form === undefined) return
    const { each, results, kept } = form
    const isOfInterest = results.length === 0 || result.verdict !== 'valid' || result.tries > 1
    if (isOfInterest && kept.length < KEPT_MAX)
      kept.push(keepAttempt({ ...each, plan: nthAttempt(each.plan, results.length) }, result.tries, out, observer))
    results.push(result)
    observer.onProgress?.(() => `${each.plan.scenario}:${each.plan.form} ${results.length}/${repeat}`)
    if (results.length < repeat) continue
    const last = kept.flatMap((tries) => tries.at(-1) ?? [])
    yield { plan: each.plan, results, kept, shown: last.find(({ record }) => record.verdict !== 'valid') ?? last[0] }
    form = current.next().value
  }
}

function keepAttempt(attemptPlan: AttemptPlan, tries: number, out: string, observer: Observer): Tries {
  return Array.from({ length: tries }, (_, i) =>
    simulateAndKeep({ ...attemptPlan, plan: { ...attemptPlan.plan, attempt: i + 1 } }, out, observer),
  )
}

/** Yields the result of every attempt, one scenario variant after the other. */
async function* attemptsOf(plans: readonly AttemptPlan[], repeat: number, signal: AbortSignal | undefined) {
  const parcels =
    plans.length * repeat < ATTEMPTS_FOR_THREADS
      ? servedHere(tasksOf(plans, repeat, 1), signal)
      : inOrder<SimulationTask, readonly SimulatedAttempt[]>(tasksOf(plans, repeat, PARCEL), {
          module: workerModule(import.meta.url, './simulated-attempts-worker'),
          workers: availableParallelism(),
          signal,
        })
  for await (const parcel of parcels) yield* parcel
}

function* tasksOf(plans: readonly AttemptPlan[], repeat: number, parcel: number): Generator<SimulationTask> {
  for (const { plan } of plans)
    for (let first = 0; first < repeat; first += parcel) yield { plan, first, count: Math.min(parcel, repeat - first) }
}

async function* servedHere(tasks: Iterable<SimulationTask>, signal: AbortSignal | undefined) {
  for (const task of tasks) {
    signal?.throwIfAborted()
    yield await serveSimulations(task)
    await setImmediate() // Yield to the event loop, so that signal handlers can run between two attempts.
  }
}

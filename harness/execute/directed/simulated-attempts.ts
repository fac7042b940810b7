/**
 * Many plays of directed scenarios on simulated systems: dealt out in parcels to worker threads, in order whatever their
 * number; and those that a person will want to look at kept as files.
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

/** Plays in a parcel: some 100 ms of work. */
const PARCEL = 20
/** Fewer plays than this are done before threads have started. */
const ATTEMPTS_FOR_THREADS = 200
/** Plays of a form that are kept as files; the others can be played again from their seeds. */
const KEPT_MAX = 20

export type SimulatedForm = FormAttempts & {
  /** All tries of each play that was kept. */
  readonly kept: readonly Tries[]
}

export type SimulatedOptions = {
  /** Plays of each form. */
  readonly repeat: number
  /** Where plays are kept. */
  readonly out: string
}

/**
 * The plays of each form, whose seeds count up from the plan's own. Kept are the first, and those that did not hold at their
 * first try. Throws as plays do, and with the signal's reason between two of them.
 */
export async function* simulatedForms(
  planned: readonly AttemptPlan[],
  { repeat, out }: SimulatedOptions,
  observer: Observer,
): AsyncGenerator<SimulatedForm, void, void> {
  const forms = planned.map((each) => ({ each, results: [] as SimulatedAttempt[], kept: [] as Tries[] }))
  const current = forms.values()
  let form = current.next().value
  for await (const result of attemptsOf(planned, repeat, observer.signal)) {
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

function keepAttempt(planned: AttemptPlan, tries: number, out: string, observer: Observer): Tries {
  return Array.from({ length: tries }, (_, i) =>
    simulateAndKeep({ ...planned, plan: { ...planned.plan, attempt: i + 1 } }, out, observer),
  )
}

/** What the plays came to, those of a form one after the other. */
async function* attemptsOf(planned: readonly AttemptPlan[], repeat: number, signal: AbortSignal | undefined) {
  const parcels =
    planned.length * repeat < ATTEMPTS_FOR_THREADS
      ? servedHere(tasksOf(planned, repeat, 1), signal)
      : inOrder<SimulationTask, readonly SimulatedAttempt[]>(tasksOf(planned, repeat, PARCEL), {
          module: workerModule(import.meta.url, './simulated-attempts-worker'),
          workers: availableParallelism(),
          ...(signal && { signal }),
        })
  for await (const parcel of parcels) yield* parcel
}

function* tasksOf(planned: readonly AttemptPlan[], repeat: number, parcel: number): Generator<SimulationTask> {
  for (const { plan } of planned)
    for (let first = 0; first < repeat; first += parcel) yield { plan, first, count: Math.min(parcel, repeat - first) }
}

async function* servedHere(tasks: Iterable<SimulationTask>, signal: AbortSignal | undefined) {
  for (const task of tasks) {
    signal?.throwIfAborted()
    yield await serveSimulations(task)
    await setImmediate() // a signal is heard between two plays
  }
}

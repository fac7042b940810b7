/**
 * Checks the rules that every generator must obey, such as giving operations only to free workers. The harness and all
 * combinators rely on them. Add each new generator to the table in generator.slow.test.ts.
 */
import { expect } from 'vitest'
import type { Context, Generator, GeneratorEvent, GeneratorStep, Worker } from '../../harness/contracts/generator.ts'
import { type Playback, type Simulation, simulate } from '../support/simulate-generator.ts'

type Asked = { readonly generator: Generator; readonly context: Context; readonly step: GeneratorStep }

/**
 * Only this many calls of a generator's `next` are repeated to check that their result stays the same. The limit keeps
 * long simulations fast.
 */
const ASKED_AGAIN_MAX = 300

/**
 * Simulates the generator, and throws at the first law that it breaks:
 * 1. An operation goes to a free worker.
 * 2. A pending generator has something to wait for: a later wake-up or a running operation.
 * 3. Asking again, without a new event or a later time, gives the same answer.
 * 4. A generator is immutable: it gives the same answer for the same context, even after its successors have been used.
 * 5. A generator that is done stays done, whatever events follow and however late it is.
 */
export function simulateLawfully(generator: Generator, simulation: Simulation): Playback {
  const asked: Asked[] = []
  const playback = simulate(generator, {
    ...simulation,
    onAsk(value, context, step) {
      if (step.type === 'op') expect(context.free, 'an operation is for a free worker').toContain(step.op.worker)
      if (step.type === 'pending') holdsStill(step.next, context, step)
      if (asked.length < ASKED_AGAIN_MAX || step.type === 'done') asked.push({ generator: value, context, step })
    },
  })
  for (const { generator: value, context, step } of asked) {
    expect(answer(value.next(context)), 'the same question has the same answer').toEqual(answer(step))
  }
  const last = asked.at(-1)
  if (last?.step.type === 'done') staysDone(last.generator, last.context)
  return playback
}

/** Removes the successor generator from a result of `next`, so that two results can be compared. */
function answer(step: GeneratorStep): unknown {
  if (step.type === 'op') return { type: 'op', op: step.op }
  return step.type === 'done' ? step : { type: 'pending', wakeAtNs: step.wakeAtNs }
}

function holdsStill(next: Generator, context: Context, step: GeneratorStep): void {
  expect(answer(next.next(context)), 'pending is pending until something changes').toEqual(answer(step))
}

function staysDone(generator: Generator, context: Context): void {
  const events = context.workers.flatMap((worker) => [event(worker, 'invoke'), event(worker, 'ok')])
  let updated = generator
  for (const [i, one] of events.entries()) {
    updated = updated.update(one)
    const later = { ...context, free: context.workers, timeNs: context.timeNs + i * 1_000_000 }
    expect(updated.next(later), 'after done always done').toEqual({ type: 'done' })
  }
}

function event(worker: Worker, type: 'invoke' | 'ok'): GeneratorEvent {
  return { type, timeNs: 0, worker, f: 'read', value: null, key: 'k0' }
}

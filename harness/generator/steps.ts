/**
 * Helpers that the generator combinators share, to answer that no operation is ready, to merge wake-up times, and to
 * restrict a context to some workers.
 */
import type { Context, Generator, GeneratorStep, Worker } from '../contracts/generator.ts'

/**
 * Returns a generator's answer that it has no operation yet. It is asked again after the next event, or at `wakeAtNs`
 * if that is given.
 */
export function pending(next: Generator, wakeAtNs: number | undefined): GeneratorStep {
  return wakeAtNs === undefined ? { type: 'pending', next } : { type: 'pending', wakeAtNs, next }
}

/** Equals `{ ...step, next }`, but is faster on hot paths, since a spread is slow for objects of many shapes. */
export function followedBy(step: Exclude<GeneratorStep, { type: 'done' }>, next: Generator): GeneratorStep {
  return step.type === 'pending' ? pending(next, step.wakeAtNs) : { type: 'op', op: step.op, next }
}

/** Returns the earlier of two wake-up times. Undefined means never. */
export function earliest(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined) return b
  return b === undefined ? a : Math.min(a, b)
}

/** Returns the context with only the workers that `belongs` accepts. */
export function restrict(context: Context, belongs: (worker: Worker) => boolean): Context {
  return {
    timeNs: context.timeNs,
    free: context.free.filter(belongs),
    workers: context.workers.filter(belongs),
  }
}

export function isClient(worker: Worker): worker is number {
  return worker !== 'nemesis'
}

/** Lets a plain loop decide which generator runs next. Unlike a workload's generators, these have state, so only the conductor may ask them. */
import { DONE, type Generator, type GeneratorEvent, type OpRequest } from '../../contracts/generator.ts'
import { once } from '../../generator/limit.ts'
import { followedBy, pending } from '../../generator/steps.ts'

/** Each `yield` runs a generator until all its operations have ended, and returns the time. */
export type Stages<Result = void> = globalThis.Generator<Generator, Result, number>

/** A stage hears only the events of its own time, whereas the `listeners` hear all since the run's start. */
export function inStages(
  begin: (nowNs: number) => Stages<unknown>,
  ...listeners: readonly ((event: GeneratorEvent) => void)[]
): Generator {
  let stages: Stages<unknown> | undefined
  let current: Generator | undefined
  return {
    next(context) {
      stages ??= begin(context.timeNs)
      for (;;) {
        const step = current?.next(context) ?? DONE
        current = step.type === 'done' ? undefined : step.next
        if (step.type !== 'done') return followedBy(step, this)
        if (context.free.length < context.workers.length) return pending(this, undefined)
        const stage = stages.next(context.timeNs)
        if (stage.done) return DONE
        current = stage.value
      }
    },
    update(event) {
      for (const listen of listeners) listen(event)
      current = current?.update(event)
      return this
    },
  }
}

/** Gives this operation to its worker as soon as that is free. */
export function single(op: OpRequest): Generator {
  const generator: Generator = {
    next: ({ free }) =>
      free.includes(op.worker) ? { type: 'op', op, next: generator } : pending(generator, undefined),
    update: () => generator,
  }
  return once(generator)
}

/** Ends `inner` before its first operation that `isAllowed` rejects. */
export function takeWhile(isAllowed: (op: OpRequest) => boolean, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context)
      if (step.type === 'done' || (step.type === 'op' && !isAllowed(step.op))) return DONE
      return followedBy(step, takeWhile(isAllowed, step.next))
    },
    update: (event) => takeWhile(isAllowed, inner.update(event)),
  }
}

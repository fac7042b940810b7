/**
 * Combines several observers of a simulated cluster. A hook that none of them implements stays undefined, so it costs
 * nothing.
 */
import type { SimObserver } from '../runtime/sim/observer.ts'

export function together(observers: readonly SimObserver[]): SimObserver {
  const [only] = observers
  if (only !== undefined && observers.length === 1) return only
  // The object always has the same shape, which keeps the several lookups per event fast.
  const told: { [hook in keyof SimObserver]-?: Hear | undefined } = {
    step: undefined,
    sent: undefined,
    delivered: undefined,
    lost: undefined,
    started: undefined,
    ended: undefined,
    paused: undefined,
    resumed: undefined,
    requested: undefined,
    completed: undefined,
  }
  for (const hook of Object.keys(told) as (keyof SimObserver)[]) {
    const hearers = hearersOf(observers, hook)
    if (hearers.length > 0) told[hook] = tellAll(hearers)
  }
  return told as SimObserver
}

/**
 * A hook takes at most five arguments. They are listed one by one, because a rest parameter would allocate an array per
 * event.
 */
type Hear = (a: unknown, b: unknown, c: unknown, d: unknown, e: unknown) => void

function hearersOf(observers: readonly SimObserver[], hook: keyof SimObserver): readonly Hear[] {
  return observers.flatMap((observer) => {
    const hear = observer[hook] as Hear | undefined
    return hear === undefined ? [] : [hear.bind(observer)]
  })
}

function tellAll(hearers: readonly Hear[]): Hear {
  const [first, second] = hearers
  if (first !== undefined && hearers.length === 1) return first
  if (first !== undefined && second !== undefined && hearers.length === 2)
    return (a, b, c, d, e) => {
      first(a, b, c, d, e)
      second(a, b, c, d, e)
    }
  return (a, b, c, d, e) => {
    for (const hear of hearers) hear(a, b, c, d, e)
  }
}

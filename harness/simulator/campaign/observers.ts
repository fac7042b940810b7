/**
 * Combines several observers of a simulated cluster. A hook that none of them implements stays undefined, so it costs
 * nothing.
 */
import type { SimObserver } from '../runtime/observer.ts'

export function together(observers: readonly SimObserver[]): SimObserver {
  const [only] = observers
  if (only !== undefined && observers.length === 1) return only
  // List every hook, so that the object always has the same shape and V8 looks its fields up quickly.
  const combined: { [hook in keyof SimObserver]-?: Listener | undefined } = {
    step: undefined,
    sent: undefined,
    delivered: undefined,
    lost: undefined,
    started: undefined,
    ended: undefined,
    paused: undefined,
    resumed: undefined,
    synced: undefined,
    clockSet: undefined,
    requested: undefined,
    answered: undefined,
    completed: undefined,
  }
  for (const hook of Object.keys(combined) as (keyof SimObserver)[]) {
    const listeners = listenersOf(observers, hook)
    if (listeners.length > 0) combined[hook] = notifyAll(listeners)
  }
  return combined as SimObserver
}

/**
 * A hook takes at most five arguments. They are listed one by one, because a rest parameter would allocate an array per
 * event.
 */
type Listener = (a: unknown, b: unknown, c: unknown, d: unknown, e: unknown) => void

function listenersOf(observers: readonly SimObserver[], hook: keyof SimObserver): readonly Listener[] {
  return observers.flatMap((observer) => {
    const listener = observer[hook] as Listener | undefined
    return listener === undefined ? [] : [listener.bind(observer)]
  })
}

function notifyAll(listeners: readonly Listener[]): Listener {
  const [first, second] = listeners
  if (first !== undefined && listeners.length === 1) return first
  if (first !== undefined && second !== undefined && listeners.length === 2)
    return (a, b, c, d, e) => {
      first(a, b, c, d, e)
      second(a, b, c, d, e)
    }
  return (a, b, c, d, e) => {
    for (const listener of listeners) listener(a, b, c, d, e)
  }
}

/** Small generators and lists of workers, from which the tests of generators are built. */

import type { Generator, Worker } from '../../harness/contracts/generator.ts'
import { Random } from '../../harness/core/random.ts'
import { source } from '../../harness/generator/source.ts'

/** Returns `count` client workers and the nemesis. */
export function workersAndNemesis(count: number): Worker[] {
  return [...clientWorkers(count), 'nemesis']
}

export function clientWorkers(count: number): Worker[] {
  return Array.from({ length: count }, (_, worker) => worker)
}

/**
 * Generates the operation `f` with the values 1, 2, 3 and so on without end. The seed chooses a free client for each.
 */
export function counting(f: string, seed = 1): Generator {
  return source({
    random: Random.stream(seed, f),
    state: 1,
    draw: (n) => ({ request: { f, value: n }, state: n + 1 }),
  })
}

/** Generates operations whose value is the number of ok completions that all clients have had so far. */
export function listening(f: string): Generator {
  return source({
    random: Random.stream(1, f),
    state: 0,
    draw: (okCount) => ({ request: { f, value: okCount }, state: okCount }),
    observe: (okCount, event) => (event.type === 'ok' ? okCount + 1 : okCount),
  })
}

/** This generator is done from the start. */
export const nothing: Generator = {
  next: () => ({ type: 'done' }),
  update() {
    return this
  },
}

/** This generator never ends and never produces an operation, like one that waits or has a bug. */
export const waiting: Generator = {
  next() {
    return { type: 'pending', next: this }
  },
  update() {
    return this
  },
}

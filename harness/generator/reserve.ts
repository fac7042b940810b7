/**
 * Reserves workers for each of several generators, for example 5 for writes, 10 for reads and the rest for
 * compare-and-sets. Jepsen calls this `reserve`.
 */

import type { Generator, Worker } from '../contracts/generator.ts'
import { PluginError } from '../core/errors.ts'
import type { Random } from '../core/random.ts'
import { mix, type WeightedGenerator } from './mix.ts'
import { onWorkers } from './route.ts'
import { isClient } from './steps.ts'

/** `workers` is the number of clients to reserve, at least 1. */
export type Reserved = { readonly workers: number; readonly generator: Generator }

/**
 * Assigns the clients to the ranges in ascending order. The remaining workers, including the nemesis if it is in the
 * context, go to `rest`, or stay idle without it. Each member sees only its own workers, but receives all events. If
 * several members have an operation, one is picked at random, weighted by its number of workers, so that they share an
 * enclosing rate limit fairly. The generator is done when all members are done.
 *
 * The first call of `next` throws PluginError RESERVE_BEYOND_WORKERS if more clients are reserved than exist.
 */
export function reserve(random: Random, ranges: readonly Reserved[], rest?: Generator): Generator {
  return {
    next: (context) => mix(random, assignWorkers(context.workers, ranges, rest)).next(context),
    update: (event) =>
      reserve(
        random,
        ranges.map((range) => ({ ...range, generator: range.generator.update(event) })),
        rest?.update(event),
      ),
  }
}

function assignWorkers(
  all: readonly Worker[],
  ranges: readonly Reserved[],
  rest: Generator | undefined,
): readonly WeightedGenerator[] {
  const clients = all.filter(isClient)
  const wanted = ranges.reduce((sum, { workers }) => sum + workers, 0)
  if (wanted > clients.length) {
    throw new PluginError('RESERVE_BEYOND_WORKERS', `${wanted} workers are reserved, and there are ${clients.length}`, {
      hint: 'Raise the concurrency, or reserve fewer.',
      facts: { wanted, clients: clients.length },
    })
  }
  let from = 0
  const members = ranges.map(({ workers, generator }) => {
    const own = new Set<Worker>(clients.slice(from, from + workers))
    from += workers
    return { weight: workers, generator: onWorkers((worker) => own.has(worker), generator) }
  })
  const others = new Set(all.filter((worker) => !clients.slice(0, wanted).includes(worker as number)))
  if (rest === undefined || others.size === 0) return members
  return [...members, { weight: others.size, generator: onWorkers((worker) => others.has(worker), rest) }]
}

/**
 * A source is the leaf of a tree of generators. It is a state machine that draws requests endlessly, and gives each to
 * a free client worker chosen at random. Events can change its state, for example so that a compare-and-set expects the
 * last value seen.
 */

import type { Generator, GeneratorEvent, OpRequest } from '../contracts/generator.ts'
import { PluginError } from '../core/errors.ts'
import { refuseUnknown } from '../core/nearest.ts'
import type { Random } from '../core/random.ts'
import { isClient, pending } from './steps.ts'

/** An operation that has not been assigned to a worker yet. */
export type Request = Omit<OpRequest, 'worker'>

export type SourceDefinition<State> = {
  readonly random: Random
  /**
   * The data that `draw` and `observe` receive, such as the last value seen. They must return a new state and never
   * mutate it.
   */
  readonly state: State
  /** Returns the next request and the state after it. It must take all its randomness from the `random` argument. */
  draw(state: State, random: Random, worker: number): { readonly request: Request; readonly state: State }
  /** Returns the state after an event of the run, which may belong to another generator. Omit it to ignore events. */
  observe?(state: State, event: GeneratorEvent): State
}

/**
 * Returns an endless generator that gets each request from `draw`. No random numbers are used while no worker is free,
 * so the n-th request for a seed uses the same numbers, however many calls of `next` returned pending.
 */
export function source<State>(definition: SourceDefinition<State>): Generator {
  refuseUnknown('source()', definition, { random: 1, state: 1, draw: 1, observe: 1 })
  return drawing(definition)
}

function drawing<State>(definition: SourceDefinition<State>): Generator {
  return {
    next(context) {
      if (!context.workers.some(isClient)) {
        throw new PluginError('GENERATOR_WITHOUT_CLIENTS', 'a source was asked in a context without client workers', {
          hint: 'A source under nemesis() has nobody to work for it; put it under clients().',
        })
      }
      const free = context.free.filter(isClient)
      if (free.length === 0) return pending(this, undefined)
      const random = definition.random.copy()
      const worker = random.pick(free)
      const { request, state } = definition.draw(definition.state, random, worker)
      return { type: 'op', op: { worker, ...request }, next: drawing({ ...definition, random, state }) }
    },
    update(event) {
      if (definition.observe === undefined) return this
      const state = definition.observe(definition.state, event)
      return state === definition.state ? this : drawing({ ...definition, state })
    },
  }
}

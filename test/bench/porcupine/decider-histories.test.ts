/**
 * The histories of `npm run bench:deciders` must be ones that the deciders accept, or it would time the search instead.
 */
import { modelOf, type Operation } from 'porcupine-ts'
import { expect, it } from 'vitest'
import { DECIDED, decidedHistory } from './decider-histories.ts'

it.each(DECIDED)(
  'the benchmark history for %s is reproducible, contains crashes, and is found legal by its decider',
  (name) => {
    const history = decidedHistory(name, { operations: 3000, clients: 20 })
    expect(history).toHaveLength(3000)
    const { model } = modelOf(name)
    expect(model.decide?.(history as readonly Operation<never, never>[]).type).toBe('linearizable')
    expect(history.some((operation) => operation.return === undefined)).toBe(true)
    expect(decidedHistory(name, { operations: 3000, clients: 20 })).toEqual(history)
  },
)
